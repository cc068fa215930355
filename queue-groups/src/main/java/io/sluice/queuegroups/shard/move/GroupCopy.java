package io.sluice.queuegroups.shard.move;

import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.machine.move.CopyPlan;
import io.sluice.queuegroups.machine.move.CopyPlan.Piece;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.shard.append.CopyPace;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Copies a group to the target shard of its move, piece by piece: first its messages, and its state once the group is
 * frozen.
 *
 * <p>The copy fails if the target shard refuses a piece, or if this replica stops leading. It also fails if a message
 * was removed from its queue and from the disk after it was selected for sending. The caller can then query the target
 * shard for what is missing, and continue from there. <em>Confined to:</em> the shard's context.
 */
final class GroupCopy {
    private final GroupMover.Here here;
    private final MoveOrder order;
    private final CopyPace pace;
    private final MovingBodies bodies;
    private final long beganMs;
    private boolean hurried;
    private long sentBytes;
    private long takenMs;

    GroupCopy(GroupMover.Here here, MoveOrder order, CopyPace pace) {
        this.here = here;
        this.order = order;
        this.pace = pace;
        this.bodies = new MovingBodies(here.reader().get(), order.tenantId());
        this.beganMs = here.steadyMs().getAsLong();
    }

    /** Stops waiting for the rate limit, since clients now wait for this copy. Other copies wait longer instead. */
    void hurry() {
        hurried = true;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** What it sends in that time, going by what it did so far. */
    long bytesIn(long ms) {
        return sentBytes * ms / Math.max(1, here.steadyMs().getAsLong() - beganMs);
    }

    /** When the other shard took something last, 0 if it never did. */
    long takenMs() {
        return takenMs;
    }

    /**
     * Sends messages in the order of the log.
     *
     * @param from the location from which the target shard lacks messages
     * @param enough receives the approximate number of remaining bytes, and returns whether to stop
     * @return the number of bytes that remain when the sending stops
     */
    Future<Long> sendMessages(long from, LongPredicate enough) {
        Promise<Long> done = Promise.promise();
        goOn(from, enough, done);
        return done.future();
    }

    /** Futures that are composed for as long as this may take would be a chain without end. */
    private void goOn(long from, LongPredicate enough, Promise<Long> done) {
        here.leader()
                .ask(now -> now.moves().copyPlan(order.groupId(), from, here.pieceBytes()))
                .onFailure(done::fail)
                .onSuccess(plan -> {
                    if (enough.test(plan.remainingBytes())) {
                        done.complete(plan.remainingBytes());
                    } else {
                        send(plan.pieces(), from).onFailure(done::fail).onSuccess(end -> goOn(end, enough, done));
                    }
                });
    }

    /** Sends the pieces, and completes with the location after the last one. */
    private Future<Long> send(List<Piece> pieces, long from) {
        List<Supplier<Future<Payload>>> payloads = new ArrayList<>();
        long end = from;
        for (Piece piece : pieces) {
            long before = end;
            payloads.add(() -> bodies.read(piece.ranges())
                    .map(read -> new ImportMessagesCommand(order.moveId(), before, piece.ranges(), read)));
            end = piece.endLocation();
        }
        return send(payloads).map(end);
    }

    /** @param offset from which on bytes are missing */
    Future<Void> sendState(GroupImage image, long offset) {
        Promise<Void> done = Promise.promise();
        goOn(image, offset, done);
        return done.future();
    }

    private void goOn(GroupImage image, long offset, Promise<Void> done) {
        List<Supplier<Future<Payload>>> payloads = new ArrayList<>();
        long next = offset;
        while (next < image.state().sizeBytes() && payloads.size() < CopyPlan.PIECES) {
            long at = next;
            payloads.add(() -> here.context()
                    .executeBlocking(() -> new ImportStateCommand(
                            order.moveId(), image.state(), at, image.slice(at, here.pieceBytes()))));
            next += here.pieceBytes();
        }
        if (payloads.isEmpty()) {
            done.complete();
        } else {
            long end = next;
            send(payloads).onFailure(done::fail).onSuccess(sent -> goOn(image, end, done));
        }
    }

    /** Sends them in this order, but does not wait for one to be taken before it sends the next. */
    private Future<?> send(List<Supplier<Future<Payload>>> payloads) {
        List<Future<Void>> taken = new ArrayList<>();
        Future<ShardCommand> sent = Future.succeededFuture();
        for (Supplier<Future<Payload>> payload : payloads) {
            sent = sent.compose(
                            before -> Future.fromCompletionStage(payload.get().toCompletionStage(), here.context()))
                    .compose(this::inTurn)
                    .onSuccess(command -> taken.add(tell(command)));
        }
        return sent.compose(last -> Future.join(taken));
    }

    private Future<ShardCommand> inTurn(Payload payload) {
        ShardCommand command = payload.forGroup(order.tenantId(), order.groupId());
        long waitMs = pace.count(command.sizeBytes());
        return waitMs <= 0 || hurried
                ? Future.succeededFuture(command)
                : here.context().owner().timer(waitMs, TimeUnit.MILLISECONDS).map(command);
    }

    private Future<Void> tell(ShardCommand command) {
        if (!here.leader().leads()) {
            return Future.failedFuture("this node is no longer the leader of the shard");
        }
        return here.router().sendOnce(order.toShard(), command).onSuccess(taken -> {
            sentBytes += command.sizeBytes();
            takenMs = here.steadyMs().getAsLong();
        });
    }
}
