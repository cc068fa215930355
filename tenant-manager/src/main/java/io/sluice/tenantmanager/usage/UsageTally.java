package io.sluice.tenantmanager.usage;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Accumulates in memory the recent usage that no data shard stores on disk: connections, throttled time, and the
 * messages of in-memory queue groups. The {@link UsageCollector} later records it in the control shard's log. Each node
 * has the tally of the whole cluster, so it survives the failure of one node. Safe for any thread.
 */
final class UsageTally {
    private final Map<UsageRow.Id, UsageRow> rows = new ConcurrentHashMap<>();

    void merge(Collection<UsageRow> more) {
        more.forEach(row -> rows.merge(row.id(), row, UsageRow::max));
    }

    /** Adds one sample of a tenant: it keeps the hour's peak of connections, and sums the throttled milliseconds. */
    void sampled(long hour, long tenantId, String tenant, long connections, long heldBackMs) {
        rows.compute(new UsageRow.Id(hour, tenantId, 0, UsageRow.SAMPLED), (id, before) -> {
            long[] values = before == null
                    ? new long[UsageStatistic.ALL.size()]
                    : before.values().clone();
            int peak = UsageStatistic.CONNECTIONS.ordinal();
            values[peak] = Math.max(values[peak], connections);
            values[UsageStatistic.HELD_BACK_MS.ordinal()] += heldBackMs;
            return new UsageRow(id, tenant, "", values);
        });
    }

    List<UsageRow> before(long endHour) {
        return rows.values().stream().filter(row -> row.hour() < endHour).toList();
    }

    void forgetBefore(long endHour) {
        rows.keySet().removeIf(id -> id.hour() < endHour);
    }
}
