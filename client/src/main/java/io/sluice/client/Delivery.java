package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.SendReply;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message that was delivered to a {@link Consumer}. It stays unacked until the application acks, nacks or releases
 * it. This object refers to the frame in which the message arrived, and so prevents the garbage collection of that
 * frame. Safe for any thread.
 *
 * <p>{@link #ack} and {@link #nack} never block. They have no effect if the consumer had to subscribe again after a
 * long loss of the connection: the message is then redelivered.
 */
public final class Delivery {
    private final Consumer consumer;
    private final DeliveredRun run;
    private final int position;
    private final long tag;
    private volatile boolean decided;
    private boolean waitsForKey;
    private volatile boolean withdrawn;

    Delivery(Consumer consumer, DeliveredRun run, int position, long tag) {
        this.consumer = consumer;
        this.run = run;
        this.position = position;
        this.tag = tag;
    }

    /**
     * Returns a copy of the body, decompressed.
     *
     * @throws DamagedBodyException if the body cannot be decompressed, or its decompressed size exceeds
     *     {@link ClientOptions#maxBodyBytes}
     */
    public byte[] body() {
        byte[] body = MessageReader.body(messages(), position);
        return isCompressed()
                ? BodyCodec.decompress(
                        body, MessageFormat.uncompressedBytes(messages(), position), consumer.maxBodyBytes())
                : body;
    }

    /** Returns a read-only view of the body as it was sent, without copying it. A compressed body stays compressed. */
    public ByteBuffer bodyView() {
        return messages().asReadOnlyBuffer().slice(MessageFormat.bodyPosition(messages(), position), bodyBytes());
    }

    /** Returns the length of the body as it was sent. */
    public int bodyBytes() {
        return MessageReader.bodyBytes(messages(), position);
    }

    /** Returns the length of the whole message as it was sent, including the message key and the headers. */
    public int sizeBytes() {
        return MessageFormat.sizeBytes(messages(), position);
    }

    public boolean isCompressed() {
        return (MessageFormat.flags(messages(), position) & MessageFormat.COMPRESSED_LZ4) != 0;
    }

    /** Returns the message key, or an empty string. */
    public String key() {
        return MessageFormat.key(messages(), position);
    }

    public Map<String, String> headers() {
        return MessageReader.headers(messages(), position);
    }

    /** Returns the time to live that the publisher set, or 0 if the queue's default applies. */
    public long ttlMs() {
        return MessageFormat.ttlMs(messages(), position);
    }

    /** Returns the priority, from 0 to 9. It is 4 if the publisher set none. */
    public int priority() {
        return MessageFormat.priority(messages(), position);
    }

    /** Returns when the message was published, by the server's clock. */
    public long timestampMs() {
        return run.timestampMs();
    }

    /** Returns how often the message has been delivered, which is 1 for the first delivery. */
    public int deliveryCount() {
        return run.deliveryCount();
    }

    /**
     * Returns a copy that can be published elsewhere. The copy has the body as it was sent, and the metadata of other
     * protocols, such as the timestamp of a Kafka record. It does not have the history of a dead letter, or the
     * headers of its {@link #lastFailure}.
     */
    public Message toMessage() {
        int flags = MessageFormat.flags(messages(), position);
        Map<String, String> headers = LastFailure.removeFrom(headers());
        return new Message(
                MessageReader.body(messages(), position),
                key(),
                headers,
                ttlMs(),
                MessageFormat.delayMs(messages(), position, Message.QUEUE_DELAY),
                (flags & MessageFormat.HAS_PRIORITY) == 0
                        ? Message.NO_PRIORITY
                        : MessageFormat.widePriority(messages(), position),
                isCompressed() ? MessageFormat.uncompressedBytes(messages(), position) : Message.NOT_COMPRESSED,
                MessageReader.origin(messages(), position));
    }

    /** Returns the queue that this dead letter came from and the reason, or null if this is not a dead letter. */
    public @Nullable DeadLetter deadLetter() {
        return run.deadLetter();
    }

    /** Returns why the message last failed, here or before it was dead-lettered, or null if no reason was given. */
    public @Nullable LastFailure lastFailure() {
        return LastFailure.of(headers());
    }

    /** Returns the offset of the message in its stream, starting at 1. Returns 0 for other queue types. */
    public long offset() {
        return run.firstOffset() == 0 ? 0 : run.firstOffset() + tag - run.firstTag();
    }

    /** Returns the message's partition, starting at 0. Each partition has its own offsets. */
    public int partition() {
        return run.partition();
    }

    /** Returns the number of this delivery within its consumer. */
    public long tag() {
        return tag;
    }

    /**
     * Sends a reply to this request, without blocking. The reply is delivered at most once. This does not ack the
     * request. If the server refuses the reply, the client's listener receives the error.
     *
     * @throws IllegalArgumentException if this message has no header {@code reply-to}
     */
    public void reply(Message reply) {
        consumer.replies().reply(headers().get(SendReply.HEADER), reply);
    }

    ReplyChannel replies() {
        return consumer.replies();
    }

    /** Acks the message, which marks it as processed. */
    public void ack() {
        decided = true;
        consumer.ack(run.generation(), tag, tag);
    }

    /**
     * Acks the message, and returns a future that completes when the server has applied the ack. The message is then
     * never delivered again. There is one exception, in a queue with order by key: if an earlier message with the same
     * message key was requeued, this message was requeued with it, and is redelivered.
     *
     * <p>The future fails with {@code NOT_FOUND} if the consumer has lost the message already. It fails with
     * {@code UNAVAILABLE} if the consumer ended or had to subscribe again before the server responded. The message may
     * then be redelivered. Dependent stages run on the client's event loop and must not block.
     */
    public CompletableFuture<Void> ackConfirmed() {
        decided = true;
        return consumer.ackConfirmed(run.generation(), tag);
    }

    /** Reports that the message has failed. It is redelivered after the queue's back-off. */
    public void nack() {
        nack("");
    }

    /**
     * As {@link #nack()}, with a reason that stays with the message as its {@link #lastFailure}. The reason becomes one
     * line of at most {@link LastFailure#MAX_REASON_BYTES}. A server before format version 7 ignores it.
     */
    public void nack(String reason) {
        nackMessage(Outcome.REQUEUE, Nack.QUEUE_BACKOFF, reason);
    }

    /** As {@link #nack(String)}, with {@link #reasonOf} the exception. */
    public void nack(Throwable cause) {
        nack(reasonOf(cause));
    }

    /**
     * Returns the reason that this client gives for an exception: its type and message. It is empty if {@link
     * ClientOptions.Builder#exceptionReasons} is off.
     */
    public String reasonOf(Throwable cause) {
        return consumer.reasonOf(cause);
    }

    /** Dead-letters the message with this reason, or drops it if the queue has no dead-letter queue. */
    public void discard(String reason) {
        nack(/* requeue= */ false, /* delayMs= */ 0, reason);
    }

    /**
     * Returns the message unprocessed to its position in the queue, at once. This counts as a delivery, but not as a
     * failure.
     */
    public void release() {
        nackMessage(Outcome.RELEASE, 0, "");
    }

    /**
     * Reports that the message has failed.
     *
     * @param requeue whether the message is redelivered; if not, it is dead-lettered, or dropped if the queue has no
     *     dead-letter queue
     * @param delayMs the delay before the redelivery, or 0 for none
     */
    public void nack(boolean requeue, long delayMs) {
        nack(requeue, delayMs, "");
    }

    /** As {@link #nack(boolean, long)}, with a reason as in {@link #nack(String)}. */
    public void nack(boolean requeue, long delayMs, String reason) {
        nackMessage(requeue ? Outcome.REQUEUE : Outcome.DISCARD, Math.max(0, delayMs), reason);
    }

    private void nackMessage(Outcome outcome, long delayMs, @Nullable String reason) {
        decided = true;
        // Applications pass the message of an exception, which may be null.
        consumer.nackMessage(this, outcome, delayMs, reason == null ? "" : reason);
    }

    /** Nacks the message after its handler threw, unless the handler had settled it. */
    void failUndecided(Throwable thrown) {
        if (!decided) {
            nack(thrown);
        }
    }

    /** Returns whether the message is still checked out to this consumer, so that a settlement has an effect. */
    boolean isCheckedOut() {
        return consumer.isCheckedOut(run) && !withdrawn;
    }

    /** Marks that the message waits in {@link ConcurrentWork} for an earlier message of its message key. */
    synchronized void waitForKey() {
        waitsForKey = true;
    }

    /** Ends the wait of {@link #waitForKey}. Returns whether the work on the message may start. */
    synchronized boolean start() {
        waitsForKey = false;
        return isCheckedOut();
    }

    /** Marks the message as requeued after an ack timeout. Returns whether the application has started it. */
    synchronized boolean withdraw() {
        withdrawn = true;
        return !waitsForKey;
    }

    /** Returns a future that completes when the server has applied the consumer's settlements so far. */
    CompletableFuture<Void> applied() {
        return consumer.applied(run.generation());
    }

    /** Returns the number that increases whenever the consumer subscribes again, as of this delivery. */
    long generation() {
        return run.generation();
    }

    /**
     * Returns how many of the consumer's ACK and NACK frames the server had applied when it dispatched this message.
     */
    long settledFrames() {
        return run.settledFrames();
    }

    /** Returns a batch that contains only this message. */
    DeliveryBatch asBatch() {
        ByteBuffer message = messages().slice(position, MessageFormat.sizeBytes(messages(), position));
        return new DeliveryBatch(
                consumer,
                new DeliveredRun(
                        run.generation(),
                        tag,
                        1,
                        run.deliveryCount(),
                        run.timestampMs(),
                        run.settledFrames(),
                        run.deadLetter(),
                        message,
                        offset(),
                        partition()));
    }

    private ByteBuffer messages() {
        return run.messages();
    }
}
