package io.sluice.tenantmanager.usage;

import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.service.ControlService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes usage durable for billing. It copies the hourly counts of the data shards, and this node's in-memory
 * {@link UsageTally}, into the {@link UsageArchive} in the control shard's log. {@link UsageRecords} runs one on each
 * node. The one on the control shard's leader reads all shards in a <em>round</em> every five minutes. Every node
 * records its tally of <em>settled</em> hours: those that ended at least ten minutes ago.
 *
 * <p><i>Invariants:</i> only what the archive lacks is written, so any node may repeat a round. A shard deletes an
 * hour's counts only after an earlier round has recorded them. <i>Confined to:</i> one thread, which it blocks.
 */
final class UsageCollector {
    private static final Logger LOG = LoggerFactory.getLogger(UsageCollector.class);
    private static final long ROUND_MS = TimeUnit.MINUTES.toMillis(5);

    /** The delay before the first round, because a starting node has more urgent work. */
    private static final long WARM_UP_MS = TimeUnit.MINUTES.toMillis(2);

    /**
     * An hour is settled this long after its end. By then, every replica of the control shard should have its records.
     */
    private static final long SETTLED_MS = 2 * ROUND_MS;

    private final ControlService control;
    private final ShardCounts shards;
    private final UsageArchive archive;
    private final UsageTally tally;
    private final long startedMs;
    private long lastRound;

    UsageCollector(ControlService control, ShardCounts shards, UsageArchive archive, UsageTally tally) {
        this.control = control;
        this.shards = shards;
        this.archive = archive;
        this.tally = tally;
        this.startedMs = control.nowMs();
    }

    /**
     * Updates the tally from the in-memory shards, records the tally of settled hours, and runs a round if one is due.
     * It is called every ten seconds, so a failed round is retried at the next call.
     */
    void step() {
        copyFromMemory();
        long nowMs = control.nowMs();
        if (nowMs / ROUND_MS == lastRound || nowMs - startedMs < WARM_UP_MS) {
            return;
        }
        long settledHour = (nowMs - SETTLED_MS) / UsagePage.HOUR_MS;
        archive.write(tally.before(settledHour));
        tally.forgetBefore(settledHour);
        if (control.log().isLeader() && collect(nowMs, settledHour)) {
            lastRound = nowMs / ROUND_MS;
            archive.relocate();
        }
        archive.snapshotIfDue();
    }

    /** Records the tally, which would be lost when this node stops. */
    void save() {
        copyFromMemory();
        archive.write(tally.before(Long.MAX_VALUE));
    }

    private void copyFromMemory() {
        askEach(
                shards.inMemory(),
                memoryShard -> tally.merge(shards.read(memoryShard, UsagePage.Query.counts(0, 0, Long.MAX_VALUE))));
    }

    /**
     * Records the usage of all shards, and tells them to delete the counts of settled hours that were already recorded.
     * Returns whether all shards responded.
     */
    private boolean collect(long nowMs, long settledHour) {
        long hour = nowMs / UsagePage.HOUR_MS;
        boolean existed =
                Math.min(startedMs / UsagePage.HOUR_MS, control.state().usage().firstHour()) < hour;
        boolean samplesStorage = existed && nowMs % UsagePage.HOUR_MS < ROUND_MS;
        List<UsageRow> rows = new ArrayList<>(tally.before(Long.MAX_VALUE));
        Map<Integer, Collection<UsageRow>> counted = new TreeMap<>();
        boolean complete = askEach(shards.all(), shard -> {
            counted.put(shard, shards.read(shard, UsagePage.Query.counts(0, 0, hour)));
            if (samplesStorage) {
                rows.addAll(shards.read(shard, UsagePage.Query.storedBytes(0, hour - 1)));
            }
        });
        counted.values().forEach(rows::addAll);
        Set<Long> changed = archive.write(rows);
        counted.forEach((shard, ofShard) -> ofShard.stream()
                .filter(row -> row.hour() < settledHour && !changed.contains(row.hour()))
                .collect(Collectors.groupingBy(UsageRow::hour, Collectors.summingLong(UsageRow::eventCount)))
                .forEach((past, eventCount) -> shards.forget(shard, past, eventCount)));
        return complete;
    }

    /**
     * Queries each shard, and returns whether all responded. A shard without a leader does not stop the others from
     * being recorded.
     */
    private static boolean askEach(List<Integer> numbers, Consumer<Integer> question) {
        boolean complete = true;
        for (int shard : numbers) {
            try {
                question.accept(shard);
            } catch (UsageUnavailable e) {
                LOG.debug("shard {} did not report its usage", shard, e);
                complete = false;
            }
        }
        return complete;
    }
}
