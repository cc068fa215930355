package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the acked messages that a shard evicts, so that their tenant stays below its storage quota (docs/adr/0310).
 * Admission does not count those messages, so no publish depends on how fast this works.
 *
 * <p>Each leader decides alone, from its own state and the usage reports of the others. It evicts its oldest messages
 * first, and leaves as much of the excess to other shards as those have clearly older messages.
 *
 * <p><em>Confined to:</em> the reader of the machine, except for {@link #isNeeded}.
 */
record AckedEvictions(ShardStats stats) {
    /** A tenth of the quota stays free, because evictable messages count again when a subscription seeks back. */
    private static final int FREE_PART = 10;

    /** Another shard's messages are clearly older if they lead by this part of the age, and by the age of a report. */
    private static final int LEAD_PART = 8;

    private static final long REPORT_AGE_MS = 2_000;

    /** The tenants of a round share {@link EvictAckedCommand#MAX_RUNS} steps, but each gets at least this many. */
    private static final int MIN_STEPS = 64;

    /** A run takes one step. The first run of a stream takes this many more, since it decodes a chunk. */
    private static final int STEPS_OF_A_STREAM = 16;

    /** @param unfinished whether a tenant has used up its steps, so that the next round should follow at once */
    record Round(List<ShardCommand> commands, boolean unfinished) {}

    /** Returns whether a round may evict something. Safe for any thread. */
    boolean isNeeded() {
        return stats.evictable().tenants().stream().anyMatch(id -> excessBytes(id, stats.storageElsewhere(id)) > 0);
    }

    private long excessBytes(long tenantId, List<ShardStorage> others) {
        long quotaBytes = stats.storageQuotaBytes(tenantId);
        long storedBytes = stats.evictable().storageOf(tenantId).storedBytes()
                + others.stream().mapToLong(ShardStorage::storedBytes).sum();
        return quotaBytes < 0 ? 0 : storedBytes - (quotaBytes - quotaBytes / FREE_PART);
    }

    /** Returns the evictions that are due, and reports them as events. The statistics must be up to date. */
    Round due(ShardMachine machine, long nowMs) {
        List<Long> full = stats.evictable().tenants().stream()
                .filter(id -> excessBytes(id, stats.storageElsewhere(id)) > 0)
                .toList();
        List<ShardCommand> commands = new ArrayList<>();
        boolean unfinished = false;
        for (long tenantId : full) {
            int steps = Math.max(MIN_STEPS, EvictAckedCommand.MAX_RUNS / full.size());
            unfinished |= addDue(machine, tenantId, steps, nowMs, commands);
        }
        return new Round(commands, unfinished && !commands.isEmpty());
    }

    /** Merges the runs of the tenant's streams by time. Returns whether the steps did not suffice. */
    private boolean addDue(ShardMachine machine, long tenantId, int steps, long nowMs, List<ShardCommand> commands) {
        List<ShardStorage> others = stats.storageElsewhere(tenantId);
        long excessBytes = excessBytes(tenantId, others);
        PriorityQueue<Candidate> oldestFirst = new PriorityQueue<>(Comparator.comparingLong(each -> each.timeMs));
        for (Map.Entry<QueueId, Long> stream : stats.evictable().of(tenantId).entrySet()) {
            if (machine.history().mayChange(stream.getKey())) {
                oldestFirst.add(new Candidate(stream.getKey(), stream.getValue()));
            }
        }
        List<Candidate> opened = new ArrayList<>();
        int left = steps;
        for (; left > 0 && !oldestFirst.isEmpty(); left--) {
            Candidate oldest = oldestFirst.remove();
            if (excessBytes <= clearlyOlderBytes(others, oldest.timeMs, nowMs)) {
                break;
            }
            if (oldest.next == null) {
                oldest.open(machine);
                opened.add(oldest);
                left -= STEPS_OF_A_STREAM;
            }
            excessBytes -= oldest.take();
            if (oldest.next != null) {
                oldestFirst.add(oldest);
            }
        }
        for (Candidate stream : opened) {
            if (stream.takenCount > 0) {
                QueueId id = stream.id;
                commands.add(new EvictAckedCommand(id.queueId(), stream.takenEnd).forGroup(tenantId, id.groupId()));
                stats.reportEvicted(tenantId, stream.takenCount);
            }
        }
        return left <= 0;
    }

    private static long clearlyOlderBytes(List<ShardStorage> others, long timeMs, long nowMs) {
        long beforeMs = timeMs - Math.max(REPORT_AGE_MS, (nowMs - timeMs) / LEAD_PART);
        return others.stream()
                .filter(other -> other.evictable().oldestMs() < beforeMs)
                .mapToLong(other -> other.evictable().bytes())
                .sum();
    }

    /** A stream whose evictable runs a round takes one by one. */
    private static final class Candidate {
        private final QueueId id;
        private Iterator<Run> runs = Collections.emptyIterator();

        /** Null before {@link #open}, and after the last run. */
        private @Nullable Run next;

        private long timeMs;
        private long takenEnd;
        private long takenCount;

        Candidate(QueueId id, long timeMs) {
            this.id = id;
            this.timeMs = timeMs;
        }

        void open(ShardMachine machine) {
            AckedRange range = machine.queues().ackedRange(id.groupId(), id.queueId());
            runs = range == null ? runs : range.runs().iterator();
            advance();
        }

        /** Takes the next run, if there is one, and returns its bytes. */
        long take() {
            Run run = next;
            if (run == null) {
                return 0;
            }
            takenEnd = run.endPosition();
            takenCount += run.count();
            advance();
            return run.bytes();
        }

        private void advance() {
            next = runs.hasNext() ? runs.next() : null;
            timeMs = next == null ? timeMs : MessageList.enteredMs(next);
        }
    }
}
