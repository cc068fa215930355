package io.sluice.tenantmanager.usage;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.UsagePage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The usage of one queue in one hour, as counted by one <em>source</em>, such as a shard. It is the unit in which usage
 * is collected and stored. Reports add up the rows of different sources. The array is never changed.
 *
 * <p><i>Invariants:</i> the values for one id only grow. So of several rows with the same id, the greatest values are
 * the right ones, and recording a row twice does no harm.
 *
 * @param queue {@code group/queue}; empty for statistics of the whole tenant
 * @param values by {@link UsageStatistic#ordinal()}
 */
record UsageRow(Id id, String tenant, String queue, long[] values) {
    /**
     * The source of connections, throttled time and stored bytes. Any node may sample these, and its rows must not be
     * added to those of another node.
     */
    static final long SAMPLED = 0;

    /** @param queueId 0 for statistics of the whole tenant */
    record Id(long hour, long tenantId, long queueId, long source) {}

    static UsageRow of(long source, UsagePage.Row row) {
        long[] values = new long[UsageStatistic.ALL.size()];
        values[UsageStatistic.PUBLISHED.ordinal()] = row.counts().published();
        values[UsageStatistic.PUBLISHED_BYTES.ordinal()] = row.counts().publishedBytes();
        values[UsageStatistic.DELIVERED.ordinal()] = row.counts().delivered();
        values[UsageStatistic.DELIVERED_BYTES.ordinal()] = row.counts().deliveredBytes();
        values[UsageStatistic.ACKED.ordinal()] = row.counts().acked();
        values[UsageStatistic.STORED_BYTES.ordinal()] = row.storedBytes();
        String[] names = row.address().split("/", 3);
        // All partitions get the queue's plain name, so that reports add them up.
        String queue = Partitions.home(names[1]) + "/" + names[2];
        return new UsageRow(new Id(row.hour(), row.tenantId(), row.queueId(), source), names[0], queue, values);
    }

    long hour() {
        return id.hour;
    }

    long get(UsageStatistic figure) {
        return values[figure.ordinal()];
    }

    /**
     * Returns the sum of published, delivered and acked messages. A shard compares it with its own sum before it
     * deletes an hour's counts.
     */
    long eventCount() {
        return get(UsageStatistic.PUBLISHED) + get(UsageStatistic.DELIVERED) + get(UsageStatistic.ACKED);
    }

    UsageRow max(UsageRow other) {
        long[] greatest = new long[values.length];
        Arrays.setAll(greatest, i -> Math.max(values[i], other.values[i]));
        return new UsageRow(id, tenant, queue, greatest);
    }

    UsageRow plus(UsageRow other) {
        long[] sums = new long[values.length];
        Arrays.setAll(sums, i -> values[i] + other.values[i]);
        return new UsageRow(id, tenant, queue, sums);
    }

    /**
     * Returns whether this row must be recorded: it is new, or has a greater value than the recorded row. A row of
     * stored bytes never replaces a recorded one, because only the hour's first sample counts.
     */
    boolean addsTo(@Nullable UsageRow recorded) {
        return recorded == null
                || get(UsageStatistic.STORED_BYTES) == 0 && !Arrays.equals(max(recorded).values, recorded.values);
    }
}
