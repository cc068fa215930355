package io.sluice.queuegroups.shard.relocation;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.config.LogSettings;
import io.sluice.log.api.DamagedLogException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.history.ConsolidationCandidate;
import io.sluice.queuegroups.machine.history.ConsolidationRange;
import io.sluice.queuegroups.machine.history.ConsolidationRule;
import io.sluice.queuegroups.machine.history.MessageListId;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.append.CopyPace;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.relocation.ConsolidationPlan.Turn;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the runs of old messages out of the heap (docs/adr/0237). It appends messages that were published one by one to
 * the log again, next to each other, and then logs their runs as an index page. Each step is safe on its own, so a new
 * leader simply starts again.
 *
 * <p><em>Invariants:</em> it handles one batch at a time, of about {@link #BATCH_BYTES}.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class Consolidator {
    private static final Logger LOG = LoggerFactory.getLogger(Consolidator.class);
    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_LISTS = 16;

    private static final int MAX_STEPS_BETWEEN_SURVEYS = 5;
    private static final int IDLE_ENTRIES_PER_STEP = 2;
    private static final int SURVEYS_UNTIL_RETRY = 120;

    private final Context context;
    private final ReplicatedLog log;
    private final ShardStateMachine machine;
    private final ShardLeader leader;
    private final Relocator.Reads reads;
    private final Environment env;
    private final ConsolidationPlan plan;
    private final CopyAppender appender;
    private final Meters.Counter messageCount;
    private final Meters.Counter writtenBytes;

    /**
     * For each message list, the position after the last range that must keep its runs in the heap. Worker threads read
     * it.
     */
    private final Map<MessageListId, Long> passed = new ConcurrentHashMap<>();

    private volatile long dueBytes;
    private boolean surveying;
    private boolean working;
    private int stepsSinceSurvey;
    private int surveyCount;
    private long surveyedIndex;
    /**
     * After a failure, this many message lists are served one at a time, so that a failing list cannot block the
     * others.
     */
    private int aloneCount;

    /** @param nowMs the shard's clock @param shard its number, for metrics */
    public record Environment(
            LogSettings settings,
            HeapAccount heap,
            Meters meters,
            int shard,
            LongSupplier nowMs,
            LongSupplier steadyMs) {}

    public Consolidator(
            Context context,
            ReplicatedLog log,
            ShardStateMachine machine,
            ShardLeader leader,
            Relocator.Reads reads,
            Environment env) {
        this.context = context;
        this.log = log;
        this.machine = machine;
        this.leader = leader;
        this.reads = reads;
        this.env = env;
        this.plan = new ConsolidationPlan(env.settings);
        CopyPace pace = new CopyPace(env.settings.consolidateBytesPerSecond(), env.steadyMs);
        this.appender = new CopyAppender(context, leader::propose, pace::count);
        String shard = Integer.toString(env.shard);
        this.messageCount = env.meters.counter(
                "sluice_shard_consolidated_messages_total", "Messages that consolidation copied", "shard", shard);
        this.writtenBytes = env.meters.counter(
                "sluice_shard_consolidated_bytes_total", "Bytes of copies and index pages", "shard", shard);
        env.meters.gauge(
                "sluice_shard_consolidation_due_bytes",
                "Bytes of messages that wait to be consolidated",
                () -> machine.term() == 0 ? 0 : dueBytes,
                "shard",
                shard);
    }

    /** Called about once a second while the shard leads here. */
    public void step() {
        long steps = Math.min(MAX_STEPS_BETWEEN_SURVEYS, env.settings.consolidateAfterMs() / 1_000);
        if (env.settings.consolidateBytesPerSecond() == 0 || surveying || ++stepsSinceSurvey < steps) {
            return;
        }
        if (++surveyCount % SURVEYS_UNTIL_RETRY == 0) {
            passed.clear();
        }
        long lastIndex = log.status().lastIndex();
        boolean idle = lastIndex - surveyedIndex <= (long) IDLE_ENTRIES_PER_STEP * stepsSinceSurvey;
        surveyedIndex = lastIndex;
        stepsSinceSurvey = 0;
        surveying = true;
        context.executeBlocking(
                        () -> machine.search(now -> now.history().findCandidates(this::rule, this::passed)), false)
                .onSuccess(due -> surveyed(due, idle))
                .onFailure(this::failed)
                .onComplete(outcome -> surveying = false);
    }

    private void surveyed(List<ConsolidationCandidate> due, boolean idle) {
        dueBytes = due.stream().mapToLong(ConsolidationCandidate::bytes).sum();
        plan.offer(due, idle, this::isShortOfHeap);
        work();
    }

    private long passed(MessageListId list) {
        return passed.getOrDefault(list, 0L);
    }

    private ConsolidationRule rule(long tenantId) {
        return new ConsolidationRule(
                env.settings.consolidateRuns(),
                env.settings.consolidateAfterMs(),
                env.nowMs.getAsLong(),
                isShortOfHeap(tenantId));
    }

    /** Whether the tenant's backlog could not double. */
    private boolean isShortOfHeap(long tenantId) {
        return !env.heap.allows(tenantId, HeapUse.BACKLOG, env.heap.heldBytes(tenantId, HeapUse.BACKLOG));
    }

    /** The originals stay on disk until the next snapshot. */
    private boolean hasDisk() {
        return !leader.isShortOfDisk() && log.status().freeDiskBytes() > 2 * env.settings.reserveBytes() + BATCH_BYTES;
    }

    private void work() {
        if (!leader.leads() || !hasDisk()) {
            plan.clear();
        } else if (log.hasReplicaCatchingUp()) {
            // That replica would have to fetch both the originals and the copies.
            plan.retain(this::isShortOfHeap);
        }
        if (working || plan.isEmpty()) {
            return;
        }
        working = true;
        List<Turn> turns = plan.next(aloneCount > 0 ? 1 : BATCH_LISTS);
        aloneCount = Math.max(0, aloneCount - 1);
        context.executeBlocking(() -> stretches(turns), false)
                .compose(this::consolidate)
                .onFailure(failure -> {
                    failed(failure);
                    if (turns.size() > 1) {
                        turns.forEach(turn -> plan.resume(turn.list(), turn.from()));
                        aloneCount = plan.size();
                    }
                })
                .onComplete(outcome -> {
                    working = false;
                    work();
                });
    }

    /** Returns the ranges to consolidate. It locks the machine once for each message list. */
    private List<ConsolidationRange> stretches(List<Turn> turns) {
        List<ConsolidationRange> found = new ArrayList<>();
        for (Turn turn : turns) {
            MessageListId list = turn.list();
            long from = Math.max(turn.from(), passed(list));
            ConsolidationRange stretch = machine.read(
                    now -> now.history().nextRange(list, rule(list.tenantId()), from, BATCH_BYTES / turns.size()));
            if (stretch != null) {
                found.add(stretch);
            }
        }
        return found;
    }

    private Future<Void> consolidate(List<ConsolidationRange> stretches) {
        List<LiveRun> scattered =
                stretches.stream().flatMap(each -> each.scattered().stream()).toList();
        int commandBytes = Math.min(env.settings.batchBytes(), env.settings.maxEntryBytes() / 2);
        RelocationReader reader = RelocationReader.inOrder(scattered, commandBytes);
        stretches.stream()
                .filter(each -> each.list().isLane())
                .forEach(
                        each -> reader.limitToLane(each.scattered(), each.list().laneId()));
        // The read begins by sorting thousands of runs, which would stall the event loop.
        return context.executeBlocking(() -> reader.read(reads.messages()).toCompletionStage(), false)
                .compose(read -> Future.fromCompletionStage(read, context))
                .compose(this::append)
                .onSuccess(copied -> messageCount.add(
                        scattered.stream().mapToLong(LiveRun::count).sum()))
                .compose(copied -> context.executeBlocking(() -> pages(stretches), false))
                .compose(this::append)
                .onSuccess(paged -> stretches.forEach(each -> plan.resume(each.list(), each.end())));
    }

    private Future<Void> append(List<ShardCommand> commands) {
        return appender.append(commands)
                .onSuccess(done -> writtenBytes.add(
                        commands.stream().mapToLong(ShardCommand::sizeBytes).sum()));
    }

    private List<ShardCommand> pages(List<ConsolidationRange> stretches) {
        List<ShardCommand> commands = new ArrayList<>();
        for (ConsolidationRange stretch : stretches) {
            MessageListId list = stretch.list();
            IndexPageCommand page = stretch.pageable()
                    ? machine.read(now -> now.history().pageCommand(stretch, rule(list.tenantId())))
                    : null;
            if (page == null) {
                passed.put(list, stretch.end());
            } else {
                commands.add(page.forGroup(list.tenantId(), list.groupId()));
            }
        }
        return commands;
    }

    private void failed(Throwable failure) {
        if (failure instanceof DamagedLogException) {
            reads.fatal().onFatal(log.name(), failure);
        }
        if (leader.leads()) {
            LOG.warn(
                    "{}: messages could not be consolidated now, will try again: {}. If this continues,"
                            + " check the disk",
                    log.name(),
                    failure.toString());
        }
    }
}
