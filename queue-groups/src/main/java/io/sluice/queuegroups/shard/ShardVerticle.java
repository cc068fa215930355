package io.sluice.queuegroups.shard;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.machine.queue.StoredMessage;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.leader.VersionRaiser;
import io.sluice.queuegroups.shard.move.GroupMover;
import io.sluice.queuegroups.shard.relocation.Relocator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a shard on the event bus, at {@code shard.<n>@<node>}: opens its log, hands what arrives to the
 * {@link ShardLeader}, keeps its clocks.
 *
 * <p><em>Confined to:</em> its context.
 */
final class ShardVerticle extends VerticleBase {
    private static final long HOUSEKEEPING_MS = 1_000;
    private static final long LOOK_AFTER_GATEWAYS_MS = 500;
    private static final long DRAIN_POLL_MS = 5;
    private static final int DRAIN_POLLS = 1_000;

    private final ShardParts parts;
    private final DeliveryOptions statsOptions = BusCodecs.forStats();
    private final DeliveryOptions statusOptions = BusCodecs.forMoveStatus();
    private final DeliveryOptions progressOptions = BusCodecs.forMoveProgress();
    private final DeliveryOptions peekedOptions = BusCodecs.forPeeked();
    private final DeliveryOptions subscriptionsOptions = BusCodecs.forSubscriptions();
    private final PeekReader peeks;
    private @Nullable ReplicatedLog log;
    private @Nullable ShardLeader leader;
    private @Nullable Relocator relocator;
    private @Nullable VersionRaiser versions;
    private @Nullable GroupMover mover;
    private boolean leadsFromStart;
    private long nextInternalSender;

    ShardVerticle(ShardParts parts) {
        this.parts = parts;
        this.peeks = parts.peeks();
    }

    @Override
    public Future<?> start() {
        parts.onLeading(() -> context.runOnContext(now -> leading()));
        parts.onInternalCommand(command -> context.runOnContext(now -> propose(command)));
        return vertx.executeBlocking(parts::open).map(this::opened);
    }

    @Override
    public Future<?> stop() {
        ShardLeader leader = leader();
        leader.close();
        return drained(leader, DRAIN_POLLS)
                .compose(done -> vertx.executeBlocking(() -> {
                    parts.close();
                    return null;
                }));
    }

    private ReplicatedLog opened(ReplicatedLog opened) {
        log = opened;
        leader = parts.leader(context, opened);
        relocator = parts.relocator(context, opened, leader);
        versions = parts.versions(leader);
        mover = parts.mover(context, opened, leader, command -> logOwn(command).mapEmpty());
        // Before anyone publishes: a node that comes back on a full disk must not fill it up.
        leader.lookAround(opened.status().freeDiskBytes(), parts.tooFewHaveRoom());
        if (leadsFromStart || opened.isLeader()) {
            leading();
        }
        vertx.eventBus().consumer(BusRouter.shardAddress(parts.shard(), parts.nodeId()), this::received);
        vertx.setPeriodic(HOUSEKEEPING_MS, tick -> housekeeping());
        vertx.setPeriodic(LOOK_AFTER_GATEWAYS_MS, tick -> leader().lookAfterGateways());
        return opened;
    }

    /** May be told before the log is open, or twice: taking the lead again is harmless. */
    private void leading() {
        leadsFromStart = true;
        if (leader != null) {
            leader.leading();
        }
    }

    private void received(Message<Object> message) {
        Object body = message.body();
        if (body instanceof CommandBatch batch) {
            leader().accept(batch);
        } else if (body instanceof LoopReport report) {
            leader().accept(report);
        } else if (body instanceof ShardAsk.Versions) {
            message.reply(FormatVersion.NEWEST);
        } else if (!leader().leads()) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), "shard " + parts.shard() + " does not lead here");
        } else if (body instanceof ShardAsk.Define define) {
            define(define.command(), message);
        } else if (body instanceof ShardAsk.Stats stats) {
            stats(stats, message);
        } else if (body instanceof ShardAsk.Subscriptions list) {
            subscriptions(list, message);
        } else if (body instanceof ShardAsk.Look look) {
            peek(look.peek(), message);
        } else if (body instanceof ShardAsk.Move move) {
            move(move.order(), message);
        } else if (body instanceof ShardAsk.MoveState state) {
            moveState(state, message);
        }
    }

    private void define(ShardCommand command, Message<Object> message) {
        boolean brings = command.type() == CommandType.IMPORT_STATE || command.type() == CommandType.IMPORT_MESSAGES;
        if (brings && leader().isShortOfDisk()) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), "disk reserve: nodes are short of disk space");
        } else {
            logOwn(command).onSuccess(message::reply).onFailure(failure -> fail(message, failure));
        }
    }

    private static void fail(Message<Object> message, Throwable failure) {
        int code = failure instanceof ReplyException refused ? refused.failureCode() : ErrorCode.UNAVAILABLE.wire();
        message.fail(code, failure.getMessage());
    }

    /**
     * Logs a command of the node's own, and answers how many messages go from queue to queue; fails with a
     * ReplyException that has the code where it is refused.
     */
    private Future<Long> logOwn(ShardCommand command) {
        if (!command.isKnownIn(parts.machine().machineVersion())) {
            return Future.failedFuture(refusal(ErrorCode.UNAVAILABLE, ShardCommand.TOO_NEW));
        }
        long sender = ++nextInternalSender;
        ShardCommand numbered = command.withSender(sender);
        Promise<Long> logged = Promise.promise();
        leader().propose(new Pending(numbered, failure -> applied(numbered, failure, logged)));
        return logged.future();
    }

    private void applied(ShardCommand command, @Nullable Throwable failure, Promise<Long> logged) {
        Effect answer = parts.internalAnswers().remove(command.sender());
        if (failure != null) {
            logged.fail(refusal(ErrorCode.UNAVAILABLE, "could not be logged now"));
        } else if (answer instanceof ShardEvent.Failed refused) {
            logged.fail(refusal(refused.code(), refused.message()));
        } else {
            if (command.type() == CommandType.ADOPT_GROUP || command.type() == CommandType.HOLD_GROUP) {
                leader().groupsCame();
            }
            logged.complete(answer instanceof Effect.Redriven redriven ? redriven.messages() : 0L);
        }
    }

    private static ReplyException refusal(ErrorCode code, String message) {
        return new ReplyException(ReplyFailure.RECIPIENT_FAILURE, code.wire(), message);
    }

    private void move(MoveOrder order, Message<Object> message) {
        mover().move(order)
                .onSuccess(progress -> message.reply(progress, progressOptions))
                .onFailure(failure -> fail(message, failure));
    }

    private void moveState(ShardAsk.MoveState ask, Message<Object> message) {
        leader().ask(machine -> machine.moveStatus(ask.groupId(), ask.moveId()))
                .onSuccess(status -> message.reply(status, statusOptions))
                .onFailure(failure -> fail(message, failure));
    }

    private void stats(ShardAsk.Stats ask, Message<Object> message) {
        parts.ask(machine -> parts.report(machine, ask.queues()))
                .onSuccess(reports -> message.reply(reports, statsOptions))
                .onFailure(failure -> fail(message, failure));
    }

    private void subscriptions(ShardAsk.Subscriptions ask, Message<Object> message) {
        parts.ask(machine -> machine.subscriptions(ask.groupId(), ask.queueId(), ask.after(), ask.most()))
                .onSuccess(found -> message.reply(new SubscriptionList(found), subscriptionsOptions))
                .onFailure(failure -> fail(message, failure));
    }

    private void peek(Peek peek, Message<Object> message) {
        parts.ask(machine -> Optional.ofNullable(machine.peek(peek)))
                .onSuccess(stored -> stored.ifPresentOrElse(
                        found -> peek(peek, found, message),
                        () -> message.fail(ErrorCode.NOT_FOUND.wire(), "no such queue")))
                .onFailure(failure -> fail(message, failure));
    }

    private void peek(Peek peek, List<StoredMessage> stored, Message<Object> message) {
        peeks.read(peek, stored)
                .onSuccess(peeked -> message.reply(peeked, peekedOptions))
                .onFailure(failure -> fail(message, failure));
    }

    private void propose(ShardCommand command) {
        leader().propose(new Pending(command, null));
    }

    private void housekeeping() {
        ShardLeader leader = leader();
        if (leader.leads() && relocator != null) {
            relocator.step(parts.liveBytes());
        }
        if (leader.leads() && versions != null) {
            versions.lookAround();
        }
        leader.lookAround(log().status().freeDiskBytes(), parts.tooFewHaveRoom());
    }

    private Future<Void> drained(ShardLeader leader, int pollsLeft) {
        if (leader.isIdle() || pollsLeft == 0) {
            return Future.succeededFuture();
        }
        Promise<Void> polled = Promise.promise();
        vertx.setTimer(DRAIN_POLL_MS, fired -> polled.complete());
        return polled.future().compose(again -> drained(leader, pollsLeft - 1));
    }

    private ShardLeader leader() {
        if (leader == null) {
            throw new IllegalStateException("shard " + parts.shard() + " is not open");
        }
        return leader;
    }

    private GroupMover mover() {
        if (mover == null) {
            throw new IllegalStateException("shard " + parts.shard() + " is not open");
        }
        return mover;
    }

    private ReplicatedLog log() {
        if (log == null) {
            throw new IllegalStateException("shard " + parts.shard() + " is not open");
        }
        return log;
    }
}
