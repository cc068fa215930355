package io.sluice.queuegroups.shard.seal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The trailer that follows the commands of a sealed (encrypted) entry. It is big-endian: for each span
 * {@code u64 tenantId, u32 start, u32 end, 16 bytes tag}, then {@code 16 bytes salt, u32 span count}. From format
 * version 6 on, the highest bit of {@code end} is set if the span is compressed.
 *
 * @param salt random, and different for each entry
 * @param spans in the order of the entry
 */
record SealTrailer(byte[] salt, List<Span> spans) {
    static final int SALT_BYTES = 16;
    static final int TAG_BYTES = 16;
    static final int SPAN_BYTES = 16 + TAG_BYTES;
    static final int FIXED_BYTES = SALT_BYTES + 4;

    private static final int COMPRESSED = 1 << 31;

    /** Adjacent messages of one command, encrypted together. Positions count from the entry's start. */
    record Span(long tenantId, int start, int end, boolean compressed, byte[] tag) {}

    void write(ByteBuffer out) {
        for (Span span : spans) {
            out.putLong(span.tenantId)
                    .putInt(span.start)
                    .putInt(span.compressed ? span.end | COMPRESSED : span.end)
                    .put(span.tag);
        }
        out.put(salt).putInt(spans.size());
    }

    /** @throws SealedBodyException if the entry is too short for its trailer */
    static SealTrailer read(ByteBuffer entry) {
        int count = entry.getInt(entry.limit() - 4);
        long start = entry.limit() - FIXED_BYTES - (long) count * SPAN_BYTES;
        if (count <= 0 || start < 0) {
            throw new SealedBodyException("an entry of " + entry.limit() + " bytes cannot have " + count + " spans");
        }
        ByteBuffer in = entry.duplicate().position((int) start);
        List<Span> spans = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long tenantId = in.getLong();
            int spanStart = in.getInt();
            int end = in.getInt();
            spans.add(new Span(tenantId, spanStart, end & ~COMPRESSED, (end & COMPRESSED) != 0, take(in, TAG_BYTES)));
        }
        return new SealTrailer(take(in, SALT_BYTES), spans);
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }
}
