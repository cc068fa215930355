package io.sluice.queuegroups.shard.stats;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.queuegroups.api.StuckQueues.Cause;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the stuck queues of one {@link BacklogWalk} for the operator's overview. It names the first of each tenant,
 * and counts the others. Not thread-safe.
 */
final class StuckQueueList {
    private static final int MAX_NAMED = 50;

    private final Shortlist named = new Shortlist(MAX_NAMED, Set.of(), new HashMap<>());
    /** The queues with partitions that were added, since each counts once. */
    private final Set<String> partitioned = new HashSet<>();

    private long count;

    /** Adds a queue or partition. Call it only for the first stuck item of each. */
    void add(StuckItem item) {
        if (!item.place().isPartition() || partitioned.add(item.tenantId() + "/" + address(item))) {
            named.add(item);
            count++;
        }
    }

    StuckQueues result() {
        List<StuckQueues.Item> items =
                named.best().stream().map(StuckQueueList::describe).toList();
        return new StuckQueues(items, count - items.size());
    }

    private static String address(StuckItem item) {
        return Partitions.plain(item.place().address());
    }

    private static StuckQueues.Item describe(StuckItem item) {
        long hungMs = item.signs().hungMs();
        Cause waiting = item.signs().unattended() ? Cause.UNATTENDED : Cause.OLD;
        return new StuckQueues.Item(
                item.place().tenant().get(),
                address(item),
                item.key().subscription(),
                hungMs > 0 ? Cause.HUNG : waiting,
                hungMs > 0 ? hungMs : item.oldestAgeMs());
    }
}
