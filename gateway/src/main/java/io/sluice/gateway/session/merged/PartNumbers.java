package io.sluice.gateway.session.merged;

/**
 * The sender numbers by which the logs identify the parts of a {@link MergedConsumer}. The number for partition N is
 * the first number plus N, so one consumer id leads to all parts.
 *
 * <p>The first number also encodes how many partitions the consumer began with. If the consumer began with one
 * partition, the first number is that of an ordinary consumer.
 */
public final class PartNumbers {
    /** The bit that marks the number of a part. It is above all ordinary sender numbers. */
    private static final long MERGED = 1L << 62;

    private static final int PARTITION_BITS = 8;
    private static final int PARTITION_MASK = (1 << PARTITION_BITS) - 1;

    private PartNumbers() {}

    /**
     * Returns the sender number for partition 0 of a new consumer. Its low bits are 0, and the next bits contain the
     * partition count minus 1.
     */
    static long first(long randomNumber, int partitions) {
        return MERGED | (randomNumber >>> 2 * PARTITION_BITS << PARTITION_BITS | partitions - 1) << PARTITION_BITS;
    }

    /** Returns whether {@link #first} can return this number. One in 1,024 arbitrary numbers passes. */
    public static boolean isFirst(long number) {
        return number >= MERGED && (number & PARTITION_MASK) == 0;
    }

    /** Returns whether a consumer without partitions can have this number. One in four arbitrary numbers passes. */
    public static boolean isOrdinary(long number) {
        return number > 0 && number < MERGED;
    }

    static int partitionsAtStart(long first) {
        return (first & MERGED) == 0 ? 1 : 1 + (int) (first >>> PARTITION_BITS & PARTITION_MASK);
    }
}
