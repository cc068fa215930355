package io.sluice.tenantmanager.admission;

import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.UnackedCounts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/**
 * Stores the last usage report of each shard and of each other node, and sums them by tenant for
 * {@link AdmissionControl}.
 *
 * <p>A shard's last report counts however old it is: a shard without a leader sends no reports, but its usage cannot
 * change either. A node's report expires, since the clients of a dead node connect elsewhere. Methods that change the
 * reports return the ids of the tenants whose usage may have changed. Safe for any thread.
 */
final class UsageReports {
    /** A node's report expires once three further reports are missing. */
    private static final long EXPIRY_NS = 3_500_000_000L;

    private final Map<Integer, Map<Long, ShardUsage.Tenant>> shards = new HashMap<>();
    private final Map<String, Received> nodes = new HashMap<>();

    private record Received(long atNs, Map<Long, NodeUsage.Tenant> tenants) {}

    synchronized Set<Long> shard(ShardUsage usage) {
        Map<Long, ShardUsage.Tenant> now = new HashMap<>();
        usage.tenants().forEach(tenant -> now.put(tenant.tenantId(), tenant));
        Map<Long, ShardUsage.Tenant> before = shards.put(usage.shard(), now);
        return both(now.keySet(), before == null ? Set.of() : before.keySet());
    }

    synchronized Set<Long> node(NodeUsage usage, long nowNs) {
        Map<Long, NodeUsage.Tenant> now = new HashMap<>();
        usage.tenants().forEach(tenant -> now.put(tenant.tenantId(), tenant));
        Received before = nodes.put(usage.node(), new Received(nowNs, now));
        return both(now.keySet(), before == null ? Set.of() : before.tenants().keySet());
    }

    /** Removes the reports of nodes that send none any more. */
    synchronized Set<Long> expire(long nowNs) {
        Set<Long> tenantIds = new HashSet<>();
        for (Iterator<Received> each = nodes.values().iterator(); each.hasNext(); ) {
            Received received = each.next();
            if (nowNs - received.atNs() > EXPIRY_NS) {
                tenantIds.addAll(received.tenants().keySet());
                each.remove();
            }
        }
        return tenantIds;
    }

    synchronized ReportedUsage of(long tenantId) {
        long storage = 0;
        long evictable = 0;
        long unacked = 0;
        Map<Integer, TenantCounts> counts = new HashMap<>();
        for (Map.Entry<Integer, Map<Long, ShardUsage.Tenant>> shard : shards.entrySet()) {
            ShardUsage.Tenant tenant = shard.getValue().get(tenantId);
            if (tenant != null) {
                storage += tenant.storageBytes();
                evictable += tenant.evictable().bytes();
                unacked += tenant.unackedMessages();
                counts.put(shard.getKey(), tenant.counts());
            }
        }
        long connections = 0;
        long reserved = 0;
        UnackedCounts.Values elsewhere = UnackedCounts.Values.NONE;
        for (Received node : nodes.values()) {
            NodeUsage.Tenant tenant = node.tenants().get(tenantId);
            if (tenant != null) {
                connections += tenant.connections();
                reserved += tenant.reservedUnacked();
                elsewhere = elsewhere.plus(tenant.unackedCounts());
            }
        }
        return new ReportedUsage(
                storage - evictable, evictable, unacked, connections, reserved, elsewhere, Map.copyOf(counts));
    }

    synchronized Map<Integer, ShardStorage> storageOf(long tenantId) {
        Map<Integer, ShardStorage> storage = new HashMap<>();
        shards.forEach((shard, tenants) -> {
            ShardUsage.Tenant tenant = tenants.get(tenantId);
            if (tenant != null) {
                storage.put(shard, new ShardStorage(tenant.storageBytes(), tenant.evictable()));
            }
        });
        return storage;
    }

    private static Set<Long> both(Set<Long> some, Set<Long> others) {
        Set<Long> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }
}
