package io.sluice.log.segment;

/**
 * The fixed-size header before each record's body in a segment file. Its last two fields let a recovery recognize a
 * <em>torn tail</em>: a last batch that a crash interrupted before its fsync.
 *
 * @param bodyCrc the CRC32C of the body
 * @param forcedOffset the offset below which the segment was fsynced when the record was written. Invalid bytes below
 *     it are damage, and not a torn tail
 * @param previousCrc the header CRC of the previous record in this segment, or 0 for the first. It prevents leftover
 *     records of a torn tail from being read as successors of a new record
 */
record RecordHeader(
        RecordType type, long index, long term, int bodyLength, int bodyCrc, int forcedOffset, int previousCrc) {
    int totalBytes() {
        return RecordCodec.recordBytes(bodyLength);
    }
}
