package io.sluice.queuegroups.shard.leader;

import io.sluice.log.api.LogClock;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.shard.append.DiskThrottle;
import io.sluice.queuegroups.shard.append.FairQueue;
import io.sluice.queuegroups.shard.append.Outages;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.append.Proposer;
import io.sluice.queuegroups.shard.compress.EntryCompressor;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.seal.EntrySealer;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of one shard. It admits commands, logs them by fair queuing, and reports a failure for those that
 * do not reach the log.
 *
 * <p><em>Invariants:</em> every admitted command gets an outcome: from the machine once it is applied, or
 * {@code Failed} from this class.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class ShardLeader implements Proposer.Listener, Reconciliation.Leader {
    private static final int COUNT_PAUSE_MS = 20;

    /** While ticks follow each other without a pause, the heap is checked after this many steps of their work. */
    private static final int STEPS_BETWEEN_CHECKS = 16;

    private final Context context;
    private final ReplicatedLog log;
    private final ShardStateMachine machine;
    private final Recovery recovery;
    private final FairQueue queue;
    private final Intake intake;
    private final Proposer proposer;
    private final Ticker ticker;
    private final StateHashes hashes;
    private final FanOuts fanOuts;
    private final BacklogWalks walks;
    private final Reconciliation<List<GrantUnackedCommand>> grants;
    private final Reconciliation<List<ShardCommand>> pauses;
    private final ShardStats stats;
    private final LongSupplier clockMs;
    private final ProducerEvictions evictable;
    private final Reconciliation<List<ShardCommand>> evictions;
    private final Reconciliation<List<ShardCommand>> absentSessions;
    private final AckedEvictions acked;
    private final Reconciliation<AckedEvictions.Round> ackedEvictions;
    private final EventOutbox outbox;
    private final ShardMeters meters;
    private final WorkerExecutor worker;
    private Runnable afterEntry = () -> {};
    private LongPredicate deletedTenants = tenantId -> false;
    private boolean closing;
    private boolean counting;
    private long grantedAtCount = -1;
    private int uncheckedSteps;
    private boolean limitsProposed;
    private long leadingSinceNs = System.nanoTime();

    /**
     * What a leader works with.
     *
     * @param steadyMs a clock that never jumps
     * @param worker looks at the machine for it
     */
    public record Parts(
            FairQueue queue,
            Intake intake,
            EventOutbox outbox,
            ShardMeters meters,
            Proposer.Limits limits,
            Recovery.Patience patience,
            LongSupplier steadyMs,
            ShardStats stats,
            WorkerExecutor worker) {}

    public ShardLeader(
            Context context,
            ReplicatedLog log,
            ShardStateMachine machine,
            NodeIdentity node,
            Parts parts,
            LogClock clock) {
        this.context = context;
        this.log = log;
        this.machine = machine;
        this.queue = parts.queue();
        this.intake = parts.intake();
        this.outbox = parts.outbox();
        this.meters = parts.meters();
        this.worker = parts.worker();
        this.proposer = new Proposer(context, log, queue, parts.limits(), clock, this);
        this.ticker = new Ticker(context.owner(), clock, this::propose);
        Recovery.Reads reads = new Recovery.Reads(worker, machine, parts.stats());
        this.recovery = new Recovery(reads, outbox, this, parts.steadyMs(), node, parts.patience());
        this.walks = new BacklogWalks(reads, clock);
        this.hashes = new StateHashes(machine, parts.steadyMs(), this::propose);
        this.grants = new Reconciliation<>(
                "unacked grants",
                this,
                parts.steadyMs(),
                this::dueGrants,
                due -> due.stream().map(GrantUnackedCommand::forShard).toList());
        this.stats = parts.stats();
        this.clockMs = clock;
        this.pauses = new Reconciliation<>("paused work", this, parts.steadyMs(), this::duePauses, due -> due);
        this.evictable = intake.newEvictions();
        this.evictions = new Reconciliation<>(
                "evictions of producers",
                this,
                parts.steadyMs(),
                () -> dueEvictions(parts.steadyMs().getAsLong()),
                this::continueEvicting);
        this.absentSessions = new Reconciliation<>(
                "limits of absent sessions", this, parts.steadyMs(), this::dueSessionLimits, this::repeatIfAny);
        this.acked = new AckedEvictions(stats);
        this.ackedEvictions = new Reconciliation<>(
                "evictions of acked messages", this, parts.steadyMs(), this::dueAcked, this::continueIfUnfinished);
        this.fanOuts = new FanOuts(machine, this::propose);
    }

    /** Refuses publishes from now on for which a memory shard has no memory. */
    public void limitPublishes(Intake.Room room) {
        intake.limit(room);
    }

    /** Has bodies encrypted before they are logged. */
    public void sealWith(EntrySealer sealer) {
        proposer.sealWith(sealer);
    }

    /** Call it before the first command. */
    public void compressWith(EntryCompressor compressor) {
        proposer.compressWith(compressor);
    }

    /** Throttles heavy tenants for the disks of the other replicas too. */
    public void throttleFor(DiskThrottle.Replicas replicas) {
        proposer.throttleFor(replicas);
    }

    /** Appends no entry while the condition holds. */
    public void suspendEntriesWhile(BooleanSupplier condition) {
        proposer.suspendWhile(condition);
    }

    /** Has entries begin with the outage that went before them. */
    void logOutages(Outages outages) {
        proposer.logOutages(outages);
    }

    /** Runs the task whenever an entry of this leader was applied. */
    public void afterEachEntry(Runnable task) {
        afterEntry = task;
    }

    /** After each deletion of a group, the estimates for the tenants with these ids are dropped. */
    public void forgetTenants(LongPredicate deleted) {
        deletedTenants = deleted;
    }

    /** Commands of a gateway loop. */
    public void accept(CommandBatch batch) {
        boolean leads = leads();
        if (!recovery.heard(Origin.unpack(batch.origin()))) {
            return;
        }
        for (ShardCommand command : batch.commands()) {
            if (leads) {
                take(command);
            } else {
                fail(command, ErrorCode.UNAVAILABLE, "this node is not the leader of the queue group's shard; retry");
            }
        }
        proposer.pump();
        outbox.flush();
    }

    private void take(ShardCommand command) {
        int version = machine.machineVersion();
        boolean known = command.isSupportedIn(version);
        String problem = known ? ShardRefusals.malformed(command) : null;
        if (problem != null) {
            fail(command, ErrorCode.INTERNAL, problem);
        } else if (known && recovery.meetsDoubtfulLock(command)) {
            fail(
                    command,
                    ErrorCode.UNAVAILABLE,
                    "the queue is exclusive to a connection on a node that does not respond; retry");
        } else if (known && TransactCommand.commits(command) && pausesOutboxes(command.tenantId())) {
            // Another shard may have been captured before it had all records of the transaction.
            fail(command, ErrorCode.UNAVAILABLE, "the tenant is being exported; retry");
        } else {
            intake.take(command, version, this::fail);
        }
    }

    /** Handles a gateway loop's heartbeat, and any queries in it. */
    public void accept(LoopReport report) {
        recovery.report(report);
    }

    /** Updates the statistics, and detects lost bus messages. It is called about twice a second on every replica. */
    public void lookAfterGateways() {
        recovery.tick();
        grantUnacked();
        if (!stats.growing().isEmpty()) {
            pauses.request();
        }
        evictIfCrowded();
        if (!stats.withAbsentBacklog().isEmpty()) {
            absentSessions.markDue();
            absentSessions.poll();
        }
        if (leads() && acked.isNeeded()) {
            ackedEvictions.request();
        }
        if (leads()) {
            walks.walkIfDue();
        }
        if (intake.heap().hasUncounted()) {
            countHeap();
        }
    }

    private void grantUnacked() {
        long changeCount = machine.changeCount();
        if (changeCount != grantedAtCount) {
            grantedAtCount = changeCount;
            grants.markDue();
        }
        grants.poll();
    }

    /** Counts the state first, so that the account knows what earlier grants have cost. */
    private Future<List<GrantUnackedCommand>> dueGrants() {
        return recovery.look().compose(counted -> ask(intake.heap().grants()::due));
    }

    private Future<List<ShardCommand>> duePauses() {
        return recovery.look().compose(counted -> ask(intake.heap().growthGuard(stats)::due));
    }

    /** Work that fills its ticks can take megabytes between two periodic checks, so it is checked sooner. */
    private void checkBusyWork(List<Pending> applied) {
        boolean isStep = machine.nextDueMs() <= clockMs.getAsLong()
                && applied.stream()
                        .map(pending -> pending.command().type())
                        .anyMatch(type -> type == CommandType.TICK || type == CommandType.SORT_LANES);
        if (isStep && ++uncheckedSteps >= STEPS_BETWEEN_CHECKS) {
            uncheckedSteps = 0;
            pauses.request();
        }
    }

    private void evictIfCrowded() {
        if (!leads()) {
            evictable.withdraw();
        } else if (evictable.isNeeded()) {
            evictions.markDue();
        }
        evictions.poll();
    }

    private Future<List<ShardCommand>> dueEvictions(long steadyMs) {
        return recovery.look().compose(counted -> ask(state -> evictable.due(state, clockMs.getAsLong(), steadyMs)));
    }

    /** Lets the next round follow at once. {@link ProducerEvictions} pauses if this one evicts nothing. */
    private List<ShardCommand> continueEvicting(List<ShardCommand> due) {
        if (!due.isEmpty()) {
            evictions.request();
        }
        return due;
    }

    /** Counts the state first, or the heap that the last round has freed would count as the tenant's other state. */
    private Future<List<ShardCommand>> dueSessionLimits() {
        AbsentSessionLimits limits = intake.heap().absentSessionLimits();
        return recovery.look().compose(counted -> ask(state -> limits.due(state, stats.withAbsentBacklog())));
    }

    /** One command drops only some messages, so the next round follows at once. */
    private List<ShardCommand> repeatIfAny(List<ShardCommand> due) {
        if (!due.isEmpty()) {
            absentSessions.request();
        }
        return due;
    }

    /** Counts the state first, or the bytes that the last round has freed would still count as excess. */
    private Future<AckedEvictions.Round> dueAcked() {
        return recovery.look().compose(counted -> ask(state -> acked.due(state, clockMs.getAsLong())));
    }

    private List<ShardCommand> continueIfUnfinished(AckedEvictions.Round round) {
        if (round.unfinished()) {
            ackedEvictions.request();
        }
        return round.commands();
    }

    /** One count at a time, and a pause after it: it holds the machine. */
    private void countHeap() {
        if (counting) {
            return;
        }
        counting = true;
        Runnable counted = intake.heap().beginCount();
        recovery.look().onComplete(looked -> {
            counted.run();
            context.owner().setTimer(COUNT_PAUSE_MS, fired -> {
                counting = false;
                countHeapIfDue();
            });
        });
    }

    private void countHeapIfDue() {
        if (intake.heap().isCountDue()) {
            countHeap();
        }
    }

    /** As {@link ShardStateMachine#read}, on another thread. */
    public <T> Future<T> ask(Function<ShardMachine, T> question) {
        return worker.executeBlocking(() -> machine.read(question), false);
    }

    /** A group came to this shard, or goes on in it. */
    public void groupsCame() {
        recovery.groupsCame();
    }

    /** Returns whether publishes, and groups that move in from other shards, must wait for disk space. */
    public boolean isShortOfDisk() {
        return intake.isShortOfDisk();
    }

    /** As {@link Intake#lackOfRoom}. */
    public @Nullable String lackOfRoom(long tenantId, long bytes) {
        return intake.lackOfRoom(tenantId, bytes);
    }

    /** A command of the node's own; {@code done} reports its outcome. */
    @Override
    public void propose(Pending pending) {
        String problem = ShardRefusals.malformed(pending.command());
        if (problem != null) {
            tell(pending, new IllegalArgumentException(problem));
        } else if (leads()) {
            queue.add(pending);
            proposer.pump();
        } else {
            tell(pending, new IllegalStateException("the shard does not lead here"));
        }
    }

    @Override
    public boolean leads() {
        // The log leads a moment before the machine knows the term, which the first entry needs for its OUTAGE.
        return !closing && log.isLeader() && term() != 0;
    }

    @Override
    public long term() {
        return machine.term();
    }

    /** This replica leads from now on. */
    public void leading() {
        leadingSinceNs = System.nanoTime();
        recovery.leading();
        ticker.due(machine.nextDueMs());
        proposeLimits();
    }

    /** How long this replica has led. */
    public long ledMs() {
        return (System.nanoTime() - leadingSinceNs) / 1_000_000;
    }

    /** The limits of the node that leads hold on every replica, once they are applied. */
    public void proposeLimits() {
        ShardCommand command = machine.limitsToSet();
        if (command != null && !limitsProposed && leads()) {
            limitsProposed = true;
            propose(new Pending(command, failure -> limitsProposed = false));
        }
    }

    /** About once a second: what events alone would miss. */
    public void lookAround(long freeDiskBytes, boolean tooFewHaveRoom) {
        intake.disks(freeDiskBytes, tooFewHaveRoom);
        if (leads()) {
            ticker.due(machine.nextDueMs());
            fanOuts.proposeIfDue();
            hashes.proposeIfDue();
            proposeLimits();
        }
    }

    /** Takes nothing more; what waits still goes into the log. */
    public void close() {
        closing = true;
        ticker.stop();
        intake.heap().close();
        evictable.close();
    }

    public boolean isIdle() {
        return proposer.isIdle();
    }

    @Override
    public long lastApplyNs() {
        return machine.lastApplyNs();
    }

    @Override
    public void completed(List<Pending> commands, Proposer.Entry entry, @Nullable Throwable failure) {
        if (failure == null) {
            meters.applied(entry, commands);
            hashes.applied(entry.plainBytes());
            machine.takeApplyTimes(sample -> {
                queue.charge(sample);
                meters.timed(sample.tenantId(), sample.totalNs());
            });
            machine.takeConsumerWork(queue::applied);
            queue.fadeRouting();
            machine.takeSelectorWork((tenantId, use) -> {
                queue.routed(tenantId, use.maxSteps());
                meters.routed(tenantId, use);
            });
            if (commands.stream().anyMatch(each -> each.command().type() == CommandType.DELETE_GROUP)) {
                queue.forgetTenants(deletedTenants);
            }
            afterEntry.run();
        } else {
            meters.failed(commands.size());
        }
        for (Pending pending : commands) {
            intake.heap().completed(pending);
            tell(pending, failure);
        }
        countHeapIfDue();
        outbox.flush();
        if (leads()) {
            checkBusyWork(commands);
            ticker.due(machine.nextDueMs());
            fanOuts.proposeIfDue();
        }
    }

    private void tell(Pending pending, @Nullable Throwable failure) {
        Pending.Done done = pending.done();
        if (done != null) {
            done.done(failure);
        } else if (failure != null) {
            fail(
                    pending.command(),
                    ErrorCode.UNAVAILABLE,
                    "the command could not be written to the shard's log now; retry");
        }
    }

    private void fail(ShardCommand command, ErrorCode code, String message) {
        outbox.add(command.origin(), ShardRefusals.failed(command, code, message));
    }

    /** Whether an export has stopped the outboxes of the tenant. */
    public boolean pausesOutboxes(long tenantId) {
        return machine.exportPins().pauses(tenantId);
    }
}
