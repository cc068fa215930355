package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.metrics.Meters;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.shard.stats.StuckItem.Key;
import it.unimi.dsi.fastutil.longs.LongSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses which stuck queues and subscriptions get series, among those of the shards that lead on this node.
 *
 * <p><em>Invariants:</em> the order is that of {@link Shortlist}. A shard contributes no more queues, and no more
 * subscriptions, than there are series, within {@link #MIN_OF_A_SHARD} and {@link #MAX_OF_A_SHARD}. Safe for any
 * thread.
 */
public final class StuckItems {
    private static final List<Meters.Column> LEFT_OUT = List.of(new Meters.Column(
            "sluice_stuck_left_out",
            "Queues and subscriptions that an alert may have to name, and that have no series"));

    /** Also serves until the first scrape tells how many series there are. */
    private static final int MIN_OF_A_SHARD = 50;

    /** A walk sorts twice as many in one step. */
    private static final int MAX_OF_A_SHARD = 1_000;

    private final TenantLookup tenants;
    private final Events events;
    private final Map<Integer, Found> byShard = new ConcurrentHashMap<>();
    private final Choice queues = new Choice(Found::queues);
    private final Choice subscriptions = new Choice(Found::subscriptions);

    /**
     * The result of one walk.
     *
     * @param leftOut by tenant, how many more urgent items there are
     * @param stuckIds all queues that are stuck, or have a subscription that is
     * @param unattendedIds the same for unattended ones
     * @param hungCounts by tenant, how many queues and subscriptions have a hung consumer
     */
    record Found(
            List<StuckItem> queues,
            List<StuckItem> subscriptions,
            Map<Long, Long> leftOut,
            LongSet stuckIds,
            LongSet unattendedIds,
            Map<Long, Long> hungCounts,
            StuckQueues overview) {}

    StuckItems(TenantLookup tenants, Events events) {
        this.events = events;
        this.tenants = tenants;
    }

    void show(Meters meters) {
        meters.table(LEFT_OUT, this::leftOut);
    }

    void found(int shard, Found found) {
        byShard.put(shard, found);
    }

    void following(int shard) {
        byShard.remove(shard);
    }

    /** Returns the number of the tenant's queues and subscriptions that have a hung consumer. */
    long hungCount(long tenantId) {
        long count = 0;
        for (Found found : byShard.values()) {
            count += found.hungCounts.getOrDefault(tenantId, 0L);
        }
        return count;
    }

    /** Returns the stuck queues that the last walk of each shard found. */
    public StuckQueues overview() {
        List<StuckQueues> all = byShard.values().stream().map(Found::overview).toList();
        return new StuckQueues(
                all.stream().flatMap(each -> each.named().stream()).toList(),
                all.stream().mapToLong(StuckQueues::omittedCount).sum());
    }

    void reportHung(StuckItem item) {
        String queue = Partitions.plain(item.place().address());
        String subscription = item.key().subscription();
        String text = "A consumer of " + queue + (subscription.isEmpty() ? "" : ", subscription " + subscription + ",")
                + " has not acked its oldest message for over a minute. Restart the consumer if it hangs. If jobs take"
                + " that long, set the queue's ackTimeoutMs above the longest job.";
        events.happened(Event.Kind.CONSUMER_HUNG, tenants.name(item.tenantId()), queue, text, /* count= */ 1);
    }

    void reportParked(StuckItem item) {
        String queue = Partitions.plain(item.place().address());
        String text = "A prepared message of " + queue + " is parked: its owner was asked " + Deferral.MAX_CHECKS
                + " times and did not decide. Find it with `sluice prepared list TENANT GROUP/QUEUE`, and"
                + " commit it or roll it back.";
        events.happened(Event.Kind.PREPARED_PARKED, tenants.name(item.tenantId()), queue, text, /* count= */ 1);
    }

    void reportExcess(StuckItem item) {
        String queue = Partitions.plain(item.place().address());
        String subscription = item.key().subscription();
        String text = GroupFloor.isHolder(subscription)
                ? "The " + subscription + " has not committed messages of " + queue + " that are beyond the stream's"
                        + " retention, so keepUnacked keeps them. Consume them, or reset or delete the group's offsets,"
                        + " before the storage quota refuses publishers."
                : "Subscription " + subscription + " of " + queue + " has not acked messages that are beyond the"
                        + " stream's retention, so keepUnacked keeps them. Consume them, or seek or delete the"
                        + " subscription, before the storage quota refuses publishers.";
        events.happened(
                Event.Kind.RETENTION_HELD,
                tenants.name(item.tenantId()),
                queue + " " + subscription,
                text,
                /* count= */ 1);
    }

    void reportPaused(long tenantId, String address, String work) {
        String queue = Partitions.plain(address);
        String text = "Queue " + queue + " has paused its " + work + ", since its tenant is near its heap limit."
                + " The work continues when heap is available: consume messages, or give the nodes more heap.";
        events.happened(Event.Kind.WORK_PAUSED, tenants.name(tenantId), queue, text, /* count= */ 1);
    }

    /** All streams of a tenant share one event, since it may have more streams than room for events. */
    void reportEvicted(long tenantId, long count) {
        String text = "The storage quota is nearly full, so streams with evictAcked remove their oldest acked"
                + " messages. To keep those, set the stream's maxAgeMs or maxBytes, or raise the quota.";
        events.happened(Event.Kind.ACKED_EVICTED, tenants.name(tenantId), "storageBytes", text, count);
    }

    void reportSkipped(long tenantId, String queue, long count) {
        String text = "Repeating schedules of " + queue + " have skipped due times, because an earlier occurrence was"
                + " late. Check for a full queue, a limit of the tenant or an outage.";
        events.happened(Event.Kind.OCCURRENCES_SKIPPED, tenants.name(tenantId), queue, text, count);
    }

    /** The shards that lead here and have been walked; at least 1. */
    int shardCount() {
        return Math.max(1, byShard.size());
    }

    /** For one walk. */
    Shortlist queueShortlist(Map<Long, Long> leftOut) {
        return new Shortlist(queues.ofAShard, queues.shown, leftOut);
    }

    /** For one walk. */
    Shortlist subscriptionShortlist(Map<Long, Long> leftOut) {
        return new Shortlist(subscriptions.ofAShard, subscriptions.shown, leftOut);
    }

    List<StuckItem> queues(int max) {
        return queues.of(max, new HashMap<>());
    }

    List<StuckItem> subscriptions(int max) {
        return subscriptions.of(max, new HashMap<>());
    }

    /** Adds what the last walk found in a queue, for its tenant's own metrics. */
    public QueueDetails addTo(QueueDetails details, long queueId) {
        QueueDetails all = details;
        for (Found found : byShard.values()) {
            all = found.stuckIds.contains(queueId) ? all.with(QueueDetails.STUCK, 1) : all;
            all = found.unattendedIds.contains(queueId) ? all.with(QueueDetails.UNATTENDED, 1) : all;
        }
        return all;
    }

    private List<Meters.Row> leftOut(int max) {
        Map<Long, Long> counts = new HashMap<>();
        byShard.values().forEach(found -> found.leftOut.forEach((id, count) -> counts.merge(id, count, Long::sum)));
        queues.of(max, counts);
        subscriptions.of(max, counts);
        return counts.entrySet().stream()
                .filter(each -> isWatched(each.getKey()))
                .map(each -> new Meters.Row(
                        List.of("tenant", tenants.name(each.getKey())), List.of((double) each.getValue())))
                .toList();
    }

    /** A suspended tenant cannot consume. */
    boolean isWatched(long tenantId) {
        return !tenants.name(tenantId).isEmpty() && !tenants.isSuspended(tenantId);
    }

    /** Among queues, or among subscriptions. */
    private final class Choice {
        private final Function<Found, List<StuckItem>> kind;
        private volatile Set<Key> shown = Set.of();
        private volatile int ofAShard = MIN_OF_A_SHARD;

        Choice(Function<Found, List<StuckItem>> kind) {
            this.kind = kind;
        }

        /** @param leftOut gains, by tenant, the number of urgent items that were not chosen */
        synchronized List<StuckItem> of(int max, Map<Long, Long> leftOut) {
            ofAShard = Math.max(MIN_OF_A_SHARD, Math.min(MAX_OF_A_SHARD, max));
            Shortlist list = new Shortlist(max, shown, leftOut);
            // While a group moves, two shards have its queues.
            Set<Key> seen = new HashSet<>();
            byShard.values().stream()
                    .flatMap(found -> kind.apply(found).stream())
                    .filter(item -> isWatched(item.tenantId()) && seen.add(item.key()))
                    .forEachOrdered(list::add);
            List<StuckItem> chosen = list.best();
            shown = chosen.stream().map(StuckItem::key).collect(Collectors.toSet());
            return chosen;
        }
    }
}
