package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the lags of named subscriptions for {@code /metrics}, for the topics in the shards that this node leads.
 * Safe for any thread.
 */
final class SubscriptionLags {
    /** Subscriptions of one topic, so that it cannot have all series. */
    static final int MAX_OF_A_TOPIC = 20;

    private static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_subscription_lag", "Messages that a subscription has still to deliver"),
            new Meters.Column(
                    "sluice_subscription_missed_total", "Messages that were dropped before the subscription got them"),
            new Meters.Column("sluice_subscription_lag_bytes", "Bytes that a subscription has still to deliver"),
            new Meters.Column(
                    "sluice_subscription_oldest_age_seconds",
                    "Age of the oldest message that the subscription has not finished"),
            new Meters.Column(
                    "sluice_subscription_consumed_total",
                    "Messages that the subscription has finished and did not miss"),
            new Meters.Column(
                    "sluice_subscription_stuck",
                    "1 while messages wait without a consumer, or for over a minute, or a consumer hangs"),
            new Meters.Column("sluice_subscription_unattended", "1 while messages wait and no client takes them"),
            new Meters.Column(
                    "sluice_subscription_new_dead_letters", "Dead letters since five minutes passed without one"),
            new Meters.Column(
                    "sluice_subscription_hung_seconds", "Longest time that a hung consumer has made no progress"),
            new Meters.Column("sluice_subscription_paused", "1 while messages wait for a paused subscription"),
            new Meters.Column(
                    "sluice_subscription_held_messages",
                    "Messages that the subscription retains beyond a stream's retention"),
            new Meters.Column(
                    "sluice_subscription_held_bytes",
                    "Bytes that the subscription retains beyond a stream's retention"));

    private final Map<Integer, Map<Long, Topic>> byShard = new ConcurrentHashMap<>();
    private final IntFunction<List<StuckItem>> stuck;

    /** @param stuck chooses up to so many subscriptions to show beside those that are furthest behind */
    SubscriptionLags(IntFunction<List<StuckItem>> stuck) {
        this.stuck = stuck;
    }

    /** Its first subscriptions, by name. @param seenNs when: messages grow older while nothing changes */
    record Topic(QueueTraffic.Place place, List<SubscriptionStats> subscriptions, long seenNs) {
        Stream<Entry> entries() {
            return subscriptions.stream().map(stats -> new Entry(place, stats, seenNs));
        }
    }

    private record Entry(QueueTraffic.Place place, SubscriptionStats stats, long seenNs) {
        List<String> labels() {
            return place.labels("subscription", stats.name());
        }

        Meters.Row row(StuckItem.Signs signs) {
            double oldestS = stats.lag() + stats.unacked() == 0
                    ? 0
                    : stats.oldestAgeMs() / 1e3 + (System.nanoTime() - seenNs) / 1e9;
            return new Meters.Row(
                    labels(),
                    List.of(
                            (double) stats.lag(),
                            (double) stats.missed(),
                            (double) stats.lagBytes(),
                            oldestS,
                            (double) stats.consumed(),
                            signs.stuck() ? 1.0 : 0.0,
                            signs.unattended() ? 1.0 : 0.0,
                            (double) signs.recent().deadLetters(),
                            signs.hungMs() / 1e3,
                            signs.paused() ? 1.0 : 0.0,
                            (double) signs.excess().messages(),
                            (double) signs.excess().bytes()));
        }
    }

    void show(Meters meters) {
        meters.table(COLUMNS, this::rows);
    }

    /**
     * Registers a shard that this node leads.
     *
     * @param topics the shard's topics, which the caller keeps up to date
     */
    void leading(int shard, Map<Long, Topic> topics) {
        byShard.put(shard, topics);
    }

    void following(int shard) {
        byShard.remove(shard);
    }

    private List<Meters.Row> rows(int max) {
        List<Meters.Row> rows = new ArrayList<>();
        stuck.apply(max).forEach(item -> rows.add(newest(item).row(item.signs())));
        Set<List<String>> taken = rows.stream().map(Meters.Row::tags).collect(Collectors.toSet());
        rows.addAll(furthestBehind(max, taken));
        return rows;
    }

    /** The walk may be seconds old, and a counter must not fall behind what an earlier scrape saw. */
    private Entry newest(StuckItem item) {
        Entry walked = new Entry(item.place(), Objects.requireNonNull(item.subscription()), System.nanoTime());
        Topic topic = byShard.getOrDefault(item.place().shard(), Map.of())
                .get(item.key().queueId());
        return Stream.ofNullable(topic)
                .flatMap(Topic::entries)
                .filter(entry ->
                        entry.stats.name().equals(walked.stats.name()) && entry.stats.out() > walked.stats.out())
                .findAny()
                .orElse(walked);
    }

    private List<Meters.Row> furthestBehind(int max, Set<List<String>> taken) {
        return byShard.values().stream()
                .flatMap(topics -> topics.values().stream())
                .filter(topic -> topic.place().hasTenant())
                .flatMap(Topic::entries)
                .sorted(Comparator.comparingLong((Entry entry) -> entry.stats.lag())
                        .reversed())
                .limit(max)
                .filter(entry -> !taken.contains(entry.labels()))
                .map(entry -> entry.row(StuckItem.Signs.NONE))
                .toList();
    }
}
