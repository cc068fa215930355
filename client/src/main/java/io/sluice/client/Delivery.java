package io.sluice.client;

import io.sluice.protocol.DeadLetter;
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
 * A message in the hands of this consumer until it is acked or given back. Safe for any thread; keeps the frame it came
 * in from being collected.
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
     * A copy of the body, decompressed.
     *
     * @throws DamagedBodyException where it can't be decompressed, or not within {@link ClientOptions#maxBodyBytes}
     */
    public byte[] body() {
        byte[] body = MessageReader.body(messages(), position);
        return isCompressed()
                ? BodyCodec.decompress(
                        body, MessageFormat.uncompressedBytes(messages(), position), consumer.maxBodyBytes())
                : body;
    }

    /** A read-only view of the body as it was sent, without a copy; only of use where publishers don't compress. */
    public ByteBuffer bodyView() {
        return messages().asReadOnlyBuffer().slice(MessageFormat.bodyPosition(messages(), position), bodyBytes());
    }

    /** Length of the body as sent. */
    public int bodyBytes() {
        return MessageReader.bodyBytes(messages(), position);
    }

    /** Length of the whole message as sent: body, key and headers. */
    public int sizeBytes() {
        return MessageFormat.sizeBytes(messages(), position);
    }

    public boolean isCompressed() {
        return (MessageFormat.flags(messages(), position) & MessageFormat.COMPRESSED_LZ4) != 0;
    }

    /** The key, or an empty string. */
    public String key() {
        return MessageFormat.key(messages(), position);
    }

    public Map<String, String> headers() {
        return MessageReader.headers(messages(), position);
    }

    /** Life in the queue that its publisher gave it, 0 for the queue's default. */
    public long ttlMs() {
        return MessageFormat.ttlMs(messages(), position);
    }

    /** 0–9, 4 where its publisher gave none. */
    public int priority() {
        return MessageFormat.priority(messages(), position);
    }

    /** When the message was published, by the server's clock. */
    public long timestampMs() {
        return run.timestampMs();
    }

    /** 1 for the first delivery. */
    public int deliveryCount() {
        return run.deliveryCount();
    }

    /**
     * A copy to publish elsewhere. It has the body as it was sent, and what other protocols keep with a message, such
     * as the timestamp of a Kafka record. It lacks the history of a dead letter.
     */
    public Message toMessage() {
        int flags = MessageFormat.flags(messages(), position);
        return new Message(
                MessageReader.body(messages(), position),
                key(),
                headers(),
                ttlMs(),
                MessageFormat.delayMs(messages(), position, Message.QUEUE_DELAY),
                (flags & MessageFormat.HAS_PRIORITY) == 0
                        ? Message.NO_PRIORITY
                        : MessageFormat.widePriority(messages(), position),
                isCompressed() ? MessageFormat.uncompressedBytes(messages(), position) : Message.NOT_COMPRESSED,
                MessageReader.origin(messages(), position));
    }

    /** From where the message came to this queue, and why, if this is a dead-letter queue; else null. */
    public @Nullable DeadLetter deadLetter() {
        return run.deadLetter();
    }

    /** Its place in a stream, from 1 on; 0 in a queue of another form. */
    public long offset() {
        return run.firstOffset() == 0 ? 0 : run.firstOffset() + tag - run.firstTag();
    }

    /** The partition of its queue, from 0 on. Each partition has its own offsets. */
    public int partition() {
        return run.partition();
    }

    /** Number of this delivery to its consumer. */
    public long tag() {
        return tag;
    }

    /**
     * Answers a request, at most once and without blocking. This does not ack the request. If the server refuses the
     * reply, the client's listener is told.
     *
     * @throws IllegalArgumentException if this message has no header {@code reply-to}
     */
    public void reply(Message reply) {
        consumer.replies().reply(headers().get(SendReply.HEADER), reply);
    }

    ReplyChannel replies() {
        return consumer.replies();
    }

    /** The message is done. */
    public void ack() {
        decided = true;
        consumer.ack(run.generation(), tag, tag);
    }

    /**
     * As {@link #ack}; done when the server has applied it, after which the message is never delivered again. In a
     * queue with order by key, one exception: where an earlier message of its key was given back, this one went back
     * too, and comes again.
     *
     * <p>Fails with {@code NOT_FOUND} if the consumer has lost the message already, and with {@code UNAVAILABLE} if the
     * consumer ended or lost its place before the server answered: then the message may be delivered again. Dependents
     * run on the client's event loop and must not block.
     */
    public CompletableFuture<Void> ackConfirmed() {
        decided = true;
        return consumer.ackConfirmed(run.generation(), tag);
    }

    /** The message failed: to be delivered again after the queue's own back-off. */
    public void nack() {
        giveBack(Outcome.REQUEUE, Nack.QUEUE_BACKOFF);
    }

    /**
     * The message was not processed: back to its place in the queue at once. This counts as a delivery, but not as a
     * failure.
     */
    public void release() {
        giveBack(Outcome.RELEASE, 0);
    }

    /**
     * The message failed.
     *
     * @param requeue whether it is delivered again; else it is dead-lettered, or dropped where the queue has no
     *     dead-letter queue
     * @param delayMs before it is delivered again, 0 for at once
     */
    public void nack(boolean requeue, long delayMs) {
        giveBack(requeue ? Outcome.REQUEUE : Outcome.DISCARD, Math.max(0, delayMs));
    }

    private void giveBack(Outcome outcome, long delayMs) {
        decided = true;
        consumer.giveBack(this, outcome, delayMs);
    }

    /** The handler threw: unless it had decided about the message. */
    void failUndecided() {
        if (!decided) {
            nack();
        }
    }

    /** Whether the server still takes a decision about it. */
    boolean isHeld() {
        return consumer.holds(run) && !withdrawn;
    }

    /** It has left the inbox, but waits for the work on an earlier message of its key. */
    synchronized void waitForKey() {
        waitsForKey = true;
    }

    /** Ends that wait. Returns whether the work may start. */
    synchronized boolean start() {
        waitsForKey = false;
        return isHeld();
    }

    /** An ack timeout returns it to its queue. Returns whether the application has started it. */
    synchronized boolean withdraw() {
        withdrawn = true;
        return !waitsForKey;
    }

    /** Done when the server has applied the decisions so far. */
    CompletableFuture<Void> applied() {
        return consumer.applied(run.generation());
    }

    /** Of the subscription that the tag belongs to. */
    long generation() {
        return run.generation();
    }

    /** See {@link DeliveredRun}. */
    long settledFrames() {
        return run.settledFrames();
    }

    /** This message alone. */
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
