package io.sluice.gatewayrocketmq.wire;

/**
 * Where a message is within its topic. Clients know it as the 64-bit {@code commitLogOffset}, and return that number
 * when they send the message back.
 *
 * @param retry whether it is in a retry topic, which the client does not name
 * @param offset from 0
 */
public record Position(boolean retry, int partition, long offset) {
    private static final int PARTITION_SHIFT = 52;
    private static final int RETRY_SHIFT = 60;

    public static Position of(long number) {
        return new Position(
                ((number >>> RETRY_SHIFT) & 1) != 0,
                (int) (number >>> PARTITION_SHIFT) & 0xFF,
                number & ((1L << PARTITION_SHIFT) - 1));
    }

    public long number() {
        return (retry ? 1L << RETRY_SHIFT : 0) | ((long) partition << PARTITION_SHIFT) | offset;
    }
}
