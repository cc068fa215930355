package io.sluice.queuegroups.shard;

import io.sluice.config.HeapUse;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.dispatch.InternalResponses;
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.forward.DeadLetterAllowance;
import io.sluice.queuegroups.shard.leader.InternalHeapGuard;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.move.GroupMover;
import io.sluice.queuegroups.shard.move.ShardExports;
import io.sluice.queuegroups.shard.read.StreamReads;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import org.jspecify.annotations.Nullable;

/** Handles the bus messages for one replica of a shard. <em>Confined to:</em> the shard's context. */
final class ShardRequests {
    private final ShardResponses responses;
    private final ShardReplica replica;
    private final NodeParts node;
    private final ShardLeader leader;
    private final InternalResponses internalResponses;
    private final InternalHeapGuard heap;
    private final GroupMover mover;
    private final ShardExports exports;
    private final DeadLetterAllowance allowance = new DeadLetterAllowance();
    private long nextInternalSender;

    ShardRequests(
            Context context,
            ShardReplica replica,
            NodeParts node,
            ShardLeader leader,
            InternalResponses internalResponses,
            ShardStats stats) {
        this.replica = replica;
        this.node = node;
        this.leader = leader;
        this.heap = new InternalHeapGuard(node.stats().heap());
        this.internalResponses = internalResponses;
        StoredMessageReader messages = replica.messages(node);
        QueueGroupsEnvironment env = node.env();
        GroupMover.Here here = new GroupMover.Here(
                replica.shard(),
                context,
                leader,
                command -> logOwn(command).mapEmpty(),
                () -> messages,
                node.router(),
                env.log().batchBytes(),
                env.clocks().steadyMs());
        this.mover = new GroupMover(here, env.groups().moveBytesPerSecond());
        this.exports = new ShardExports(
                here,
                replica.machine(),
                env.tenants(),
                stats::stateBytes,
                env.groups().moveBytesPerSecond());
        StreamReads reads = new StreamReads(new ReplicaReadHost(context, replica, node, leader), messages);
        this.responses = new ShardResponses(
                replica, node, leader, new ShardResponses.Readers(reads, new PeekReader(messages), stats), exports);
    }

    /** The shard stops, and its timers with it. Safe for any thread. */
    void close() {
        exports.releaseMemory();
    }

    void received(Message<Object> message) {
        Object body = message.body();
        if (body instanceof CommandBatch batch) {
            leader.accept(batch);
        } else if (body instanceof LoopReport report) {
            leader.accept(report);
        } else if (body instanceof ShardAsk.Versions) {
            message.reply(node.env().allowedVersion().getAsInt());
        } else if (!leader.leads()) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), "this node is not the leader of shard " + replica.shard());
        } else if (body instanceof ShardAsk.Asking asking) {
            responses.answer(asking, message);
        } else if (body instanceof ShardAsk.Define define) {
            define(define.command(), message);
        } else if (body instanceof ShardAsk.Move move) {
            mover.move(move.order())
                    .onSuccess(progress -> message.reply(progress, BusCodecs.forMoveProgress()))
                    .onFailure(failure -> fail(message, failure));
        }
    }

    private void define(ShardCommand command, Message<Object> message) {
        boolean brings = command.type() == CommandType.IMPORT_STATE
                || command.type() == CommandType.IMPORT_MESSAGES
                || command.type() == CommandType.PUT_SCHEDULE
                || command.type() == CommandType.FORWARD;
        if (brings && leader.isShortOfDisk()) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), "disk reserve: nodes are short of disk space");
        } else if ((command.type().movesGroup() || command.type() == CommandType.RESET_OFFSETS)
                && command.sizeBytes() > node.env().log().maxEntryBytes() - ShardEntry.HEADER_BYTES) {
            message.fail(
                    ErrorCode.TOO_LARGE.wire(),
                    command.sizeBytes() + " bytes do not fit into a log entry: raise log.maxEntryBytes");
        } else {
            logWithinMemory(node.complete(
                            command, replica.shard(), replica.machine().machineVersion()))
                    .onSuccess(message::reply)
                    .onFailure(failure -> fail(message, failure));
        }
    }

    private Future<Long> logWithinMemory(ShardCommand command) {
        if (command.type() == CommandType.CHANGE_ROUTING
                || command.type() == CommandType.COPY_SUBSCRIPTION
                || command.type() == CommandType.RESET_OFFSETS) {
            return logOwn(heap.limit(command));
        }
        if (command.type() == CommandType.PUT_SCHEDULE) {
            String lack = leader.lackOfRoom(command.tenantId(), command.sizeBytes());
            return lack == null ? logOwn(command) : Future.failedFuture(refusal(ErrorCode.QUOTA_EXCEEDED, lack));
        }
        if (forwardsDeadLetters(command)) {
            return markDeadLetters(command).compose(this::logOwn);
        }
        if (command.type() != CommandType.FORWARD || !heap.lacksHeap(command)) {
            return logOwn(command);
        }
        return leader.ask(machine -> heap.mustWait(command, machine.queues()))
                .compose(waits -> waits
                        ? Future.failedFuture(refusal(ErrorCode.UNAVAILABLE, HeapUse.BACKLOG.refusal()))
                        : logOwn(command));
    }

    /** Tells the machine which dead letters must wait. Small batches pass the storage quota, or it could never fall. */
    private Future<ShardCommand> markDeadLetters(ShardCommand command) {
        long tenantId = command.tenantId();
        boolean paces = FormatFeature.GUARDED_CHANGES.isIn(replica.machine().machineVersion());
        boolean farOver = paces && node.env().tenants().isFarOverStorage(tenantId);
        ShardCommand passing = heap.limit(command);
        ShardCommand over = node.env().tenants().isOverStorage(tenantId) ? command.overLimit() : passing;
        ShardCommand waiting = farOver ? over.farOverLimit() : over;

        if (!paces || !DeadLetterAllowance.isSmall(command)) {
            return Future.succeededFuture(waiting);
        } else if (!farOver) {
            return Future.succeededFuture(passing);
        }
        int stage = DeadLetterAllowance.stageOf(command);
        return leader.ask(machine -> DeadLetterAllowance.Stored.ifPaced(machine, command))
                .map(stored ->
                        stored.isPresent() && allowance.admits(tenantId, stage, stored.get()) ? passing : waiting);
    }

    /** Call it about once a second. */
    void housekeeping() {
        exports.closeOfEarlierTerms();
        allowance.retain(tenantId -> leader.leads() && node.env().tenants().isFarOverStorage(tenantId));
    }

    private static boolean forwardsDeadLetters(ShardCommand command) {
        return command.type() == CommandType.FORWARD
                && OutboxId.isForExchange(
                        ForwardCommand.read(new PayloadReader(command)).queueId());
    }

    static void fail(Message<Object> message, Throwable failure) {
        int code = failure instanceof ReplyException refused ? refused.failureCode() : ErrorCode.UNAVAILABLE.wire();
        message.fail(code, failure.getMessage());
    }

    /**
     * Logs a command from a node, and completes with its numeric response, such as the number of moved messages. If the
     * command is refused, it fails with a ReplyException that has the error code.
     */
    private Future<Long> logOwn(ShardCommand command) {
        if (!command.isSupportedIn(replica.machine().machineVersion())) {
            return Future.failedFuture(refusal(ErrorCode.UNAVAILABLE, RefusalCause.explain(ShardCommand.TOO_NEW)));
        }
        long sender = ++nextInternalSender;
        ShardCommand numbered =
                command.losslessIn(replica.machine().machineVersion()).withSender(sender);
        Promise<Long> logged = Promise.promise();
        leader.propose(new Pending(numbered, failure -> applied(numbered, failure, logged)));
        return logged.future();
    }

    private void applied(ShardCommand command, @Nullable Throwable failure, Promise<Long> logged) {
        Effect response = internalResponses.remove(command.sender());
        if (failure != null) {
            logged.fail(refusal(ErrorCode.UNAVAILABLE, "the command could not be written to the shard's log now"));
        } else if (response instanceof ShardEvent.Failed refused) {
            logged.fail(refusal(refused.code(), refused.message()));
        } else if (response instanceof ShardEvent.Decided decided) {
            logged.complete(decided.response());
        } else if (response instanceof ShardEvent.RoutingUnchanged) {
            logged.complete(ShardRouter.UNCHANGED);
        } else {
            if (command.type() == CommandType.ADOPT_GROUP || command.type() == CommandType.HOLD_GROUP) {
                leader.groupsCame();
            }
            logged.complete(response instanceof Effect.Redriven redriven ? redriven.messages() : 0L);
        }
    }

    static ReplyException refusal(ErrorCode code, String message) {
        return new ReplyException(ReplyFailure.RECIPIENT_FAILURE, code.wire(), message);
    }
}
