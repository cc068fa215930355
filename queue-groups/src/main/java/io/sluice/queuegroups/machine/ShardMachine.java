package io.sluice.queuegroups.machine;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.OutageCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.SelectorWork;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.group.GroupQueries;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.SelectorScanQueries;
import io.sluice.queuegroups.machine.group.TenantLedgers;
import io.sluice.queuegroups.machine.history.HistoryQueries;
import io.sluice.queuegroups.machine.move.MoveQueries;
import io.sluice.queuegroups.machine.move.Moves;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.state.StateCapture;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.IndexPages;
import it.unimi.dsi.fastutil.longs.Long2IntLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2IntMap;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The deterministic state machine of one shard. It contains all queue groups of the shard, and its state is a pure
 * function of the log. Every replica has one, which its {@code ShardStateMachine} gives the committed entries.
 *
 * <p><em>Invariants:</em> the same entries give the same state and effects on every replica. Machine time never
 * decreases. {@link #apply} does not throw for a malformed command, but refuses and {@linkplain #malformedCount counts}
 * it. An exception while a group is being changed quarantines that group. Other exceptions reach the caller, and so
 * does the failure to read an index page.
 *
 * <p><em>Confined to:</em> the shard's apply thread. That includes the query objects, such as {@link #queues()}. A
 * complete {@link Snapshot} may be passed to other threads.
 */
public final class ShardMachine {
    private final ShardContext shardContext;
    private final Groups groups;
    private final Moves moves;
    private final GroupCommands commands;
    private final ShardSweeps sweeps;
    private final StateHashCheck hashes = new StateHashCheck();
    private final Long2IntLinkedOpenHashMap consumerWork = new Long2IntLinkedOpenHashMap();
    private long malformedCount;

    /** Creates an empty machine that cannot read index pages. */
    public ShardMachine(MachineLimits limits) {
        this(limits, IndexPages.Source.NONE);
    }

    /**
     * Creates an empty machine.
     *
     * @param limits the limits that apply until a SET_LIMITS command replaces them
     * @param log provides the applied entries, for as long as the machine pins them
     */
    public ShardMachine(MachineLimits limits, IndexPages.Source log) {
        this.shardContext = new ShardContext(limits);
        this.groups = new Groups(shardContext, log);
        this.moves = new Moves(shardContext, groups);
        this.commands = new GroupCommands(shardContext, groups, moves);
        this.sweeps = new ShardSweeps(shardContext, groups, commands);
        shardContext.usage().nameGroupsBy(groupId -> queues().queueAddress(groupId, 0));
    }

    /**
     * Restores a machine from a snapshot.
     *
     * @param snapshot the concatenated {@link Snapshot#parts()}
     * @throws IllegalArgumentException if the snapshot is damaged or has an unknown format
     */
    public static ShardMachine restore(ByteBuffer snapshot, IndexPages.Source log) {
        ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT, log);
        machine.read(Snapshot.open(snapshot));
        return machine;
    }

    /** Restores a machine from a snapshot that refers to no index pages. */
    public static ShardMachine restore(ByteBuffer snapshot) {
        return restore(snapshot, IndexPages.Source.NONE);
    }

    ShardContext shardContext() {
        return shardContext;
    }

    /** Returns the same object as {@link #moves()}, with the methods that change it, for repairs while no node runs. */
    Moves mutableMoves() {
        return moves;
    }

    /** Returns the groups themselves, for this package. Others use the read-only {@link #groups()}. */
    Groups mutableGroups() {
        return groups;
    }

    /** Applies one log entry, and emits its effects in order. The machine retains no reference to the buffer. */
    public void apply(long index, ByteBuffer entry, Effects effects) {
        apply(index, entry, effects, ApplyListener.NONE);
    }

    /** Applies one log entry, and calls the listener after each command. */
    public void apply(long index, ByteBuffer entry, Effects effects, ApplyListener listener) {
        CommandReader command = new CommandReader(entry);
        shardContext.beginEntry(index, command.timeMs());
        shardContext.setReportsDepartures(effects.wantsDepartures());
        consumerWork.clear();
        int ordinal = 0;
        while (command.next()) {
            MessageArea area = MessageArea.of(command);
            shardContext.beginCommand(command.type().changesDeliveries());
            shardContext.setOverLimit((command.flags() & ShardCommand.OVER_LIMIT) != 0);
            shardContext.setOverdraft((command.flags() & ShardCommand.NO_OVERDRAFT) == 0);
            shardContext.setCountsElsewhere(command.countsInOtherShards());
            long storedBytes = groups.storedBytesIfUnthrottled(command);
            try {
                apply(command, area, ordinal, listener);
            } catch (MalformedCommandException e) {
                malformedCount++;
                shardContext.discardEffects();
                commands.refuse(command, ErrorCode.INTERNAL, "malformed command: " + e.getMessage());
            }
            ordinal += area.count();
            countWork(command);
            groups.countUnthrottled(command, storedBytes);
            shardContext.flush(effects);
            listener.applied(command.tenantId(), command.type());
        }
        malformedCount += command.damaged() ? 1 : 0;
    }

    private void countWork(CommandReader command) {
        int runs = shardContext.takeTouchedRuns();
        if (command.type().changesDeliveries()) {
            consumerWork.merge(command.tenantId(), runs, Math::max);
        }
    }

    /**
     * Returns how much work each tenant's consumers caused in the last entry, by tenant id. That is the number of runs
     * that the tenant's most expensive {@link CommandType#changesDeliveries} command visited or changed. The next entry
     * reuses the map. This is not replicated state.
     */
    public Long2IntMap consumerWork() {
        return consumerWork;
    }

    private void apply(CommandReader command, MessageArea area, int firstOrdinal, ApplyListener listener) {
        switch (command.type()) {
            case TICK -> {
                sweeps.tick();
                commands.tick(listener);
            }
            case OUTAGE ->
                shardContext.endOutage(OutageCommand.read(command.payload()).sinceMs());
            case RAISE_VERSION -> raiseVersion(command);
            case STATE_HASH -> hashes.apply(command, shardContext.index(), this::beginHash);
            case FORGET_USAGE ->
                shardContext
                        .usage()
                        .removeRecordedHour(ForgetUsageCommand.read(command.payload()), shardContext.nowMs());
            case SET_LIMITS -> setLimits(MachineLimits.read(command.payload()));
            case GRANT_UNACKED -> ledgers().grant(GrantUnackedCommand.read(command.payload()));
            case GATEWAY_LOST -> sweeps.loseGateway(GatewayLostCommand.read(command.payload()));
            case GATEWAY_SILENT -> sweeps.pauseOrResume(GatewaySilentCommand.read(command.payload()));
            case DEFINE_GROUP -> commands.defineGroup(command);
            case HOLD_GROUP, LEAVE_GROUP, IMPORT_STATE, IMPORT_MESSAGES, ADOPT_GROUP, FORGET_IMPORT ->
                commands.move(command, area, firstOrdinal);
            default -> commands.applyToGroup(command, area, firstOrdinal);
        }
    }

    private void raiseVersion(CommandReader command) {
        int version = RaiseVersionCommand.read(command.payload()).version();
        if (version > FormatVersion.NEWEST) {
            commands.refuse(command, ErrorCode.FORBIDDEN, "the newest format version here is " + FormatVersion.NEWEST);
        } else {
            shardContext.raiseVersion(version);
        }
    }

    private void setLimits(MachineLimits changed) {
        shardContext.setLimits(changed);
        sweeps.limitsChanged();
    }

    /** Returns the index of the last applied entry. */
    public long appliedIndex() {
        return shardContext.index();
    }

    /** Returns the machine time. */
    public long timeMs() {
        return shardContext.nowMs();
    }

    /**
     * Returns the machine time at which a TICK next has work to do, or {@link Long#MAX_VALUE} for never. A value up to
     * {@link #timeMs()} means that work is waiting now. The value may be too early, so leave a few milliseconds between
     * two ticks.
     */
    public long nextDueMs() {
        return sweeps.isDue() ? shardContext.nowMs() : groups.nextDueMs();
    }

    /** Returns a FAN_OUT command for each group whose topics need a further command to finish their dispatch. */
    public List<ShardCommand> fanOuts() {
        return groups.fanOuts();
    }

    /** Returns the {@link FormatVersion} in force, which RAISE_VERSION raises. */
    public int machineVersion() {
        return shardContext.version();
    }

    public QueueQueries queues() {
        return new QueueQueries(shardContext, groups);
    }

    public GroupQueries groups() {
        return new GroupQueries(shardContext, groups);
    }

    public ConsumerQueries consumers() {
        return new ConsumerQueries(groups, moves);
    }

    public HistoryQueries history() {
        return new HistoryQueries(shardContext, groups);
    }

    public OutboxQueries outboxes() {
        return new OutboxQueries(groups);
    }

    /** Returns the read-only queries about groups that move out of this shard or into it. */
    public MoveQueries moves() {
        return moves;
    }

    public TenantLedgers ledgers() {
        return groups.ledgers();
    }

    public SelectorScanQueries selectorScans() {
        return new SelectorScanQueries(groups, shardContext.scanRequests());
    }

    /** Returns the work that the selectors of topics caused in the last entry. This is not replicated state. */
    public SelectorWork selectorWork() {
        return shardContext.selectorWork();
    }

    /** Returns the limits in force. */
    public MachineLimits limits() {
        return shardContext.limits();
    }

    /**
     * Starts a snapshot of the current state. Further entries may be applied between the snapshot's steps. The caller
     * must run all steps; see {@link StateCapture}.
     */
    public Snapshot capture() {
        return new Snapshot(this::write);
    }

    /**
     * Returns the hash of the state, which is equal on all replicas at the same index. It scans all queues in this
     * call, whereas {@link #hashes()} works in steps.
     */
    public long stateHash() {
        return beginHash().finish();
    }

    StateCapture beginHash() {
        StateWriter out = new StateWriter();
        write(out);
        return new StateCapture(out, bytes -> {});
    }

    private void write(StateWriter out) {
        out.i64(shardContext.index());
        out.i64(shardContext.nowMs());
        out.i32(shardContext.version());
        out.version(shardContext.version());
        shardContext.limits().write(out);
        if (out.has(FormatFeature.IDLE_CLOCK)) {
            out.varint(shardContext.outageMs());
        }
        if (out.has(FormatFeature.OUTAGE_GRACE)) {
            out.varint(shardContext.outageEndMs());
        }
        if (out.has(FormatFeature.LAST_USE)) {
            out.varint(shardContext.useRecordedSinceMs());
        }
        groups.write(out);
        moves.write(out);
        sweeps.write(out);
        shardContext.usage().write(out);
        ledgers().writeGrants(out);
    }

    private void read(StateReader in) {
        shardContext.advanceTo(in.i64(), in.i64());
        int version = in.i32();
        if (version > FormatVersion.NEWEST) {
            throw new IllegalArgumentException("snapshot of format version " + version + "; this release reads up to "
                    + FormatVersion.NEWEST + ": upgrade this node");
        }
        shardContext.raiseVersion(version);
        in.version(version);
        shardContext.setLimits(MachineLimits.read(in));
        shardContext.restoreOutage(
                in.has(FormatFeature.IDLE_CLOCK) ? in.varint() : 0,
                in.has(FormatFeature.OUTAGE_GRACE) ? in.varint() : 0);
        shardContext.restoreUseRecordedSince(in.has(FormatFeature.LAST_USE) ? in.varint() : 0);
        groups.read(in);
        moves.read(in);
        sweeps.read(in);
        shardContext.usage().read(in);
        ledgers().readGrants(in);
        if (in.remaining() != 0) {
            throw new IllegalArgumentException(in.remaining() + " bytes too many in a snapshot");
        }
    }

    public StateHashCheck hashes() {
        return hashes;
    }

    /**
     * Returns how many malformed commands and cut-off entries this instance has met. When the number rises, the caller
     * must check whether this release cannot read the entry, and then stop the replica; see {@link CommandCheck}.
     */
    public long malformedCount() {
        return malformedCount;
    }

    /**
     * Checks every invariant.
     *
     * @throws IllegalStateException with a description of the first violated invariant
     */
    public void verify() {
        groups.verify(moves::verify);
    }

    public DeferredQueries deferred() {
        return new DeferredQueries(groups);
    }
}
