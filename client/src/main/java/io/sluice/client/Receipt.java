package io.sluice.client;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/**
 * Settles one message that a {@link Receiver} got: from any client of the tenant, over any node. After the end of its
 * lease {@link #ack} still counts, until another client has the message.
 *
 * <p>No method blocks. What they return is done when the decision is on disk, with {@code false} if the message was
 * settled before, or another client has it. It is {@code false} too if the decision had to be sent again since
 * its first answer got lost with a connection. It fails with a {@link SluiceException} if the server refuses, or the
 * client is closed. Dependents run on the client's event loop and must not block. Safe for any thread.
 */
public final class Receipt {
    private final ReceiptChannel channel;
    private final byte[] bytes;
    private final String queue;

    /** @param queue {@code group/queue} with the group of its partition, or empty if it is unknown */
    Receipt(ReceiptChannel channel, byte[] bytes, String queue) {
        this.queue = queue;
        this.channel = channel;
        this.bytes = bytes;
    }

    /** The message is done. */
    public CompletableFuture<Boolean> ack() {
        return settle(Action.ACK, 0);
    }

    /** The message failed: to be delivered again after the queue's own back-off. */
    public CompletableFuture<Boolean> nack() {
        return settle(Action.REQUEUE, Nack.QUEUE_BACKOFF);
    }

    /**
     * The message failed.
     *
     * @param requeue whether it is delivered again; else it is dead-lettered, or dropped where the queue has no
     *     dead-letter queue
     * @param delayMs before it is delivered again, 0 for at once
     */
    public CompletableFuture<Boolean> nack(boolean requeue, long delayMs) {
        return settle(requeue ? Action.REQUEUE : Action.DISCARD, Math.max(0, delayMs));
    }

    /** The message was not processed: back to its place in the queue at once, without a failure. */
    public CompletableFuture<Boolean> release() {
        return settle(Action.RELEASE, 0);
    }

    /** The work takes longer: the lease ends after this time from now on. */
    public CompletableFuture<Boolean> extend(long leaseMs) {
        return settle(Action.EXTEND, Math.max(0, leaseMs));
    }

    String queue() {
        return queue;
    }

    int partition() {
        return queue.isEmpty()
                ? 0
                : Math.max(0, Partitions.numberIn(QueueAddress.of(queue).group()));
    }

    byte[] bytes() {
        return bytes;
    }

    private CompletableFuture<Boolean> settle(Action action, long delayMs) {
        return channel.settle(bytes, action, delayMs).thenApply(state -> state == State.DONE);
    }

    /** For {@link SluiceClient#receipt}. */
    @Override
    public String toString() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
