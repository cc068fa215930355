package io.sluice.protocol;

/**
 * How a consumer ranks among the other consumers of its subscription.
 *
 * @param priority the consumer gets a message only while no consumer with a higher priority can take it. In a
 *     subscription with a single active consumer, one with the highest priority is active. The default is 0
 * @param memberId for a client that subscribes to each partition separately: a number that all its consumers share, by
 *     which single active consumers divide the partitions. 0 for any other consumer
 */
public record ConsumerRank(int priority, long memberId) {
    public static final ConsumerRank DEFAULT = new ConsumerRank(0, 0);

    /** Returns the priority that is nearest to a number of a protocol with a wider range. */
    public static int nearestPriority(long number) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number));
    }

    public boolean isDefault() {
        return priority == 0 && memberId == 0;
    }
}
