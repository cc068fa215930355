package io.sluice.tenantmanager.service;

import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.NotLeaderException;
import io.sluice.log.api.ReplicatedLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Appends entries to the control log from any node: directly if this node is the leader, and otherwise over the event
 * bus at {@code control@<leader>}.
 *
 * <p>An entry is retried only if it was certainly not appended, and for up to eight seconds. This class does not return
 * the result of a command: the proposing node gets that when it applies the entry. Safe for any thread.
 */
final class Proposals implements AutoCloseable {
    private static final Buffer NOTHING = Buffer.buffer();
    private static final long REQUEST_TIMEOUT_MS = 5_000;
    private static final long RETRY_FOR_MS = 8_000;
    private static final long RETRY_PAUSE_MS = 100;
    private static final long SPREAD_MS = 1_000;
    private static final long SPREAD_POLL_MS = 5;
    private static final int NOT_LEADER = 1;
    private static final int UNKNOWN = 2;
    private static final int TOO_LARGE = 3;

    private final Vertx vertx;
    private final String node;
    private final DeliveryOptions options = new DeliveryOptions().setSendTimeout(REQUEST_TIMEOUT_MS);
    private final ReplicatedLog log;
    private final List<MessageConsumer<?>> consumers;

    /** @param node the id of this node; empty if there is no other node */
    Proposals(Vertx vertx, String node, ReplicatedLog log) {
        this.vertx = vertx;
        this.node = node;
        this.log = log;
        this.consumers = node.isEmpty()
                ? List.of()
                : List.of(
                        vertx.eventBus().<Buffer>consumer(address(node), this::received),
                        vertx.eventBus().<Long>consumer(barrierAddress(node), this::replyWhenApplied));
    }

    /** Returns the address at which a node replies once it has applied the control log up to a given index. */
    private static String barrierAddress(String node) {
        return "control-applied@" + node;
    }

    /**
     * Waits up to a second until these nodes have applied the entry at the index. A client that connects to another
     * node right after a change then finds the change there.
     *
     * @return the nodes that did not confirm in time
     */
    Future<List<String>> spread(long index, List<String> nodes) {
        DeliveryOptions brief = new DeliveryOptions().setSendTimeout(SPREAD_MS);
        List<Future<Message<Object>>> asked = nodes.stream()
                .map(each -> reach(each)
                        .compose(reached -> vertx.eventBus().<Object>request(barrierAddress(each), index, brief))
                        .timeout(SPREAD_MS, TimeUnit.MILLISECONDS))
                .toList();
        return Future.join(asked)
                .otherwiseEmpty()
                .map(ended -> IntStream.range(0, nodes.size())
                        .filter(i -> asked.get(i).failed())
                        .mapToObj(nodes::get)
                        .toList());
    }

    private void replyWhenApplied(Message<Long> message) {
        replyWhenApplied(message, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SPREAD_MS));
    }

    private void replyWhenApplied(Message<Long> message, long deadlineNs) {
        if (log.status().appliedIndex() >= message.body()) {
            message.reply(null);
        } else if (System.nanoTime() - deadlineNs < 0) {
            vertx.setTimer(SPREAD_POLL_MS, any -> replyWhenApplied(message, deadlineNs));
        }
    }

    private static String address(String node) {
        return "control@" + node;
    }

    /**
     * Appends the entry, and completes when the leader has applied it. Fails with {@link NotLeaderException} if it was
     * certainly not appended, with {@link IllegalArgumentException} if it is too large, and otherwise with
     * {@link LogUnavailableException}.
     */
    Future<Void> propose(ByteBuffer entry) {
        return propose(entry, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_FOR_MS));
    }

    private Future<Void> propose(ByteBuffer entry, long deadlineNs) {

        String leader = log.leader();
        boolean elsewhere = !node.isEmpty() && !leader.isEmpty() && !leader.equals(node);
        Future<Void> attempt = elsewhere ? send(leader, entry) : append(entry.duplicate());
        return attempt.recover(failure -> {
            boolean again =
                    failure instanceof NotLeaderException && !node.isEmpty() && System.nanoTime() - deadlineNs < 0;
            return again
                    ? vertx.timer(RETRY_PAUSE_MS, TimeUnit.MILLISECONDS).compose(any -> propose(entry, deadlineNs))
                    : Future.failedFuture(failure);
        });
    }

    private Future<Void> append(ByteBuffer entry) {
        try {
            return Future.fromCompletionStage(log.append(entry)).mapEmpty();
        } catch (IllegalArgumentException tooLarge) {
            return Future.failedFuture(tooLarge);
        }
    }

    private Future<Void> send(String leader, ByteBuffer entry) {
        byte[] bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        return reach(leader)
                .compose(reached -> vertx.eventBus().<Buffer>request(address(leader), Buffer.buffer(bytes), options))
                .<Void>mapEmpty()
                .recover(failure -> Future.failedFuture(translated(leader, failure)));
    }

    /**
     * Checks that the node is reachable, by sending it an empty message that needs no reply. If the node is down, this
     * fails at once and before the entry is sent, so the entry can safely be retried. A request with the entry would
     * instead wait for its timeout, and leave the outcome unknown.
     */
    private Future<Void> reach(String other) {
        return vertx.eventBus()
                .<Buffer>sender(address(other))
                .write(NOTHING)
                .recover(unreachable -> Future.failedFuture(new NotLeaderException("")));
    }

    private static Throwable translated(String leader, Throwable failure) {
        if (failure instanceof NotLeaderException) {
            return failure;
        }
        if (!(failure instanceof ReplyException reply)) {
            return new LogUnavailableException("node " + leader + ": " + failure.getMessage());
        }
        if (reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return new NotLeaderException("");
        }
        boolean answered = reply.failureType() == ReplyFailure.RECIPIENT_FAILURE;
        String message = String.valueOf(reply.getMessage());
        if (answered && reply.failureCode() == NOT_LEADER) {
            return new NotLeaderException(message);
        }
        return answered && reply.failureCode() == TOO_LARGE
                ? new IllegalArgumentException(message)
                : new LogUnavailableException(
                        "node " + leader + " did not report whether the change was logged: " + message);
    }

    private void received(Message<Buffer> message) {
        if (message.body().length() == 0) {
            return;
        }
        if (!log.isLeader()) {
            message.fail(NOT_LEADER, log.leader());
            return;
        }
        append(ByteBuffer.wrap(message.body().getBytes())).onComplete(done -> answer(message, done));
    }

    private static void answer(Message<Buffer> message, io.vertx.core.AsyncResult<Void> done) {
        Throwable failure = done.cause();
        if (failure == null) {
            message.reply(Buffer.buffer());
        } else if (failure instanceof NotLeaderException notLeader) {
            message.fail(NOT_LEADER, notLeader.leader());
        } else if (failure instanceof IllegalArgumentException) {
            message.fail(TOO_LARGE, failure.getMessage());
        } else {
            message.fail(UNKNOWN, failure.getMessage());
        }
    }

    @Override
    public void close() {
        consumers.forEach(MessageConsumer::unregister);
    }
}
