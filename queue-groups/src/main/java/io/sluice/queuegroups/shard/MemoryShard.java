package io.sluice.queuegroups.shard;

import io.sluice.config.ShardNumbers;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.memory.MemoryRoom;
import io.sluice.queuegroups.shard.memory.MemoryShardDefinitions;
import io.sluice.queuegroups.shard.memory.MemoryShardLog;
import io.sluice.queuegroups.shard.memory.MemoryShardTransactions;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the in-memory queue groups of one shard for one term of its leader. It has the usual parts of a shard, on top of
 * a {@link MemoryShardLog}.
 *
 * <p><em>Invariants:</em> it serves no request before it has its definitions, and continues no move of an earlier
 * memory shard. <em>Confined to:</em> the shard's context.
 */
final class MemoryShard {
    /** Memory shards of nearby terms use different indexes, so that a move cannot mix up their messages. */
    private static final int INDEX_RANGES = 16;

    private static final int INDEX_RANGE_BITS = 32;

    private final NodeParts node;
    private final ReplicatedLog homeLog;
    private final ShardStateMachine machine;
    private final MemoryShardLog log;
    private final MemoryRoom room;
    private final ShardParts parts;
    private final MemoryShardDefinitions definitions;
    private final Future<?> defined;
    private final int shard;

    /**
     * The groups that an earlier memory shard may have moved to another shard. They accept no commands from clients
     * until it is known whether they have moved. Each has the index of the control entry that ordered its move, or 0 if
     * this node had applied that entry.
     */
    private final Map<Long, Long> doubtful = new HashMap<>();

    /** The last move of each group that is known not to be mixed with an earlier memory shard's. */
    private final Long2LongOpenHashMap checkedMoves = new Long2LongOpenHashMap();

    MemoryShard(ShardReplica home, long term, NodeParts node, Context context, Context deployer) {
        QueueGroupsEnvironment env = node.env();
        this.shard = ShardNumbers.memoryShard(home.shard());
        long capacityBytes = Runtime.getRuntime().maxMemory()
                / 100
                * env.groups().memoryPercent()
                / env.placement().shardCount();
        LogClock clock = new LogClock(
                ShardReplica.name(shard), home.clock(), env.clocks().steadyNs());
        this.node = node;
        this.homeLog = home.log();
        this.machine = new ShardStateMachine(
                ShardReplica.limits(env), clock, env.clocks().steadyNs());
        this.log = new MemoryShardLog(
                ShardReplica.name(shard),
                machine,
                () -> home.machine().term() == term,
                env.fatal(),
                (term % INDEX_RANGES) << INDEX_RANGE_BITS,
                capacityBytes);
        machine.readFrom(log.reader());
        this.room = new MemoryRoom(log, machine);
        this.parts = new ShardParts(new ShardReplica(shard, log, machine, clock), node, context, deployer);
        this.definitions = new MemoryShardDefinitions(
                shard, env.tenants(), command -> propose(command.losslessIn(machine.machineVersion())));
        parts.leader().limitPublishes(this::admits);
        parts.attach();
        machine.onLeading(term);
        int version =
                Math.max(FormatFeature.MEMORY_GROUPS.since(), env.tenants().clusterVersion());
        this.defined = propose(new RaiseVersionCommand(version).forShard())
                .compose(raised -> findDoubtful(home.machine()))
                .compose(found -> definitions.copy());
    }

    /**
     * This node's replica of the control shard may lag. A group that changes its storage moves to the home shard, whose
     * log this leader has applied. So that log reveals such a move too.
     */
    private Future<?> findDoubtful(ShardStateMachine home) {
        TenantLookup tenants = node.env().tenants();
        return node.threads()
                .leaders()
                .executeBlocking(() -> home.read(now -> now.moves().inboundMoves()), false)
                .andThen(read -> {
                    if (read.succeeded()) {
                        doubtful.putAll(read.result());
                        doubtful.values().removeIf(tenants::hasApplied);
                    }
                    tenants.groupsLeaving(shard).forEach(group -> doubtful.putIfAbsent(group, 0L));
                });
    }

    private Future<Void> propose(ShardCommand command) {
        Promise<Void> logged = Promise.promise();
        parts.leader().propose(new Pending(command, failure -> logged.complete(null, failure)));
        return logged.future();
    }

    private boolean admits(long tenantId, long pendingBytes) {
        if (log.isCrowded()) {
            parts.relocate();
        }
        return room.admits(tenantId, pendingBytes);
    }

    boolean leads() {
        return log.isLeader();
    }

    long heldBytes() {
        return log.heldBytes();
    }

    void received(Message<Object> message) {
        // The leader may be replaced while a request waits. Its sender then retransmits it.
        defined.onComplete(done -> {
            if (homeLog.isLeader()) {
                serve(message);
            } else if (message.body() instanceof ShardAsk) {
                message.fail(ErrorCode.UNAVAILABLE.wire(), MemoryShardHost.NO_LEADER);
            }
        });
    }

    private void serve(Message<Object> message) {
        Object body = message.body();
        if (body instanceof ShardAsk.Define define && !room.admits(define.command())) {
            // An outbox waits, a move is called off.
            boolean waits = define.command().type() == CommandType.FORWARD;
            message.fail((waits ? ErrorCode.UNAVAILABLE : ErrorCode.QUOTA_EXCEEDED).wire(), MemoryRoom.FULL);
        } else if (body instanceof ShardAsk.Define define && isDoubtfulForward(define.command())) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), "the queue group may have moved to another shard; retry");
        } else if (body instanceof ShardAsk.Define define && define.command().type() == CommandType.LEAVE_GROUP) {
            // The machine refuses this if the group left an earlier memory shard. Then there is nothing to release.
            propose(define.command()).onComplete(left -> message.reply(0L), failure -> unavailable(message, failure));
        } else if (body instanceof CommandBatch batch) {
            // Gateways retransmit the dropped commands, as they do for a group that is frozen for a move.
            List<ShardCommand> others = batch.commands().stream()
                    .filter(command -> !doubtful.containsKey(command.groupId()))
                    .map(command ->
                            MemoryShardTransactions.confine(command, group -> isOnDisk(command.tenantId(), group)))
                    .toList();
            parts.leader().accept(new CommandBatch(batch.origin(), others));
        } else if (body instanceof ShardAsk.Move move) {
            endEarlierAttempt(move.order())
                    .onComplete(ended -> parts.received(message), failure -> unavailable(message, failure));
        } else {
            parts.received(message);
        }
    }

    private boolean isDoubtfulForward(ShardCommand command) {
        return command.type() == CommandType.FORWARD && doubtful.containsKey(command.groupId());
    }

    private boolean isOnDisk(long tenantId, long groupId) {
        int place = node.env().tenants().shardOf(tenantId, groupId);
        return place >= 0 && !ShardNumbers.isMemoryShard(place);
    }

    /** Has the target forget a partial copy that an earlier memory shard made. The move is then called off. */
    private Future<Void> endEarlierAttempt(MoveOrder order) {
        if (checkedMoves.get(order.groupId()) == order.moveId()) {
            return Future.succeededFuture();
        }
        ShardCommand forget = new ForgetImportCommand(order.moveId()).forGroup(order.tenantId(), order.groupId());
        return node.router()
                .ask(order.toShard(), ShardQuestion.MOVE_STATUS, new MoveStatus.Query(order.groupId(), order.moveId()))
                .compose(there -> there.stage() == MoveStatus.Stage.ARRIVING
                        ? node.router().sendOnce(order.toShard(), forget)
                        : Future.<Void>succeededFuture())
                .onSuccess(ended -> checkedMoves.put(order.groupId(), order.moveId()));
    }

    private static void unavailable(Message<Object> message, Throwable failure) {
        message.fail(ErrorCode.UNAVAILABLE.wire(), String.valueOf(failure.getMessage()));
    }

    /** Called about once a second. */
    void housekeeping() {
        log.age();
        parts.housekeeping();
        // A group must not be defined while it arrives.
        if (defined.isComplete() && machine.fixedFrom() == Long.MAX_VALUE) {
            TenantLookup tenants = node.env().tenants();
            doubtful.entrySet()
                    .removeIf(group -> tenants.hasApplied(group.getValue())
                            && !tenants.groupsLeaving(shard).contains(group.getKey()));
            definitions.copy();
        }
    }

    void lookAfterGateways() {
        parts.leader().lookAfterGateways();
    }

    void close() {
        parts.leader().close();
        parts.close();
    }
}
