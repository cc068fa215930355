package io.sluice.tenantmanager.usage;

import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.spi.DataShards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The load that a queue group puts on its shard, from which a rebalance decides which groups to move. Neither value
 * changes when the group moves.
 *
 * @param traffic the messages published and delivered since the start of the current hour; each 1,024 of their bytes
 *     count as one more message
 */
public record GroupLoad(long traffic, long storedBytes) {
    public static final GroupLoad NONE = new GroupLoad(0, 0);

    private static final int BYTES_LIKE_A_MESSAGE = 1_024;

    public GroupLoad plus(GroupLoad other) {
        return new GroupLoad(traffic + other.traffic, storedBytes + other.storedBytes);
    }

    public GroupLoad minus(GroupLoad other) {
        return new GroupLoad(traffic - other.traffic, storedBytes - other.storedBytes);
    }

    /**
     * Queries all shards, and returns a function from a group to its load. Blocks.
     *
     * @throws UsageUnavailable if a shard does not respond
     */
    public static Function<GroupRecord, GroupLoad> measure(DataShards shards, long nowMs) {
        ShardCounts counts = new ShardCounts(shards);
        long hour = nowMs / UsagePage.HOUR_MS;
        List<UsageRow> rows = new ArrayList<>();
        counts.all().forEach(shard -> rows.addAll(counts.read(shard, UsagePage.Query.counts(0, hour, hour + 1))));
        counts.onDisk().forEach(shard -> rows.addAll(counts.read(shard, UsagePage.Query.storedBytes(0, hour))));
        Map<Long, GroupLoad> byQueue = new HashMap<>();
        rows.forEach(row -> byQueue.merge(row.id().queueId(), of(row), GroupLoad::plus));
        return group -> group.queues().values().stream()
                .map(queue -> byQueue.getOrDefault(queue.id(), NONE))
                .reduce(byQueue.getOrDefault(UsagePage.temporaryQueuesRowId(group.id()), NONE), GroupLoad::plus);
    }

    private static GroupLoad of(UsageRow row) {
        long messages = row.get(UsageStatistic.PUBLISHED) + row.get(UsageStatistic.DELIVERED);
        long bytes = row.get(UsageStatistic.PUBLISHED_BYTES) + row.get(UsageStatistic.DELIVERED_BYTES);
        return new GroupLoad(messages + bytes / BYTES_LIKE_A_MESSAGE, row.get(UsageStatistic.STORED_BYTES));
    }
}
