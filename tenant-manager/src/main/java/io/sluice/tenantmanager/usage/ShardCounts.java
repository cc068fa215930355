package io.sluice.tenantmanager.usage;

import io.sluice.config.ShardNumbers;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.tenantmanager.spi.DataShards;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the hourly usage counts that each data shard keeps for its queues, such as published and delivered messages. It
 * queries the shards' leaders, for {@link UsageCollector} and for reports. Each shard on disk has a companion shard for
 * in-memory groups. The methods block, and throw {@link UsageUnavailable} if a shard does not respond. Safe for any
 * thread.
 */
record ShardCounts(DataShards shards) {
    private static final String NO_LEADER = "a shard has no leader, so the records would be incomplete";

    List<Integer> onDisk() {
        return IntStream.range(0, shards.count()).boxed().toList();
    }

    List<Integer> inMemory() {
        return onDisk().stream().map(ShardNumbers::memoryShard).toList();
    }

    List<Integer> all() {
        return Stream.concat(onDisk().stream(), inMemory().stream()).toList();
    }

    /**
     * Reads all pages of a query. Rows of stored bytes get the source {@link UsageRow#SAMPLED} instead of the shard's
     * own. A group that is being moved is in two shards, and its two rows then have the same id and count once.
     */
    Collection<UsageRow> read(int shard, UsagePage.Query first) {
        Map<UsageRow.Id, UsageRow> rows = new HashMap<>();
        UsagePage.Query query = first;
        UsagePage page;
        do {
            page = UsageUnavailable.unless(shards.ask(shard, ShardQuestion.USAGE, query), NO_LEADER);
            for (UsagePage.Row each : page.rows()) {
                UsageRow row = UsageRow.of(query.stored() ? UsageRow.SAMPLED : page.source(), each);
                // The temporary queues of a group share an id.
                rows.merge(row.id(), row, UsageRow::plus);
            }
            query = page.next();
        } while (page.more());
        return rows.values();
    }

    /**
     * Tells the shard to delete its counts of an hour, unless they have changed since they summed to
     * {@code eventCount}.
     */
    void forget(int shard, long hour, long eventCount) {
        UsageUnavailable.unless(shards.tell(shard, new ForgetUsageCommand(hour, eventCount).forShard()), NO_LEADER);
    }
}
