package io.sluice.gatewayrocketmq.wire;

/**
 * Where a message is within its topic. Clients know it as the 64-bit {@code commitLogOffset}, and return that number
 * when they send the message back. If bit 61 is set, the upper bits of the offset's field have the topic's hash.
 *
 * @param retry whether it is in a retry topic, which the client does not name
 * @param offset from 0
 * @param topicHash tells the ids of different topics apart, or is {@link #NO_HASH}
 */
public record Position(boolean retry, int partition, long offset, int topicHash) {
    public static final int NO_HASH = 0;

    private static final int HASH_SHIFT = 38;
    private static final int PARTITION_SHIFT = 52;
    private static final int RETRY_SHIFT = 60;
    private static final long HAS_HASH = 1L << 61;
    private static final int MAX_HASH = (1 << (PARTITION_SHIFT - HASH_SHIFT)) - 1;

    /** Drops the hash if the offset needs its bits. */
    public Position {
        topicHash = offset >>> HASH_SHIFT == 0 ? topicHash : NO_HASH;
    }

    public static int hashOf(long topicId) {
        return 1 + Math.floorMod(topicId, MAX_HASH);
    }

    public static Position of(long number) {
        boolean hasHash = (number & HAS_HASH) != 0;
        return new Position(
                ((number >>> RETRY_SHIFT) & 1) != 0,
                (int) (number >>> PARTITION_SHIFT) & 0xFF,
                number & ((1L << (hasHash ? HASH_SHIFT : PARTITION_SHIFT)) - 1),
                hasHash ? (int) (number >>> HASH_SHIFT) & MAX_HASH : NO_HASH);
    }

    public long number() {
        long hash = topicHash == NO_HASH ? 0 : HAS_HASH | ((long) topicHash << HASH_SHIFT);
        return (retry ? 1L << RETRY_SHIFT : 0) | ((long) partition << PARTITION_SHIFT) | hash | offset;
    }
}
