package io.sluice.queuegroups.api;

import java.util.Map;

/**
 * The messages that a stream with {@code keepUnacked} stores beyond its retention, because of one durable subscription
 * or consumer group. Immutable.
 *
 * @param subscription the name of the subscription, or a {@link GroupFloor#holder}
 * @param messages exact for {@code maxMessages}; estimated from the average message size for {@code maxBytes}
 * @param bytes estimated from the average message size
 */
public record ExcessRetention(String subscription, long messages, long bytes) {
    public static final ExcessRetention NONE = new ExcessRetention("", 0, 0);

    /** The names in the admin API. */
    public static final String MESSAGES = "heldMessages";

    public static final String BYTES = "heldBytes";
    public static final String SUBSCRIPTION = "heldBy";

    /**
     * The statistics of a queue are numbers. So the subscription's name follows this prefix in the name of a statistic,
     * whose value is the number of bytes. The sums over partitions then show which subscription keeps the most.
     */
    private static final String BY_PREFIX = "heldBy:";

    /** Returns the details with these statistics added to those that it has. */
    public QueueDetails addTo(QueueDetails details) {
        if (messages == 0) {
            return details;
        }
        Map<String, Long> before = details.figures();
        return details.with(MESSAGES, before.getOrDefault(MESSAGES, 0L) + messages)
                .with(BYTES, before.getOrDefault(BYTES, 0L) + bytes)
                .with(BY_PREFIX + subscription, before.getOrDefault(BY_PREFIX + subscription, 0L) + bytes);
    }

    /** Returns the sums in the details, with the subscription that keeps the most bytes. */
    public static ExcessRetention in(QueueDetails details) {
        Map<String, Long> figures = details.figures();
        return figures.entrySet().stream()
                .filter(figure -> namesSubscription(figure.getKey()))
                .max(Map.Entry.comparingByValue())
                .map(most -> new ExcessRetention(
                        most.getKey().substring(BY_PREFIX.length()),
                        figures.getOrDefault(MESSAGES, 0L),
                        figures.getOrDefault(BYTES, 0L)))
                .orElse(NONE);
    }

    /** Returns whether the statistic with this name only carries a subscription's name, and must not be shown. */
    public static boolean namesSubscription(String figure) {
        return figure.startsWith(BY_PREFIX);
    }
}
