package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand.Kind;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.group.GroupEvictions;
import io.sluice.queuegroups.machine.store.IdleProducers;
import io.sluice.queuegroups.shard.stats.EvictableState;
import io.sluice.queuegroups.shard.stats.EvictableState.Summary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;

/**
 * Chooses the idle producers that one shard evicts while a node's heap account is crowded (docs/adr/0288). The machine
 * cannot do so, since the account differs between replicas.
 *
 * <p><em>Invariants:</em> each command evicts something from the state that it was chosen from, so nothing is logged
 * once nothing is left to evict. If a round evicts nothing all the same, a pause follows, which doubles with each such
 * round. Safe for any thread, provided that rounds do not overlap.
 */
final class ProducerEvictions {
    /** A client that has been away for less than this may be reconnecting. */
    static final long MIN_IDLE_MS = 60_000;

    /** One round takes the machine for about a millisecond. */
    private static final int MAX_ROUND_COUNT = 500;

    /** Idle producers below this part of the account stay, because evicting them would hardly raise any limit. */
    private static final int NEGLIGIBLE_PART = 256;

    /** The records of evicted producers may always take this part of the account. */
    private static final int RECORDS_PART = 16;

    /** A shard waits while another one has a producer that is idle for longer by this part of its idle time. */
    private static final int AGE_TOLERANCE_PART = 8;

    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long MAX_PAUSE_MS = 3_600_000;
    private static final long NO_ROUND = -1;

    private static final List<Kind> PRODUCERS =
            List.of(Kind.NAMED_PRODUCERS, Kind.BATCH_HISTORIES, Kind.TRANSACTIONAL_IDS);
    private static final List<Kind> RECORDS = List.of(Kind.PRODUCER_RECORDS, Kind.HISTORY_RECORDS);

    private final HeapAccount account;
    private final EvictableState node;
    private boolean closed;

    /** The machine's count of evictions when the last round was chosen, until that round's result is known. */
    private long countBeforeRound = NO_ROUND;

    private long pauseMs;
    private long pausedUntilMs = Long.MIN_VALUE;

    /** One kind of state of one group, and how much of it was chosen. */
    private static final class Candidate {
        final GroupEvictions group;
        final Kind kind;
        final IdleProducers idle;
        long nextUseMs;
        long chosenUntilMs = Long.MIN_VALUE;
        int chosenCount;

        Candidate(GroupEvictions group, Kind kind, IdleProducers idle) {
            this.group = group;
            this.kind = kind;
            this.idle = idle;
            this.nextUseMs = idle.oldestUseMs();
        }

        long bytes() {
            return (long) idle.idleCount() * idle.bytesEach();
        }

        void chooseNext() {
            chosenUntilMs = Math.max(chosenUntilMs, nextUseMs);
            chosenCount++;
        }

        ShardCommand command() {
            return new EvictProducersCommand(kind, chosenUntilMs, chosenCount)
                    .forGroup(group.tenantId(), group.groupId());
        }
    }

    /** A candidate with the uses that follow its next one, up to the latest that may be evicted. */
    private record Cursor(Candidate candidate, PrimitiveIterator.OfLong laterUsesMs) {}

    ProducerEvictions(HeapAccount account, EvictableState node) {
        this.account = account;
        this.node = node;
    }

    boolean isNeeded() {
        return account.excessBytes() > 0;
    }

    /** Stops other shards from waiting for this one, which does not lead here. */
    void withdraw() {
        node.remove(this);
    }

    /** Withdraws for good, also if a round is still running. */
    synchronized void close() {
        closed = true;
        withdraw();
    }

    private synchronized Summary report(Summary own) {
        return closed ? own : node.report(this, own);
    }

    /**
     * Returns the commands of one round.
     *
     * @param nowMs by the log's clock, since the machine's time stands still while nothing is logged
     * @param steadyMs by a clock that never jumps, for the pauses
     */
    List<ShardCommand> due(ShardMachine machine, long nowMs, long steadyMs) {
        if (!FormatFeature.EVICTED_PRODUCERS.isIn(machine.machineVersion())) {
            return List.of();
        }
        long evictedCount = machine.groups().evictedCount();
        if (pauses(evictedCount, steadyMs)) {
            withdraw();
            return List.of();
        }
        List<ShardCommand> round = choose(machine.groups().evictable(), nowMs);
        if (!round.isEmpty()) {
            beginRound(evictedCount);
        }
        return round;
    }

    private synchronized void beginRound(long evictedCount) {
        countBeforeRound = evictedCount;
    }

    /** Checks the result of the last round, and returns whether the next one must wait. */
    private synchronized boolean pauses(long evictedCount, long steadyMs) {
        if (countBeforeRound == evictedCount) {
            pauseMs = Math.min(MAX_PAUSE_MS, Math.max(FIRST_PAUSE_MS, 2 * pauseMs));
            pausedUntilMs = steadyMs + pauseMs;
        } else if (countBeforeRound != NO_ROUND) {
            pauseMs = 0;
        }
        countBeforeRound = NO_ROUND;
        return steadyMs < pausedUntilMs;
    }

    private List<ShardCommand> choose(List<GroupEvictions> groups, long nowMs) {
        List<Candidate> producers = candidates(groups, PRODUCERS);
        List<Candidate> records = candidates(groups, RECORDS);
        Summary all = report(summary(producers, records, nowMs));
        if (!isNeeded()) {
            return List.of();
        }
        chooseProducers(producers, all, nowMs);
        if (account.heldBytes(HeapAccount.EVICTED) > account.capacityBytes() / RECORDS_PART) {
            // The group with the most records loses first, so a neighbour's flood costs a small group nothing.
            records.stream()
                    .max(Comparator.comparingLong(Candidate::bytes))
                    .filter(largest -> largest.bytes() >= all.largestRecordBytes())
                    .ifPresent(Candidate::chooseNext);
        }
        producers.addAll(records);
        return producers.stream()
                .filter(each -> each.chosenCount > 0)
                .map(Candidate::command)
                .toList();
    }

    private static List<Candidate> candidates(List<GroupEvictions> groups, List<Kind> kinds) {
        List<Candidate> candidates = new ArrayList<>();
        for (GroupEvictions group : groups) {
            for (Kind kind : kinds) {
                IdleProducers idle = group.idle(kind);
                if (idle != null && idle.idleCount() > 0) {
                    candidates.add(new Candidate(group, kind, idle));
                }
            }
        }
        return candidates;
    }

    private static Summary summary(List<Candidate> producers, List<Candidate> records, long nowMs) {
        long oldestUseMs = producers.stream()
                .filter(each -> each.nextUseMs <= latestUseMs(each.kind, nowMs))
                .mapToLong(each -> each.nextUseMs)
                .min()
                .orElse(nowMs);
        return new Summary(
                oldestUseMs,
                producers.stream().mapToLong(Candidate::bytes).sum(),
                records.stream().mapToLong(Candidate::bytes).max().orElse(0));
    }

    /** Returns the latest use after which state of this kind may be evicted now. */
    private static long latestUseMs(Kind kind, long nowMs) {
        return nowMs - (kind == Kind.TRANSACTIONAL_IDS ? TransactionStep.MAX_TIMEOUT_MS : MIN_IDLE_MS);
    }

    /** Chooses the longest-idle producers of all groups. Those of a tenant over its share wait for no other shard. */
    private void chooseProducers(List<Candidate> candidates, Summary all, long nowMs) {
        long commonUntilMs = all.idleBytes() <= account.capacityBytes() / NEGLIGIBLE_PART
                ? Long.MIN_VALUE
                : all.oldestUseMs() + (nowMs - all.oldestUseMs()) / AGE_TOLERANCE_PART;
        PriorityQueue<Cursor> oldestFirst =
                new PriorityQueue<>(Comparator.comparingLong(cursor -> cursor.candidate.nextUseMs));
        for (Candidate each : candidates) {
            long untilMs = Math.min(
                    latestUseMs(each.kind, nowMs), account.isOverShare(each.group.tenantId()) ? nowMs : commonUntilMs);
            if (each.nextUseMs <= untilMs) {
                oldestFirst.add(new Cursor(
                        each,
                        each.idle
                                .useTimesMs()
                                .skip(1)
                                .takeWhile(usedMs -> usedMs <= untilMs)
                                .iterator()));
            }
        }
        long missingBytes = account.excessBytes();
        for (int count = 0; count < MAX_ROUND_COUNT && missingBytes > 0 && !oldestFirst.isEmpty(); count++) {
            Cursor oldest = oldestFirst.remove();
            oldest.candidate.chooseNext();
            missingBytes -= oldest.candidate.idle.bytesEach();
            if (oldest.laterUsesMs.hasNext()) {
                oldest.candidate.nextUseMs = oldest.laterUsesMs.nextLong();
                oldestFirst.add(oldest);
            }
        }
    }
}
