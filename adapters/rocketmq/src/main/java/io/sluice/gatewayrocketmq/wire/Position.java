package io.sluice.gatewayrocketmq.wire;

/**
 * Where a message is within its topic. Clients know it as the 64-bit {@code commitLogOffset}, and return that number
 * when they send the message back. If bit 61 is set, the upper bits of the offset's field have the topic's tag.
 *
 * @param retry whether it is in a retry topic, which the client does not name
 * @param offset from 0
 * @param topicTag tells the ids of different topics apart, or is {@link #NO_TAG}
 */
public record Position(boolean retry, int partition, long offset, int topicTag) {
    public static final int NO_TAG = 0;

    private static final int TAG_SHIFT = 38;
    private static final int PARTITION_SHIFT = 52;
    private static final int RETRY_SHIFT = 60;
    private static final long HAS_TAG = 1L << 61;
    private static final int MAX_TAG = (1 << (PARTITION_SHIFT - TAG_SHIFT)) - 1;

    /** Drops the tag if the offset needs its bits. */
    public Position {
        topicTag = offset >>> TAG_SHIFT == 0 ? topicTag : NO_TAG;
    }

    public static int tagOf(long topicId) {
        return 1 + Math.floorMod(topicId, MAX_TAG);
    }

    public static Position of(long number) {
        boolean hasTag = (number & HAS_TAG) != 0;
        return new Position(
                ((number >>> RETRY_SHIFT) & 1) != 0,
                (int) (number >>> PARTITION_SHIFT) & 0xFF,
                number & ((1L << (hasTag ? TAG_SHIFT : PARTITION_SHIFT)) - 1),
                hasTag ? (int) (number >>> TAG_SHIFT) & MAX_TAG : NO_TAG);
    }

    public long number() {
        long tag = topicTag == NO_TAG ? 0 : HAS_TAG | ((long) topicTag << TAG_SHIFT);
        return (retry ? 1L << RETRY_SHIFT : 0) | ((long) partition << PARTITION_SHIFT) | tag | offset;
    }
}
