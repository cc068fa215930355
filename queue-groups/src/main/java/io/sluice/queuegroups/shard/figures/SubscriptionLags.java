package io.sluice.queuegroups.shard.figures;

import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * How far the named subscriptions of topics are behind, for {@code /metrics}: of the shards that lead on this node.
 * Safe for any thread.
 */
final class SubscriptionLags {
    /** Subscriptions of one topic, so that it cannot have all series. */
    static final int MOST_OF_A_TOPIC = 20;

    private static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_subscription_lag", "Messages that a subscription has still to deliver"),
            new Meters.Column(
                    "sluice_subscription_missed_total", "Messages that were dropped before the subscription got them"),
            new Meters.Column("sluice_subscription_lag_bytes", "Bytes that a subscription has still to deliver"),
            new Meters.Column(
                    "sluice_subscription_oldest_age_seconds", "Age of the oldest message that it is not done with"));

    private final Map<Integer, Map<Long, Topic>> byShard = new ConcurrentHashMap<>();

    /** Its first subscriptions, by name. @param seenNs when: messages grow older while nothing changes */
    record Topic(QueueTraffic.Place place, List<SubscriptionStats> subscriptions, long seenNs) {
        Stream<Entry> entries() {
            return subscriptions.stream().map(stats -> new Entry(place, stats, seenNs));
        }
    }

    private record Entry(QueueTraffic.Place place, SubscriptionStats stats, long seenNs) {
        Meters.Row row() {
            double oldestS = stats.lag() + stats.unacked() == 0
                    ? 0
                    : stats.oldestAgeMs() / 1e3 + (System.nanoTime() - seenNs) / 1e9;
            return new Meters.Row(
                    place.labels("subscription", stats.name()),
                    List.of((double) stats.lag(), (double) stats.missed(), (double) stats.lagBytes(), oldestS));
        }
    }

    void show(Meters meters) {
        meters.table(COLUMNS, this::furthestBehind);
    }

    /** @param topics of the shard, kept up to date by its owner */
    void leading(int shard, Map<Long, Topic> topics) {
        byShard.put(shard, topics);
    }

    void following(int shard) {
        byShard.remove(shard);
    }

    private List<Meters.Row> furthestBehind(int most) {
        return byShard.values().stream()
                .flatMap(topics -> topics.values().stream())
                .filter(topic -> topic.place().hasTenant())
                .flatMap(Topic::entries)
                .sorted(Comparator.comparingLong((Entry entry) -> entry.stats.lag())
                        .reversed())
                .limit(most)
                .map(Entry::row)
                .toList();
    }
}
