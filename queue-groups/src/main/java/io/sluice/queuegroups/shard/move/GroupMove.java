package io.sluice.queuegroups.shard.move;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.MoveStatus.Stage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand.Step;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.shard.append.CopyPace;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one group from this shard to a target shard. It copies the messages while the group is in use, freezes
 * (<em>holds</em>) the group, and copies the remaining messages and the state. Then it seals the group, and lets the
 * target adopt it. One of the two shards logs each step, and each step may be repeated.
 *
 * <p>Until the group is sealed, this shard can cancel the move. It does so if the target refuses the group, or does not
 * accept it in time. After the seal, the target shard decides. <em>Confined to:</em> the shard's context.
 */
final class GroupMove {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMove.class);
    /** Less than the time after which gateways give up a silent shard. */
    static final long LONGEST_HOLD_MS = 20_000;
    /** The group is frozen once copying its remaining messages would take no longer than this. */
    private static final long SHORT_HOLD_MS = 125;
    /** Where that does not come about, this many times as much is copied as there was at first. */
    private static final int PATIENCE = 4;

    private static final long MIN_PATIENCE_MS = 40_000;

    private static final long PAUSE_MS = 100;

    private final GroupMover.Here here;
    private final MoveOrder order;
    private final GroupCopy copy;
    private final long beganMs;
    private Stage stage = Stage.HERE;
    private long heldMs;
    private long firstLeftBytes = -1;

    GroupMove(GroupMover.Here here, MoveOrder order, CopyPace pace) {
        this.here = here;
        this.order = order;
        this.copy = new GroupCopy(here, order, pace);
        this.beganMs = nowMs();
    }

    /** Goes on from where the two shards say that the move is. Fails where this replica cannot go on. */
    Future<MoveProgress> run() {
        return ask(now -> now.moves().status(order.groupId(), order.moveId())).compose(status -> {
            enter(status.stage());
            return switch (stage) {
                case LEFT -> adopted();
                case CALLED_OFF -> ended(MoveProgress.State.CALLED_OFF, "the move was already cancelled");
                case HERE, HELD, SEALED -> bring().recover(this::again);
                default -> callOff("the queue group is not in shard " + here.shard());
            };
        });
    }

    private void enter(Stage next) {
        stage = next;
        if (isHeld() && heldMs == 0) {
            heldMs = nowMs();
            copy.hurry();
        }
    }

    private boolean isHeld() {
        return stage == Stage.HELD || stage == Stage.SEALED;
    }

    private Future<MoveProgress> bring() {
        return here.router()
                .ask(order.toShard(), ShardQuestion.MOVE_STATUS, new MoveStatus.Query(order.groupId(), order.moveId()))
                .compose(there -> switch (there.stage()) {
                    case ADOPTED -> adopted();
                    case FORGOTTEN -> callOff("shard " + order.toShard() + " cancelled the move");
                    case ABSENT, ARRIVING -> bring(there);
                    default -> Future.failedFuture("shard " + order.toShard() + " cannot accept the queue group now");
                });
    }

    private Future<MoveProgress> bring(MoveStatus there) {
        return copy.sendMessages(there.from(), this::isEnough)
                .compose(leftBytes -> isHeld() ? finishIfSafe(there.stateBytes()) : hold(leftBytes));
    }

    /** Whether no more messages are to be sent before the next step. */
    private boolean isEnough(long leftBytes) {
        if (isHeld()) {
            return leftBytes == 0;
        }
        firstLeftBytes = firstLeftBytes < 0 ? leftBytes : firstLeftBytes;
        return isShort(leftBytes, SHORT_HOLD_MS)
                || copy.sentBytes() > PATIENCE * firstLeftBytes && nowMs() - beganMs > MIN_PATIENCE_MS;
    }

    private boolean isShort(long leftBytes, long ms) {
        return leftBytes <= Math.max(here.pieceBytes(), copy.bytesIn(ms));
    }

    private Future<MoveProgress> hold(long leftBytes) {
        if (!isShort(leftBytes, LONGEST_HOLD_MS / 2)) {
            return callOff("the queue group's producers publish faster than the move copies: " + leftBytes
                    + " bytes were left after "
                    + copy.sentBytes() + " had been sent; raise groups.moveBytesPerSecond, or move it when less is"
                    + " published");
        }
        LOG.info(
                "queue group {} is frozen for its move from shard {} to {}",
                order.groupId(),
                here.shard(),
                order.toShard());
        return log(Step.HOLD).transform(held -> held.succeeded() ? run() : refusedHere(held.cause()));
    }

    private Future<MoveProgress> refusedHere(Throwable cause) {
        return code(cause) == ErrorCode.UNAVAILABLE.wire()
                ? Future.failedFuture(cause)
                : callOff(String.valueOf(cause.getMessage()));
    }

    /**
     * Finishes the move, unless a memory shard could lose messages that were confirmed for other groups. A frozen group
     * opens no further outbox.
     */
    private Future<MoveProgress> finishIfSafe(long stateBytes) {
        if (stage == Stage.SEALED || !ShardNumbers.isMemoryShard(order.toShard())) {
            return finish(stateBytes);
        }
        return ask(now -> now.outboxes().forwardsToOthers(order.groupId()))
                .compose(forwards -> forwards
                        ? callOff("the queue group's outboxes contain messages for other"
                                + " groups, which an in-memory queue group could lose:"
                                + " stop its transactions, and let the outboxes empty")
                        : finish(stateBytes));
    }

    /** @param stateBytes bytes of its state that the other shard has */
    private Future<MoveProgress> finish(long stateBytes) {
        return ask(now -> now.moves().image(order.groupId()))
                // Null: another replica led meanwhile and ended the hold.
                .compose(image -> image == null
                        ? Future.failedFuture("the queue group is no longer frozen for the move")
                        : copy.sendState(image, stateBytes)
                                .compose(sent -> seal())
                                .compose(done -> adopt(image)));
    }

    private Future<Void> seal() {
        return stage == Stage.SEALED ? Future.succeededFuture() : log(Step.SEAL).onSuccess(done -> enter(Stage.SEALED));
    }

    private Future<MoveProgress> adopt(GroupImage image) {
        return here.router()
                .sendOnce(
                        order.toShard(),
                        new AdoptGroupCommand(order.moveId(), image.state())
                                .forGroup(order.tenantId(), order.groupId()))
                .compose(done -> adopted());
    }

    private Future<MoveProgress> adopted() {
        return ended(MoveProgress.State.ADOPTED, "");
    }

    private Future<MoveProgress> ended(MoveProgress.State state, String why) {
        LOG.info(
                "group {} from shard {} to {}: {} after {} ms, {} ms of them frozen; {} bytes sent{}",
                order.groupId(),
                here.shard(),
                order.toShard(),
                state,
                nowMs() - beganMs,
                heldMs == 0 ? 0 : nowMs() - heldMs,
                copy.sentBytes(),
                why.isEmpty() ? "" : ": " + why);
        return Future.succeededFuture(new MoveProgress(state, why));
    }

    /** Something failed on the way. */
    private Future<MoveProgress> again(Throwable failure) {
        if (!here.leader().leads()) {
            return Future.failedFuture(failure);
        }
        int code = code(failure);
        boolean passing = code == ErrorCode.UNAVAILABLE.wire() || code == ErrorCode.OUT_OF_SEQUENCE.wire();
        if (!passing && stage == Stage.SEALED) {
            return giveUpThere(failure);
        }
        if (stage != Stage.SEALED && (!passing || isLate())) {
            return callOff(noAnswer(failure));
        }
        return later();
    }

    private String noAnswer(Throwable cause) {
        return "shard " + order.toShard() + " does not accept the queue group: " + cause.getMessage();
    }

    /** Only the other shard can end it now: it forgets what arrived, unless it adopted it after all. */
    private Future<MoveProgress> giveUpThere(Throwable failure) {
        return here.router()
                .sendOnce(
                        order.toShard(),
                        new ForgetImportCommand(order.moveId()).forGroup(order.tenantId(), order.groupId()))
                .transform(forgotten -> forgotten.succeeded() ? callOff(noAnswer(failure)) : later());
    }

    /** Always logged, so that an order that was under way begins nothing afterwards. */
    private Future<MoveProgress> callOff(String why) {
        return log(stage == Stage.SEALED ? Step.LIFT_SEALED : Step.LIFT)
                .transform(lifted -> lifted.succeeded() || code(lifted.cause()) == ErrorCode.NOT_FOUND.wire()
                        ? ended(MoveProgress.State.CALLED_OFF, why)
                        : Future.failedFuture(lifted.cause()));
    }

    /** Timeouts and missing receivers count as unavailable. */
    private static int code(Throwable failure) {
        return failure instanceof ReplyException reply && reply.failureCode() > 0
                ? reply.failureCode()
                : ErrorCode.UNAVAILABLE.wire();
    }

    /** Whether clients waited for too long, or the other shard took nothing for as long. */
    private boolean isLate() {
        long sinceMs = isHeld() ? heldMs : Math.max(beganMs, copy.takenMs());
        return nowMs() - sinceMs > LONGEST_HOLD_MS;
    }

    private long nowMs() {
        return here.steadyMs().getAsLong();
    }

    private Future<Void> log(Step step) {
        return here.log().apply(new HoldGroupCommand(order.moveId(), step).forGroup(order.tenantId(), order.groupId()));
    }

    private Future<MoveProgress> later() {
        return here.context().owner().timer(PAUSE_MS, TimeUnit.MILLISECONDS).compose(elapsed -> run());
    }

    private <T> Future<T> ask(Function<ShardMachine, T> question) {
        return here.leader().ask(question);
    }
}
