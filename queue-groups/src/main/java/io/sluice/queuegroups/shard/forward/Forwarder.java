package io.sluice.queuegroups.shard.forward;

import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Empties the outboxes of a shard while this replica leads it, using {@link ForwardRounds}.
 *
 * <p>It has no state that a new leader needs, since the logs of the source and the target record the progress of each
 * outbox.
 *
 * <p><em>Invariants:</em> an outbox has at most one running round, and a tenant has at most {@link #ROUNDS_PER_WAY} for
 * each target shard. So an unavailable shard delays no other shard. <em>Confined to:</em> the shard's context, except
 * where a method says otherwise.
 */
public final class Forwarder {

    /**
     * The maximum number of rounds of one tenant for one target shard. It limits the memory of the messages in flight.
     */
    private static final int ROUNDS_PER_WAY = 8;

    private static final int MAX_ROUND_COUNT = 1024;
    private static final int ROUNDS_AT_CEILING = 64;
    private static final long MIN_PAUSE_MS = 20;
    private static final long MAX_PAUSE_MS = 1_000;

    private final Context context;
    private final ShardLeader leader;
    private final ForwardRounds rounds;
    private final OutboxStats stats;
    private final Map<OutboxId, Task> tasks = new HashMap<>();
    private final Map<Way, Turns> ways = new HashMap<>();

    private record Way(long tenantId, int toShard) {}

    private static final class Task {
        private final OutboxId id;
        private final Refusals refusals = new Refusals();

        /** Shrinks while the target is full, since its log stores refused messages too. */
        private int maxCount = MAX_ROUND_COUNT;

        /** Over a quota only small batches of dead letters pass, so a refused size is not tried again at once. */
        private int ceilingCount;

        private int ceilingRoundsLeft;
        private long pauseMs;

        /** The outbox may have been opened again after the current round found it empty. */
        private boolean woken;

        Task(OutboxId id) {
            this.id = id;
        }
    }

    private static final class Turns {
        private final ArrayDeque<Task> waiting = new ArrayDeque<>();
        private final Way way;
        private int runningCount;

        Turns(Way way) {
            this.way = way;
        }
    }

    public Forwarder(Context context, ShardLeader leader, ForwardRounds rounds, OutboxStats stats) {
        this.context = context;
        this.leader = leader;
        this.rounds = rounds;
        this.stats = stats;
    }

    /** An outbox got its first messages. Any thread. */
    public void opened(OutboxId id) {
        context.runOnContext(now -> wake(id));
    }

    /** Finds the outboxes of an earlier leader, and of groups that moved here. Call it about once a second. */
    public void scan() {
        if (leader.leads()) {
            leader.ask(now -> List.of(now.outboxes().toForward(), now.outboxes().markerOutboxes()))
                    .onSuccess(kinds -> kinds.forEach(ids -> ids.forEach(this::wake)));
        }
    }

    private void wake(OutboxId id) {
        Task known = tasks.get(id);
        if (known != null) {
            known.woken = true;
        } else {
            Task task = new Task(id);
            tasks.put(id, task);
            enqueue(task);
        }
    }

    private void enqueue(Task task) {
        Turns turns = ways.computeIfAbsent(new Way(task.id.tenantId(), rounds.shardOf(task.id)), Turns::new);
        if (turns.runningCount < ROUNDS_PER_WAY) {
            turns.runningCount++;
            run(task, turns);
        } else {
            turns.waiting.add(task);
        }
    }

    private void run(Task task, Turns turns) {
        task.woken = false;
        rounds.run(task.id, task.maxCount, task.refusals).otherwise(0L).onSuccess(count -> {
            Task next = turns.waiting.poll();
            if (next != null) {
                run(next, turns);
            } else if (--turns.runningCount == 0) {
                ways.remove(turns.way);
            }
            finished(task, count);
        });
    }

    private void finished(Task task, long count) {
        if (!leader.leads() || count == ForwardRounds.EMPTY && !task.woken) {
            tasks.remove(task.id);
            stats.remove(task.id);
        } else if (count == 0) {
            if (task.maxCount > 1 && OutboxId.isForExchange(task.id.toQueueId())) {
                task.ceilingCount = task.maxCount / 2;
                task.ceilingRoundsLeft = ROUNDS_AT_CEILING;
            }
            task.maxCount = 1;
            task.pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, 2 * task.pauseMs));
            context.owner().setTimer(task.pauseMs, fired -> enqueue(task));
        } else {
            task.ceilingRoundsLeft = Math.max(0, task.ceilingRoundsLeft - 1);
            // A queue that is nearly full is sent little more than it has just taken.
            long lastCount = task.refusals.any() && count > 0 ? Math.min(count, task.maxCount) : task.maxCount;
            task.maxCount =
                    (int) Math.min(task.ceilingRoundsLeft > 0 ? task.ceilingCount : MAX_ROUND_COUNT, 2 * lastCount);
            task.pauseMs = 0;
            enqueue(task);
        }
    }
}
