package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.TagSettlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A set of acks and publishes that take effect together or not at all. A program that acks a message and publishes its
 * results in one transaction stores those results exactly once, whatever fails.
 *
 * <p>All messages to ack must be in one shard, and in one partition. Results may go to any queue of the tenant. Results
 * for another shard arrive shortly after the commit.
 *
 * <p>Nothing is sent before {@link #commit}. To roll back, drop this object.
 *
 * <p><em>Confined to:</em> one thread.
 */
public final class Transaction {

    private final ClientSession session;
    private final PublisherOptions options;
    private final Function<String, Publisher> publishers;
    private final boolean ofPublisher;
    private final List<byte[]> receipts = new ArrayList<>();
    private final List<DeliveryBatch> deliveries = new ArrayList<>();
    private final List<Addressed> messages = new ArrayList<>();
    private String ackedQueue = "";
    private boolean namesGroups;
    private int bytes;

    /** A message, and the queue that it goes to. */
    record Addressed(String queue, Message message, int bodyCrc) {}

    /**
     * The immutable content of a transaction that is being committed.
     *
     * @param deliveries the batches to ack; null if an atomic PUBLISH is enough, which servers of all releases accept
     */
    record Content(
            List<byte[]> receipts,
            List<Addressed> messages,
            int bytes,
            @Nullable List<DeliveryBatch> deliveries) {

        /** Returns how many sequence numbers the transaction uses. */
        int count() {
            return deliveries == null ? messages.size() : 1;
        }

        PublishBatch batch(long firstSequence) {
            PublishBatch batch = new PublishBatch(firstSequence, bytes, receipts, deliveries);
            messages.forEach(each -> batch.append(each.queue(), each.message(), each.bodyCrc()));
            return batch;
        }
    }

    /**
     * @param publishers finds the publisher that commits, by the address of the first queue that is acked or published
     *     to
     * @param ofPublisher whether the transaction belongs to one publisher, so that a queue's name needs no group
     */
    Transaction(
            ClientSession session,
            PublisherOptions options,
            Function<String, Publisher> publishers,
            boolean ofPublisher) {
        this.session = session;
        this.options = options;
        this.publishers = publishers;
        this.ofPublisher = ofPublisher;
    }

    /**
     * Acks a message of a {@link Receiver} with this transaction.
     *
     * @throws IllegalStateException if the transaction has 1,024 receipts already
     */
    public Transaction ack(Receipt receipt) {
        if (receipts.size() == SettleReceipts.MAX_RECEIPTS) {
            throw new IllegalStateException("a transaction acks at most " + receipts.size() + " messages");
        }
        receipts.add(receipt.bytes());
        ackedQueue = ackedQueue.isEmpty() ? receipt.queue() : ackedQueue;
        return this;
    }

    /**
     * Acks a message of a {@link Consumer} with this transaction. Do not settle the message yourself unless the commit
     * has failed.
     *
     * @throws IllegalArgumentException if the consumer has {@code autoAck}, or belongs to another client
     * @throws IllegalStateException if the transaction has 1,024 deliveries or batches already
     */
    public Transaction ack(Delivery delivery) {
        return ack(delivery.asBatch());
    }

    /** As {@link #ack(Delivery)}, for all messages of a batch. */
    public Transaction ack(DeliveryBatch batch) {
        if (!batch.consumer().mayTransactOn(session)) {
            throw new IllegalArgumentException("a transaction cannot ack for the " + batch.consumer()
                    + ": turn its autoAck off, and use the same client for both");
        }
        if (deliveries.size() == TagSettlement.MAX_COUNT) {
            throw new IllegalStateException(
                    "a transaction acks at most " + deliveries.size() + " deliveries or batches");
        }
        deliveries.add(batch);
        ackedQueue = ackedQueue.isEmpty() ? Partitions.queue(batch.consumer().queue(), batch.partition()) : ackedQueue;
        return this;
    }

    /**
     * Publishes a message with this transaction.
     *
     * @param queue {@code group/queue}; in a transaction of a {@link Publisher}, also the name of a queue of its group
     * @throws IllegalArgumentException if the name or the message is invalid, or the transaction would have too many
     *     messages or bytes
     */
    public Transaction publish(String queue, Message message) {
        int maxMessages = Math.min(Publish.MAX_SECTIONS, options.windowMessages());
        int maxBytes = Math.max(1, session.maxMessageBytes() / 2);
        Message toSend = BodyCodec.compress(message, options.compressAboveBytes());
        boolean withGroup = !ofPublisher || queue.contains("/");
        String problem = withGroup ? QueueAddress.problem(queue) : Names.queueProblem(queue);
        // The copy of another protocol's message may have that protocol's many headers.
        boolean wide = toSend.origin() != null && session.has(Features.WIDE_MESSAGES);
        MessageBounds bounds = wide ? MessageBounds.WIDE : MessageBounds.NARROW;
        problem = problem == null ? MessageWriter.problem(toSend, bounds) : problem;
        int size = problem == null ? MessageWriter.sizeBytes(toSend) : 0;
        if (problem == null && (bytes + size > maxBytes || messages.size() == maxMessages)) {
            problem = "a transaction has at most " + maxMessages + " messages and " + maxBytes + " bytes";
        }
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        messages.add(new Addressed(queue, toSend, MessageWriter.crc(toSend.body())));
        namesGroups |= withGroup;
        bytes += size;
        return this;
    }

    /**
     * Commits all acks and publishes of this transaction, or none of them.
     *
     * <p>The future fails with a {@link PublishRejectedException}. {@code CONFLICT} means that a message to ack is no
     * longer yours, or was acked before: drop your results. The client then releases the transaction's deliveries.
     * After any other code, the messages to ack are still yours: nack or release them, or commit again.
     *
     * @return a future that completes when the transaction is on disk on a majority of the replicas
     * @throws IllegalStateException if the transaction is empty
     */
    public CompletableFuture<Confirmation> commit() {
        if (messages.isEmpty() && receipts.isEmpty() && deliveries.isEmpty()) {
            throw new IllegalStateException("the transaction is empty: ack or publish a message in it");
        }
        boolean plain = !namesGroups && deliveries.isEmpty() && !messages.isEmpty();
        if (!plain && !session.has(Features.TRANSACTIONS)) {
            return refused(ErrorCode.FORBIDDEN, ClientSession.unsupported("such transactions"));
        }
        Publisher publisher;
        try {
            publisher = publishers.apply(
                    ackedQueue.isEmpty() && !messages.isEmpty()
                            ? messages.get(0).queue()
                            : ackedQueue);
        } catch (SluiceException e) {
            return refused(e.code(), String.valueOf(e.getMessage()));
        }
        List<DeliveryBatch> acked = List.copyOf(deliveries);
        CompletableFuture<Confirmation> outcome = publisher.commit(
                new Content(List.copyOf(receipts), List.copyOf(messages), bytes, plain ? null : acked));
        if (acked.isEmpty()) {
            return outcome;
        }
        // Return a separate future, because the deliveries need the outcome even if the application cancels its future
        // or times out.
        CompletableFuture<Confirmation> result = new CompletableFuture<>();
        acked.forEach(batch -> batch.consumer().committing(batch, outcome));
        var unused = outcome.handle(
                (done, failure) -> failure == null ? result.complete(done) : result.completeExceptionally(failure));
        return result;
    }

    private static CompletableFuture<Confirmation> refused(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new PublishRejectedException(code, message, 0));
    }
}
