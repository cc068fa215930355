package io.sluice.queuegroups.shard.stats;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.UsageListener;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The meters of all tenants, and each tenant's totals over the shards that this node leads. Safe for any thread. */
public final class NodeStats {
    /** Stands for the tenants whose names this node does not know. */
    private static final long UNKNOWN = -1;

    /** The histories of queues take at most one part in so many of the heap. */
    private static final int HEAP_PER_HISTORY_BYTE = 32;

    private final Meters meters;
    private final TenantLookup tenants;
    private final HeapAccount heap;
    private final TenantCensus census;
    private final Map<Long, TenantShardStats> byTenant = new ConcurrentHashMap<>();
    private final Map<Integer, LedShard> byShard = new ConcurrentHashMap<>();
    private final QueueHistories histories =
            new QueueHistories(Runtime.getRuntime().maxMemory() / HEAP_PER_HISTORY_BYTE);
    private final QueueTraffic traffic;
    private final SubscriptionLags lags;
    private final StuckItems stuck;
    private final EvictableState evictable = new EvictableState();
    private final Meters.Counter evicted;
    private final Meters.Counter forgotten;
    private final Set<Long> changed = ConcurrentHashMap.newKeySet();
    /** Tenants whose gauges say that they hold something. */
    private final Set<Long> shown = ConcurrentHashMap.newKeySet();

    private volatile boolean otherShards;

    private record LedShard(Map<Long, TenantTotals> totals, EvictableStreams streams) {}

    public NodeStats(Meters meters, TenantLookup tenants, HeapAccount heap) {
        this.heap = heap;
        this.meters = meters;
        this.tenants = tenants;
        this.census = new TenantCensus(tenants);
        this.stuck = new StuckItems(tenants, meters.events());
        this.traffic = new QueueTraffic(() -> System.nanoTime() / 1_000_000, stuck::queues);
        this.lags = new SubscriptionLags(stuck::subscriptions);
        this.evicted = meters.counter(
                "sluice_evicted_producers_total", "Idle producers that were evicted before they expired");
        this.forgotten = meters.counter(
                "sluice_forgotten_producers_total", "Evicted producers whose retries are no longer recognised");
        stuck.show(meters);
        traffic.show(meters);
        lags.show(meters);
        tenants.onDeleted(this::forget);
    }

    /** Its meters were removed. If it is undeleted, it needs new ones. */
    private void forget(long tenantId) {
        shown.remove(tenantId);
        TenantShardStats stats = byTenant.remove(tenantId);
        if (stats != null) {
            stats.holds(TenantTotals.NONE);
        }
        changed.add(tenantId);
    }

    /** Gives the tenant's current name, which is empty while it is deleted. */
    Supplier<String> currentName(long tenantId) {
        return () -> tenants.name(tenantId);
    }

    TenantLookup tenants() {
        return tenants;
    }

    /** Of all shards that this node holds, leading or not. */
    public HeapAccount heap() {
        return heap;
    }

    public EvictableState evictable() {
        return evictable;
    }

    void evicted(long evictedCount, long forgottenCount) {
        evicted.add(evictedCount);
        forgotten.add(forgottenCount);
    }

    public TenantCensus census() {
        return census;
    }

    /** Of the queues whose shards lead here. */
    public QueueTraffic traffic() {
        return traffic;
    }

    /** Of the queues and subscriptions whose shards lead here. */
    public StuckItems stuck() {
        return stuck;
    }

    /** The same of the subscriptions of topics. */
    SubscriptionLags lags() {
        return lags;
    }

    /** Of the queues of all replicas on this node. */
    QueueHistories histories() {
        return histories;
    }

    /** Callers must not keep it: a shard can serve a new tenant before this node knows its name. */
    public TenantShardStats tenant(long tenantId) {
        TenantShardStats known = byTenant.get(tenantId);
        return known != null
                ? known
                : byTenant.computeIfAbsent(
                        isNamed(tenantId) ? tenantId : UNKNOWN,
                        id -> new TenantShardStats(meters.tenant(nameOf(id)), () -> stuck.hungCount(id)));
    }

    private boolean isNamed(long tenantId) {
        return tenantId == 0 || !tenants.name(tenantId).isEmpty();
    }

    /**
     * Registers a shard that this node leads.
     *
     * @param totals the totals of the shard's tenants, which the caller keeps up to date
     */
    void leading(int shard, Map<Long, TenantTotals> totals, EvictableStreams streams) {
        byShard.put(shard, new LedShard(totals, streams));
        otherShards = true;
    }

    /** What the shard holds is for another node to tell. */
    void following(int shard) {
        byShard.remove(shard);
        traffic.following(shard);
        lags.following(shard);
        stuck.following(shard);
        otherShards = true;
    }

    /** What the tenant holds in some shard that leads here is something else now. */
    void changed(long tenantId) {
        changed.add(tenantId);
    }

    /** Sets the gauges of tenants that hold something else now and tells the listener; called from one timer. */
    public void publish(UsageListener listener) {
        traffic.forgetQuiet();
        if (otherShards) {
            otherShards = false;
            changed.addAll(shown);
            byShard.values().forEach(led -> changed.addAll(led.totals.keySet()));
        }
        List<Long> unnamed = new ArrayList<>();
        for (Iterator<Long> each = changed.iterator(); each.hasNext(); ) {
            Long tenantId = each.next();
            // First, or else a change during the look would be forgotten.
            each.remove();
            if (!show(tenantId)) {
                unnamed.add(tenantId);
            }
        }
        changed.addAll(unnamed);
        byTenant.keySet().removeIf(tenantId -> !shown.contains(tenantId) && !isNamed(tenantId));
        byShard.forEach((shard, led) -> listener.usage(shard, uses(shard, led)));
    }

    /** @return false if the tenant holds something, and its name is not known yet */
    private boolean show(Long tenantId) {
        TenantTotals sum = TenantTotals.NONE;
        for (LedShard led : byShard.values()) {
            sum = sum.plus(led.totals.getOrDefault(tenantId, TenantTotals.NONE));
        }
        if (!shown.contains(tenantId) && !isNamed(tenantId)) {
            return !sum.isWorthShowing();
        }
        boolean wasShown = shown.remove(tenantId);
        if (sum.isWorthShowing()) {
            shown.add(tenantId);
        }
        if (wasShown || shown.contains(tenantId)) {
            tenant(tenantId).holds(sum);
        }
        return true;
    }

    private List<UsageListener.TenantUse> uses(int shard, LedShard led) {
        List<UsageListener.TenantUse> uses = new ArrayList<>();
        led.totals.forEach((tenantId, holds) -> {
            TenantCounts counts = census.in(shard, tenantId);
            if (holds.storageBytes() > 0 || holds.unacked() > 0 || !counts.equals(TenantCounts.NONE)) {
                ShardStorage storage = led.streams.storageOf(tenantId);
                uses.add(new UsageListener.TenantUse(
                        tenantId, storage.storedBytes(), holds.unacked(), counts, storage.evictable()));
            }
        });
        return uses;
    }

    /** Returns the tenant's name for metrics and log lines. */
    String nameOf(long tenantId) {
        if (tenantId == 0) {
            return "_node";
        }
        String name = tenants.name(tenantId);
        return name.isEmpty() ? "_unknown" : name;
    }
}
