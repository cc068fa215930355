package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Names;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.frame.SendReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages to the queues of one queue group, in order. It retransmits unconfirmed messages after a reconnect,
 * and the server drops the duplicates, so each confirmed message is stored exactly once. A message's <em>outcome</em>
 * is its confirm or its rejection, and the <em>window</em> limits the messages that have none yet.
 *
 * <p><em>Invariants:</em> every accepted message gets one outcome. Outcomes arrive in the order of the sequence
 * numbers, unless some messages are rejected. In a queue with partitions, messages and outcomes keep their order for
 * each message key. Safe for any thread.
 */
public final class Publisher implements AutoCloseable {
    private static final long CLOSE_WAIT_MS = 30_000;

    private final ClientSession session;
    private final ProducerChannel channel;
    private final PublisherOptions options;
    private final java.util.function.Consumer<Publisher> onClose;

    Publisher(
            ClientSession session,
            ProducerChannel channel,
            PublisherOptions options,
            java.util.function.Consumer<Publisher> onClose) {
        this.session = session;
        this.channel = channel;
        this.options = options;
        this.onClose = onClose;
    }

    /**
     * Publishes a message. If the window is full, this method blocks or the message is rejected, depending on
     * {@link PublisherOptions#blockWhenFull}.
     *
     * @param queue the name of a queue of the group
     * @return a future that completes when the message is on disk on a majority of its replicas, or fails with
     *     {@link PublishRejectedException}
     */
    public CompletableFuture<Confirmation> publish(String queue, Message message) {
        Pending pending = new Pending();
        publish(queue, message, pending);
        return pending;
    }

    /**
     * As {@link #publish(String, Message)}, without allocating a future for each message. If the client itself rejects
     * the message, it calls the callback at once, with the sequence number 0.
     */
    public void publish(String queue, Message message, PublishCallback callback) {
        Message toSend = compressed(message);
        int bytes = MessageWriter.sizeBytes(toSend);
        PublishRejectedException refusal = check(queue, toSend, bytes);
        if (refusal == null) {
            refusal = channel.partitions()
                    .bufferFor(queue, toSend)
                    .append(queue, toSend, MessageWriter.crc(toSend.body()), bytes, callback);
        }
        if (refusal != null) {
            callback.onOutcome(0, refusal);
        }
    }

    /**
     * Publishes a message that enters its queue after the delay, unless {@link SluiceClient#cancel} comes first.
     *
     * @return the generated id, once the message is on disk; fails as {@link #publish(String, Message)} does
     */
    public CompletableFuture<String> schedule(String queue, Message message, Duration delay) {
        return defer(queue, message, Deferral.afterDelay(newId(), delay.toMillis()));
    }

    /** As {@link #schedule(String, Message, Duration)}, at a time of the server's clock. A past time means at once. */
    public CompletableFuture<String> schedule(String queue, Message message, Instant time) {
        return defer(queue, message, Deferral.atTime(newId(), time.toEpochMilli()));
    }

    /**
     * Publishes a message that enters its queue only when it is {@linkplain SluiceClient#commit committed}.
     *
     * @param owner the name of the {@linkplain SluiceClient#checker checkers} that commit or roll back the message if
     *     this program does not
     * @return the generated id, once the message is on disk; fails as {@link #publish(String, Message)} does
     */
    public CompletableFuture<String> prepare(String queue, Message message, String owner) {
        return defer(queue, message, Deferral.prepared(newId(), owner, Deferral.DEFAULT_CHECK_AFTER_MS));
    }

    /**
     * Schedules or prepares a message under an id that the caller chooses. The deferral can also specify a partition,
     * and the time of the first check.
     *
     * @return the id, once the message is on disk; fails with {@code ALREADY_EXISTS} if a message waits under that id
     */
    public CompletableFuture<String> defer(String queue, Message message, Deferral deferral) {
        Pending pending = new Pending();
        defer(queue, message, new Deferring(deferral, null), pending);
        return pending.thenApply(confirmed -> deferral.id());
    }

    /**
     * Schedules a message in place of the one that waits under the deferral's id, if there is one, in one step.
     *
     * @return {@code REPLACED}, {@code SCHEDULED} if none waited, or rarely {@code STORED}
     */
    public CompletableFuture<ScheduleOutcome> replace(String queue, Message message, Deferral deferral) {
        return put(queue, message, new Deferring(deferral, ScheduleSection.ONCE));
    }

    /**
     * Stores a schedule that sends a copy of the message to the queue at each due time, until it is
     * {@linkplain SluiceClient#cancel cancelled}. A schedule with that id is replaced. It keeps its next due time if
     * the repetition is the same, so each instance of an application can call this at its start.
     *
     * @return as {@link #replace}
     */
    public CompletableFuture<ScheduleOutcome> repeat(String queue, Message message, String id, Repetition repetition) {
        return put(queue, message, Deferring.repeating(id, repetition));
    }

    private CompletableFuture<ScheduleOutcome> put(String queue, Message message, Deferring deferring) {
        Pending pending = new Pending();
        defer(queue, message, deferring, pending);
        return pending.thenApply(confirmed -> deferring.outcome());
    }

    static String newId() {
        return UUID.randomUUID().toString();
    }

    /**
     * Publishes a scheduled or prepared message. The server keeps such messages with partition 0 until they are due, so
     * this never sends one directly to its partition.
     */
    void defer(String queue, Message message, Deferring deferring, PublishCallback callback) {
        Message toSend = compressed(message);
        PublishRejectedException refusal = deferring.refusal(session);
        if (refusal == null) {
            refusal = check(queue, toSend, MessageWriter.sizeBytes(toSend) + deferring.sizeBytes());
        }
        if (refusal == null) {
            ByteBuf encoded = Unpooled.wrappedBuffer(deferring.attachTo(MessageWriter.toBuffer(toSend)));
            refusal = channel.buffer().appendDeferred(queue, encoded, deferring, callback);
        }
        if (refusal != null) {
            callback.onOutcome(0, refusal);
        }
    }

    /**
     * Begins a transaction, whose messages are stored together or not at all. It can also ack the messages from which
     * they were derived.
     */
    public Transaction transaction() {
        return new Transaction(session, options, queue -> this, true);
    }

    boolean hasEnded() {
        return channel.buffer().hasFailed();
    }

    /**
     * Publishes a request, and returns a future of the first reply. Never blocks. Dependent stages run on the client's
     * event loop and must not block.
     *
     * @return a future that fails with {@link TimeoutException} if no reply arrives in time, with
     *     {@link PublishRejectedException} if the request is rejected, and with {@link SluiceException} if the
     *     connection ends first
     */
    public CompletableFuture<ReplyMessage> request(String queue, Message message, long timeoutMs) {
        return request(queue, message, timeoutMs, (addressed, callback) -> publish(queue, addressed, callback));
    }

    /** @param publish publishes the request in place of this publisher, on the event loop */
    CompletableFuture<ReplyMessage> request(
            String queue, Message message, long timeoutMs, BiConsumer<Message, PublishCallback> publish) {
        return ask(message, 1, timeoutMs, false, publish)
                .thenCompose(replies -> replies.isEmpty()
                        ? CompletableFuture.failedFuture(new TimeoutException("no reply from " + queue + " within "
                                + timeoutMs + " ms" + session.waitTimer().explain(timeoutMs)))
                        : CompletableFuture.completedFuture(replies.get(0)));
    }

    /** As {@link #request}, but completes with {@code count} replies, or with fewer or none after the timeout. */
    public CompletableFuture<List<ReplyMessage>> requestMany(String queue, Message message, int count, long timeoutMs) {
        return ask(message, count, timeoutMs, false, (addressed, callback) -> publish(queue, addressed, callback));
    }

    /**
     * As {@link #requestMany}, but the timeout for the replies begins when the request is stored. The wait for that
     * confirm is limited as by {@link SluiceClient#orTimeoutUnlessHeld}, and fails with {@link SluiceException}.
     */
    public CompletableFuture<List<ReplyMessage>> requestPatiently(
            String queue, Message message, int count, long timeoutMs) {
        return ask(message, count, timeoutMs, true, (addressed, callback) -> publish(queue, addressed, callback));
    }

    private CompletableFuture<List<ReplyMessage>> ask(
            Message message, int count, long timeoutMs, boolean patient, BiConsumer<Message, PublishCallback> publish) {
        Message toSend = compressed(message);
        boolean wantsOutcome = "true".equals(message.headers().get(Interchange.OUTCOME_TO));
        return session.replies().ask(count, timeoutMs, patient, (address, callback) -> {
            Message request = toSend.withHeader(SendReply.HEADER, address);
            if (!wantsOutcome) {
                publish.accept(request, callback);
                return;
            }
            publish.accept(Interchange.wantingOutcome(request, session.maxMessageBytes()), (sequence, rejection) -> {
                if (rejection != null && rejection.code() == ErrorCode.TOO_LARGE) {
                    // The added header may exceed the tenant's size limit, which the client cannot check.
                    session.onLoop(() -> publish.accept(Interchange.wantingOutcome(request, 0), callback));
                } else {
                    callback.onOutcome(sequence, rejection);
                }
            });
        });
    }

    /** As {@link #requestMany}, with all replies that arrive before the timeout, up to 10,000. */
    public CompletableFuture<List<ReplyMessage>> requestAll(String queue, Message message, long timeoutMs) {
        return requestMany(queue, message, ReplyChannel.MAX_REPLIES, timeoutMs);
    }

    private Message compressed(Message message) {
        return BodyCodec.compress(message, options.compressAboveBytes());
    }

    CompletableFuture<Confirmation> commit(Transaction.Content content) {
        Pending pending = new Pending();
        channel.partitions().beforeCommit(content);
        PublishRejectedException refusal = channel.buffer().append(content, pending);
        if (refusal != null) {
            pending.onOutcome(0, refusal);
        } else {
            session.receipts().keepUntil(content.receipts(), pending);
        }
        return pending;
    }

    private @Nullable PublishRejectedException check(String queue, Message message, int bytes) {
        if (!Names.isValidQueue(queue)) {
            return new PublishRejectedException(ErrorCode.BAD_FRAME, String.valueOf(Names.queueProblem(queue)), 0);
        }
        String problem = MessageWriter.problem(message);
        if (problem != null) {
            return new PublishRejectedException(ErrorCode.BAD_FRAME, problem, 0);
        }
        if (bytes > session.maxMessageBytes()) {
            return new PublishRejectedException(
                    ErrorCode.TOO_LARGE,
                    "message of " + bytes + " bytes, the server accepts at most " + session.maxMessageBytes(),
                    0);
        }
        return null;
    }

    /**
     * Waits until every message published so far has an outcome. On the client's event loop, it does not wait.
     *
     * @return whether all outcomes arrived before the timeout
     */
    public boolean awaitOutcomes(long timeoutMs) throws InterruptedException {
        return channel.buffer().awaitOutcomes(timeoutMs);
    }

    /**
     * Stops publishing. Messages that have not been sent yet fail, and are not stored. Messages that have been sent
     * still get their outcomes. Further messages are rejected.
     */
    public void cancelUnsent() {
        channel.buffer().cancelUnsent();
        channel.partitions().stop().forEach(each -> each.buffer().cancelUnsent());
    }

    /** Starts the timeout of {@link #close}, for a caller that must not block and that publishes no further message. */
    WaitTimer.Wait beginCloseWait() {
        return channel.buffer().beginWait(CLOSE_WAIT_MS);
    }

    /**
     * Waits for all outcomes, even while the publisher is throttled, and then closes it. The remaining messages fail
     * after 30 s in which no outcome arrived and the server did not delay this client. Messages that are published
     * meanwhile do not prolong the wait beyond 30 s. To close sooner, call {@link #cancelUnsent} first. On the client's
     * event loop, this method does not wait.
     */
    @Override
    public void close() {
        onClose.accept(this);
        if (session.callbacks().isClosed()) {
            return;
        }
        try {
            if (!session.isLoop()) {
                channel.buffer().awaitClose(CLOSE_WAIT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        session.onLoop(() -> {
            channel.end(ErrorCode.UNAVAILABLE, "the publisher was closed");
            ended.complete(null);
        });
        if (!session.isLoop()) {
            ended.join();
        }
    }

    private static final class Pending extends CompletableFuture<Confirmation> implements PublishCallback {
        @Override
        public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
            if (rejection == null) {
                complete(new Confirmation(sequence));
            } else {
                completeExceptionally(rejection);
            }
        }
    }
}
