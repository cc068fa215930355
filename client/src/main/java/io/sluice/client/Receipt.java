package io.sluice.client;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acks, nacks or releases (<em>settles</em>) one message that a {@link Receiver} has received. Any client of the tenant
 * can use the receipt, through any node. After the lease has expired, {@link #ack} still takes effect until another
 * client receives the message.
 *
 * <p>No method blocks. Each future completes when the settlement is on disk. Its value is {@code false} if the message
 * was settled before, or another client has it. It is also {@code false} if the settlement had to be retransmitted
 * because the first response was lost with a connection. The future fails with a {@link SluiceException} if the server
 * refuses, or the client is closed. Dependent stages run on the client's event loop and must not block. Safe for any
 * thread.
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

    /** Acks the message, which marks it as processed. */
    public CompletableFuture<Boolean> ack() {
        return settle(Action.ACK, 0);
    }

    /** Reports that the message has failed. It is redelivered after the queue's back-off. */
    public CompletableFuture<Boolean> nack() {
        return nack("");
    }

    /**
     * As {@link #nack()}, with a reason as in {@link Delivery#nack(String)}. A nack after the end of the lease does not
     * store its reason.
     */
    public CompletableFuture<Boolean> nack(String reason) {
        return settle(Action.REQUEUE, Nack.QUEUE_BACKOFF, reason);
    }

    /** As {@link Delivery#nack(Throwable)}. */
    public CompletableFuture<Boolean> nack(Throwable cause) {
        return nack(channel.reasonOf(cause));
    }

    /** As {@link Delivery#discard}. */
    public CompletableFuture<Boolean> discard(String reason) {
        return settle(Action.DISCARD, 0, reason);
    }

    /**
     * Reports that the message has failed.
     *
     * @param requeue whether the message is redelivered; if not, it is dead-lettered, or dropped if the queue has no
     *     dead-letter queue
     * @param delayMs the delay before the redelivery, or 0 for none
     */
    public CompletableFuture<Boolean> nack(boolean requeue, long delayMs) {
        return nack(requeue, delayMs, "");
    }

    /** As {@link #nack(boolean, long)}, with a reason as in {@link #nack(String)}. */
    public CompletableFuture<Boolean> nack(boolean requeue, long delayMs, String reason) {
        return settle(requeue ? Action.REQUEUE : Action.DISCARD, Math.max(0, delayMs), reason);
    }

    /** Returns the message unprocessed to its position in the queue, at once. This does not count as a failure. */
    public CompletableFuture<Boolean> release() {
        return settle(Action.RELEASE, 0);
    }

    /** Extends the lease, so that it expires {@code leaseMs} from now. */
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
        return settle(action, delayMs, "");
    }

    private CompletableFuture<Boolean> settle(Action action, long delayMs, @Nullable String reason) {
        return channel.settle(bytes, action, delayMs, reason == null ? "" : LastFailure.clean(reason))
                .thenApply(state -> state == State.DONE);
    }

    /** Returns the receipt as text, which {@link SluiceClient#receipt} accepts. */
    @Override
    public String toString() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
