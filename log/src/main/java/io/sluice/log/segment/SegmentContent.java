package io.sluice.log.segment;

import java.nio.ByteBuffer;

/**
 * The summary of a segment's records: its {@link OffsetIndex}, and the effect of its truncation and reset records.
 * Segments are append-only, so the log removes entries by appending such a record ({@link RecordType}).
 *
 * <p>The summary is built record by record while the segment is written or scanned. It is stored as the body of the
 * segment's last record, the <em>seal</em>, so that startup need not scan the file. That body is called the footer.
 *
 * <p><em>Confined to:</em> the store's writer thread, except for {@link #offsets} and {@link #usedBytes}.
 */
final class SegmentContent {
    private static final int VERSION = 1;
    static final long NOTHING_CUT = Long.MAX_VALUE;

    final OffsetIndex offsets;
    private long lowestKept;
    private long resetTo;

    /** The offset of the newest record, which is the seal of a sealed segment. It is not in the footer. */
    volatile int usedBytes;

    SegmentContent() {
        this(new OffsetIndex(), NOTHING_CUT, 0);
    }

    private SegmentContent(OffsetIndex offsets, long lowestKept, long resetTo) {
        this.offsets = offsets;
        this.lowestKept = lowestKept;
        this.resetTo = resetTo;
    }

    void add(RecordHeader header, int offset) {
        usedBytes = offset;
        switch (header.type()) {
            case DATA, NO_OP, CONFIGURATION -> offsets.add(header.type(), header.index(), offset);
            case TRUNCATE -> cut(header.index());
            case RESET -> {
                cut(header.term());
                resetTo = header.index();
            }
            case SEAL -> {}
        }
    }

    private void cut(long lastKept) {
        lowestKept = Math.min(lowestKept, lastKept);
        offsets.cut(lastKept);
    }

    /** Returns the index above which this segment has truncated the entries of earlier segments. */
    long lowestKept() {
        return lowestKept;
    }

    /** Returns the first index after the last reset in this segment, or 0 if there is none. */
    long resetTo() {
        return resetTo;
    }

    int encodedBytes() {
        return Integer.BYTES + 2 * Long.BYTES + offsets.encodedBytes();
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(encodedBytes());
        out.putInt(VERSION).putLong(lowestKept).putLong(resetTo);
        offsets.encode(out);
        return out.flip();
    }

    static SegmentContent decode(ByteBuffer in) {
        int version = in.getInt();
        if (version != VERSION) {
            throw new IllegalArgumentException("footer version " + version);
        }
        long lowestKept = in.getLong();
        long resetTo = in.getLong();
        return new SegmentContent(OffsetIndex.decode(in), lowestKept, resetTo);
    }
}
