package io.sluice.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to one segment through a staging buffer, so that a batch takes a few large writes and one fsync.
 *
 * <p>The copy into the staging buffer replaces the copy that Java makes when it writes a heap buffer. The staging
 * buffer is small and reused, so it stays in the CPU's cache.
 *
 * <p>The first write into a block pads the block with zeros. Otherwise the operating system would first read that block
 * of a recycled file from the disk, unless it is still cached.
 *
 * <p><em>Confined to:</em> the store's writer thread.
 */
final class SegmentWriter {
    static final int BLOCK_BYTES = 4096;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];

    private final Segment segment;
    private final RecordCodec codec;
    private final ByteBuffer staging;
    private int stagedAt;
    private int previousCrc;

    SegmentWriter(Segment segment, ByteBuffer staging, int endOffset, int previousCrc) {
        this.segment = segment;
        this.codec = new RecordCodec(segment.header.generation());
        this.staging = staging;
        clearStaging();
        this.stagedAt = endOffset;
        this.previousCrc = previousCrc;
        segment.setForcedOffset(endOffset);
    }

    Segment segment() {
        return segment;
    }

    int position() {
        return stagedAt + staging.position();
    }

    /** Returns whether a record fits, and leaves space for the seal, the trailer and the record of a clean close. */
    boolean fits(int bodyLength) {
        long needed = (long) RecordCodec.recordBytes(bodyLength)
                + RecordCodec.recordBytes(segment.content.encodedBytes())
                + 2 * RecordCodec.HEADER_BYTES
                + SegmentTrailer.BYTES;
        return position() + needed <= segment.header.sizeBytes();
    }

    void put(LogRecord record) throws IOException {
        int offset = position();
        ByteBuffer body = record.body().duplicate();
        RecordHeader header = new RecordHeader(
                record.type(),
                record.index(),
                record.term(),
                body.remaining(),
                codec.bodyCrc(body),
                segment.forcedOffset(),
                previousCrc);
        if (staging.remaining() < RecordCodec.HEADER_BYTES) {
            flush();
        }
        previousCrc = codec.put(header, staging);
        stage(body);
        pad(offset + header.totalBytes());
        segment.content.add(header, offset);
    }

    private void stage(ByteBuffer body) throws IOException {
        while (body.hasRemaining()) {
            if (!staging.hasRemaining()) {
                flush();
            }
            int part = Math.min(staging.remaining(), body.remaining());
            staging.put(body.slice(body.position(), part));
            body.position(body.position() + part);
        }
    }

    private void pad(int end) throws IOException {
        while (position() < end) {
            if (!staging.hasRemaining()) {
                flush();
            }
            staging.put((byte) 0);
        }
    }

    private void flush() throws IOException {
        int length = staging.position();
        int blockEnd = Math.min(blockEnd(position()), segment.header.sizeBytes());
        if (blockEnd > blockEnd(stagedAt)) {
            staging.limit(staging.capacity()).put(ZEROS, 0, blockEnd - position());
        }
        segment.file().write(staging.flip(), stagedAt);
        clearStaging();
        stagedAt += length;
    }

    private static int blockEnd(int offset) {
        return (offset + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }

    /** Clears the staging buffer, and keeps its last block free for the padding. */
    private void clearStaging() {
        staging.clear().limit(staging.capacity() - BLOCK_BYTES);
    }

    /** Writes and fsyncs all staged records. */
    void force() throws IOException {
        flush();
        segment.file().force();
        segment.setForcedOffset(stagedAt);
    }

    /**
     * Finishes the segment: writes the seal, a last record with the {@link SegmentContent}, then the
     * {@link SegmentTrailer}, and fsyncs the file. No record can be added afterwards.
     */
    void seal() throws IOException {
        int offset = position();
        long last = segment.offsets().last();
        put(new LogRecord(last, 0, RecordType.SEAL, segment.content.encode()));
        flush();
        SegmentTrailer.write(segment.file(), segment.header, offset);
        segment.file().force();
        segment.setSealed();
    }
}
