package io.sluice.queuegroups.machine;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.OutageCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.context.Changes;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.SelectorWork;
import io.sluice.queuegroups.machine.context.ShardScope;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.group.Consumers;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.LiveRuns;
import io.sluice.queuegroups.machine.group.OriginSearch;
import io.sluice.queuegroups.machine.group.QueueSearch;
import io.sluice.queuegroups.machine.group.QueueSurveyor;
import io.sluice.queuegroups.machine.group.Screens;
import io.sluice.queuegroups.machine.group.StoredBytesWalk;
import io.sluice.queuegroups.machine.move.CopyPlan;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.machine.move.Moves;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.state.StateCapture;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.KeptLoad;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.machine.store.PinTable;
import io.sluice.queuegroups.machine.store.TenantUsage;
import io.sluice.queuegroups.machine.store.UnpacedGrowth;
import it.unimi.dsi.fastutil.longs.Long2IntLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2IntMap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one shard: every queue group in it, as a pure function of the log.
 *
 * <p><em>Invariants:</em> the same entries give the same state and effects on every replica. Machine time never goes
 * back. {@link #apply} never throws for its input: it refuses malformed commands, and a bug quarantines its group.
 * <em>Confined to:</em> the shard's apply thread; a complete {@link Snapshot} may leave it.
 */
public final class ShardMachine {
    private final ShardScope scope;
    private final Groups groups;
    private final Moves moves;
    private final GroupCommands commands;
    private final Sweeps sweeps;
    private final HashLog hashes = new HashLog();
    private final Long2IntLinkedOpenHashMap consumerWork = new Long2IntLinkedOpenHashMap();
    private long malformedCount;

    /** @param limits in force until SET_LIMITS sets others */
    public ShardMachine(MachineLimits limits) {
        this.scope = new ShardScope(limits);
        this.groups = new Groups(scope);
        this.moves = new Moves(scope, groups);
        this.commands = new GroupCommands(scope, groups, moves);
        this.sweeps = new Sweeps(groups, commands);
        scope.usage().nameGroupsBy(groupId -> queueAddress(groupId, 0));
    }

    /**
     * A machine that continues from a snapshot.
     *
     * @param snapshot the concatenated {@link Snapshot#parts()}
     * @throws IllegalArgumentException when it is damaged or of an unknown format
     */
    public static ShardMachine restore(ByteBuffer snapshot) {
        ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT);
        machine.read(Snapshot.open(snapshot));
        return machine;
    }

    ShardScope scope() {
        return scope;
    }

    Moves moves() {
        return moves;
    }

    Groups groups() {
        return groups;
    }

    /** Applies one log entry; effects are handed over in order. The entry is not kept. */
    public void apply(long index, ByteBuffer entry, Effects effects) {
        CommandReader command = new CommandReader(entry);
        scope.begin(index, command.timeMs());
        scope.reportDepartures(effects.wantsDepartures());
        consumerWork.clear();
        int ordinal = 0;
        while (command.next()) {
            MessageArea area = MessageArea.of(command);
            scope.beginCommand(command.type().movesMessages());
            scope.overLimit((command.flags() & ShardCommand.OVER_LIMIT) != 0);
            scope.elsewhere(command.elsewhere());
            long storedBytes = groups.storedBefore(command);
            try {
                apply(command, area, ordinal);
            } catch (MalformedCommandException e) {
                malformedCount++;
                scope.discardEffects();
                commands.refuse(command, ErrorCode.INTERNAL, "malformed command: " + e.getMessage());
            }
            ordinal += area.count();
            countWork(command);
            groups.countUnpaced(command, storedBytes);
            scope.flush(effects);
        }
        malformedCount += command.damaged() ? 1 : 0;
    }

    private void countWork(CommandReader command) {
        int runs = scope.takeTouchedRuns();
        if (command.type().movesMessages()) {
            consumerWork.merge(command.tenantId(), runs, Math::max);
        }
    }

    /** Most runs that one {@link CommandType#movesMessages} command of the last entry touched, by tenant. Not state. */
    public Long2IntMap consumerWork() {
        return consumerWork;
    }

    /** Hands over the counts that have changed since the last call, by tenant. */
    public void takeCounts(BiConsumer<Long, TenantCounts> taker) {
        groups.takeCounts(taker);
    }

    private void apply(CommandReader command, MessageArea area, int firstOrdinal) {
        switch (command.type()) {
            case TICK -> {
                sweeps.tick();
                commands.tick();
            }
            case OUTAGE -> scope.endOutage(OutageCommand.read(command.payload()).sinceMs());
            case RAISE_VERSION -> raiseVersion(command);
            case STATE_HASH -> hashes.apply(command, scope.index(), this::beginHash);
            case FORGET_USAGE -> scope.usage().forget(ForgetUsageCommand.read(command.payload()), scope.nowMs());
            case SET_LIMITS -> limit(MachineLimits.read(command.payload()));
            case GATEWAY_LOST -> sweeps.loseGateway(GatewayLostCommand.read(command.payload()));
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
            scope.raise(version);
        }
    }

    private void limit(MachineLimits changed) {
        scope.limit(changed);
        sweeps.limitsChanged();
    }

    /** Index of the last entry applied. */
    public long appliedIndex() {
        return scope.index();
    }

    /** Machine time in ms. */
    public long timeMs() {
        return scope.nowMs();
    }

    /**
     * Machine time from which on a TICK has something to do; {@link Long#MAX_VALUE} for never. Up to {@link #timeMs()}:
     * more work waits, tick again. It may be early, so leave some ms between two ticks.
     */
    public long nextDueMs() {
        return sweeps.isDue() ? scope.nowMs() : groups.nextDueMs();
    }

    /** Commands that have topics give out more, where one command was not enough. */
    public List<ShardCommand> fanOuts() {
        return groups.fanOuts();
    }

    /** The {@link FormatVersion} in force, raised by RAISE_VERSION. */
    public int machineVersion() {
        return scope.version();
    }

    public Screens screens() {
        return new Screens(groups, scope.screenRequests());
    }

    /** What the selectors of topics took in the last entry. Not state. */
    public SelectorWork selectorWork() {
        return scope.selectorWork();
    }

    /** Limits in force. */
    public MachineLimits limits() {
        return scope.limits();
    }

    /** Begins a snapshot of the state as it is now. Entries may be applied between its steps. */
    public Snapshot capture() {
        return new Snapshot(this::write);
    }

    /** Hash of the state, equal on every replica at the same index. Goes through all queues at once. */
    public long stateHash() {
        return beginHash().finish();
    }

    StateCapture beginHash() {
        StateWriter out = new StateWriter();
        write(out);
        return new StateCapture(out, bytes -> {});
    }

    private void write(StateWriter out) {
        out.i64(scope.index());
        out.i64(scope.nowMs());
        out.i32(scope.version());
        out.version(scope.version());
        scope.limits().write(out);
        if (out.has(FormatFeature.IDLE_CLOCK)) {
            out.varint(scope.outageMs());
        }
        groups.write(out);
        moves.write(out);
        sweeps.write(out);
        scope.usage().write(out);
    }

    private void read(StateReader in) {
        scope.enter(in.i64(), in.i64());
        int version = in.i32();
        if (version > FormatVersion.NEWEST) {
            throw new IllegalArgumentException("snapshot of format version " + version + "; this release reads up to "
                    + FormatVersion.NEWEST + ": upgrade this node");
        }
        scope.raise(version);
        in.version(version);
        scope.limit(MachineLimits.read(in));
        scope.restoreOutage(in.has(FormatFeature.IDLE_CLOCK) ? in.varint() : 0);
        groups.read(in);
        moves.read(in);
        sweeps.read(in);
        scope.usage().read(in);
        if (in.remaining() != 0) {
            throw new IllegalArgumentException(in.remaining() + " bytes too many in a snapshot");
        }
    }

    public HashLog hashes() {
        return hashes;
    }

    /** Commands and entries that this object could not read; each is a bug of the node that wrote it. */
    public long malformedCount() {
        return malformedCount;
    }

    /** Index at which the group was quarantined after an unexpected error, 0 if it was not. */
    public long quarantinedIndex(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? 0 : group.quarantinedIndex();
    }

    /** What went wrong in a quarantined group on this replica, for the log; null after a restore, or if nothing did. */
    public @Nullable Throwable quarantineCause(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? null : group.quarantineCause();
    }

    /** Figures of a queue, or null where there is none. */
    public @Nullable QueueStats stats(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue == null ? null : queue.stats();
    }

    /** The same with what takes longer to find out, or null where there is no such queue. */
    public @Nullable QueueDetails details(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        if (queue == null) {
            return null;
        }
        WorkBacklog backlog = queue.backlog();
        QueueDetails details =
                backlog == null ? queue.describe(new QueueDetails(queue.stats(), List.of(), null)) : backlog.details();
        GroupMachine group = groups.find(groupId);
        return group == null ? details : OutboxQueries.withFigures(details, group.queues(), queue.definition());
    }

    /** Messages for somebody who only looks; null where there is no such queue. */
    public @Nullable List<StoredMessage> peek(Peek peek) {
        Queue queue = queue(peek.groupId(), peek.queueId());
        return queue == null ? null : queue.peek(peek.part(), peek.after(), peek.most());
    }

    /** Figures of a topic's named subscriptions whose names follow {@code after}, by name. */
    public List<SubscriptionStats> subscriptions(long groupId, long queueId, String after, int most) {
        Queue queue = queue(groupId, queueId);
        NamedSubscriptions named = queue == null ? null : queue.named();
        return named == null ? List.of() : named.subscriptions(after, most);
    }

    /** As clients name it, for people: {@code group/queue}; the group alone where there is no such queue. */
    public String queueAddress(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        GroupMachine found = groups.find(groupId);
        String group = found == null ? String.valueOf(groupId) : found.name();
        return queue == null ? group : group + "/" + queue.definition().name();
    }

    private @Nullable Queue queue(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.queues().kept().isWholeGroup()
                ? null
                : group.queues().find(queueId);
    }

    /** Whether the queue is deleted and kept, by itself or with its group. */
    public boolean isKept(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.queues().findStored(queueId) != null && queue(groupId, queueId) == null;
    }

    public KeptLoad kept(long tenantId) {
        return groups.kept(tenantId);
    }

    public QueueSurvey survey(QueueSurvey.Query query, long nowMs) {
        return QueueSurveyor.survey(groups.find(query.groupId()), query, nowMs);
    }

    /**
     * Tells which queues and groups changed since the last call; after a restore all did. @return whether any are left
     */
    public boolean tellChanges(int most, ChangeVisitor visitor) {
        return scope.changes().tell(most, place -> tell(place, visitor));
    }

    private void tell(Changes.Place place, ChangeVisitor visitor) {
        Queue queue = queue(place.groupId(), place.queueId());
        if (place.queueId() == 0) {
            visitor.group(place.tenantId(), place.groupId());
        } else if (queue == null) {
            visitor.queue(place.tenantId(), place.groupId(), place.queueId(), null, StateHeap.NONE);
        } else {
            visitor.queue(place.tenantId(), place.groupId(), place.queueId(), queue.stats(), queue.heap());
        }
    }

    public ExpiryPage expiry(ExpiryPage.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        return group == null ? ExpiryPage.EMPTY : group.expiry().page(query.afterQueueId(), nowMs);
    }

    /** Rows for the usage records. */
    public UsagePage usagePage(long source, UsagePage.Query query) {
        return query.stored()
                ? StoredBytesWalk.page(groups, source, query)
                : scope.usage().page(source, query);
    }

    /** What the tenant holds in this shard. */
    public TenantUsage usage(long tenantId) {
        return groups.usage(tenantId);
    }

    public UnpacedGrowth unpaced(long tenantId) {
        return groups.unpaced(tenantId);
    }

    /** The group's tenant; 0 where there is no such group, or it is deleted. */
    public long tenantOf(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.deleted() ? 0 : group.tenantId();
    }

    /** Origins that own something here, sorted, each once. A new leader starts a timer for each. */
    public QueueSearch<long[]> origins() {
        return new OriginSearch(groups);
    }

    /** Whether the bound on loose runs keeps messages of the queue from its clients. */
    public boolean isHeldUp(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        Queue queue = group == null || group.isStill() ? null : group.queues().find(queueId);
        return queue != null
                && queue.subscriptions().stream()
                        .anyMatch(each -> each.dispatcher().isHeldUp());
    }

    /** Calls the visitor for each consumer with unacked messages: leaders tell gateways, so that losses are found. */
    public void forEachConsumer(long groupId, long queueId, ObjLongConsumer<ShardEvent.ConsumerState> visitor) {
        GroupMachine group = groups.find(groupId);
        Queue queue = group == null || group.held() ? null : group.queues().find(queueId);
        if (queue != null) {
            queue.subscriptions().stream()
                    .flatMap(subscription -> subscription.subscribers().stream())
                    .filter(subscriber -> subscriber.outMessages() > 0)
                    .forEach(subscriber -> visitor.accept(
                            subscriber.state(), subscriber.client().origin()));
        }
    }

    /** Answers a gateway about one of its consumers: with deliveries, or that it does not exist. Changes nothing. */
    public void answer(long origin, ConsumerAsk ask, Effects effects) {
        GroupMachine group = groups.find(ask.groupId());
        if (moves.isAway(ask.groupId())) {
            return;
        }
        if (group == null) {
            effects.emit(ask.groupId(), origin, Consumers.unknown(ask.sender(), ask.epoch()));
        } else if (group.quarantinedIndex() == 0 && group.presences().idOf(new ClientKey(origin, ask.sender())) == 0) {
            group.consumers().answer(origin, ask, (to, effect) -> effects.emit(ask.groupId(), to.origin(), effect));
        }
    }

    /** Whether its messages stay when they are acked. */
    public boolean retainsMessages(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null
                && (queue.definition().isStream() || queue.definition().isState());
    }

    public boolean holdsExpiry(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().ttl().pause().isHeld();
    }

    public boolean isPartition(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().partitions() > 1;
    }

    public boolean isStateQueue(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().isState();
    }

    /** Whether it is a state queue whose new messages need not wait in an outbox. */
    public boolean deletesKeysAtOnce(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group != null
                && isStateQueue(groupId, queueId)
                && !group.queues().outboxes().has(queueId);
    }

    /** Whether the queue is exclusive to a connection that is gone, or whose origin is silent. */
    public boolean mayUnlockSoon(long groupId, String queueName, LongPredicate silent) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.presences().mayUnlockSoon(queueName, silent);
    }

    /** See {@link Groups#addedCount}. */
    public long addedGroupCount() {
        return groups.addedCount();
    }

    /** See {@link Groups#suspensions}. */
    public List<ShardCommand> suspensions(LongPredicate isSuspended) {
        return groups.suspensions(isSuspended);
    }

    /** The outboxes that the leader must forward. */
    public List<OutboxId> outboxes() {
        return groups.outboxes();
    }

    /** Whether the group has an outbox for another group. */
    public boolean forwardsToOthers(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.queues().outboxes().ids().stream().anyMatch(id -> id.toGroupId() != groupId);
    }

    /** The first messages of an outbox; null if it is empty, or its group is held or quarantined. */
    public @Nullable OutboxHead outbox(OutboxId id, int maxCount) {
        GroupMachine group = groups.find(id.groupId());
        return group == null || !group.forwards(id)
                ? null
                : group.queues().outboxes().head(id.toQueueId(), maxCount);
    }

    /** About the memory that a group takes beside its queues. */
    public StateHeap groupHeap(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.isKept() ? StateHeap.NONE : group.heap();
    }

    /** Presences or local queues of a group, for people. */
    public LocalsPage locals(LocalsPage.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null ? LocalsPage.EMPTY : group.locals(query);
    }

    /** Empty where there is no such group. */
    public RoutingPage routing(RoutingPage.Wanted wanted) {
        GroupMachine group = groups.find(wanted.groupId());
        return group == null
                ? new RoutingPage(List.of())
                : RoutingPage.of(group.queues().exchanges().list(wanted.ofBindings(), wanted.afterId(), wanted.most()));
    }

    /** Empty where there is no such group. */
    public RoutingPage policies(PolicyQuery query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null
                ? new RoutingPage(List.of())
                : group.queues().policies().page(query);
    }

    /** How far a move is here. */
    public MoveStatus moveStatus(long groupId, long moveId) {
        return moves.status(groupId, moveId);
    }

    /** What of a group is to be copied next to another shard. @param from place in the log, see {@link MoveStatus} */
    public CopyPlan copyPlan(long groupId, long from, int pieceBytes) {
        return moves.copyPlan(groupId, from, pieceBytes);
    }

    /** Log index from which on entries are not to be emptied, since groups move; {@link Long#MAX_VALUE} for none. */
    public long fixedFrom() {
        return moves.fixedFrom();
    }

    /** State of a held group, for its next shard; null if it is not held. Costs as much as its part of a snapshot. */
    public @Nullable GroupImage image(long groupId) {
        return moves.image(groupId);
    }

    /** Begins the image of a group that exists. */
    public GroupCapture captureGroup(long groupId) {
        return new GroupCapture(Objects.requireNonNull(groups.find(groupId)), scope);
    }

    public PinTable copyOfPins() {
        return groups.pins().copy();
    }

    /** Live message bytes in the entries {@code [firstIndex, lastIndex]}; 0: none. May be more than there are. */
    public long liveBytes(long firstIndex, long lastIndex) {
        return groups.pins().liveBytes(firstIndex, lastIndex);
    }

    /** Live messages of these entries by group, queue, index and ordinal: a run, then up to {@code maxBytes}. */
    public QueueSearch<List<LiveRun>> liveRuns(long firstIndex, long lastIndex, long maxBytes) {
        return new LiveRuns(groups, firstIndex, lastIndex, maxBytes);
    }

    /** Checks every invariant. @throws IllegalStateException that names the first that does not hold */
    public void verify() {
        groups.verify(moves::verify);
    }
}
