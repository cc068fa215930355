package io.sluice.client;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Names;
import io.sluice.protocol.frame.SettleReceipts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Messages that are stored together or not at all, and messages of a {@link Receiver} that are acked with them. So the
 * results of a message are there once, whatever fails on the way.
 *
 * <p>Nothing happens before {@link #commit}. <em>Confined to:</em> one thread.
 */
public final class Transaction {
    private final Publisher publisher;
    private final int maxMessages;
    private final int maxBytes;
    private final List<byte[]> receipts = new ArrayList<>();
    private final List<Addressed> messages = new ArrayList<>();
    private int bytes;

    /** A message, and the queue that it goes to. */
    record Addressed(String queue, Message message, int bodyCrc) {}

    /** What is committed. */
    record Content(List<byte[]> receipts, List<Addressed> messages, int bytes) {
        int count() {
            return messages.size();
        }

        PublishBatch batch(long firstSequence) {
            PublishBatch batch = new PublishBatch(firstSequence, bytes, receipts);
            messages.forEach(each -> batch.append(each.queue(), each.message(), each.bodyCrc()));
            return batch;
        }
    }

    Transaction(Publisher publisher, int maxMessages, int maxBytes) {
        this.publisher = publisher;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /**
     * Acks a message with this transaction. Its queue may be in another group than the publisher's.
     *
     * @throws IllegalStateException when there are 1,024 already
     */
    public Transaction ack(Receipt receipt) {
        if (receipts.size() == SettleReceipts.MAX_RECEIPTS) {
            throw new IllegalStateException("a transaction acks at most " + receipts.size() + " messages");
        }
        receipts.add(receipt.bytes());
        return this;
    }

    /**
     * Publishes a message with this transaction.
     *
     * @param queue name of a queue of the publisher's group
     * @throws IllegalArgumentException for a wrong name or message, or when there is too much in the transaction
     */
    public Transaction publish(String queue, Message message) {
        Message toSend = publisher.compressed(message);
        String problem = Names.isValidQueue(queue) ? MessageWriter.problem(toSend) : Names.queueProblem(queue);
        int size = problem == null ? MessageWriter.sizeBytes(toSend) : 0;
        if (problem == null && (bytes + size > maxBytes || messages.size() == maxMessages)) {
            problem = "a transaction has at most " + maxMessages + " messages and " + maxBytes + " bytes";
        }
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        messages.add(new Addressed(queue, toSend, MessageWriter.crc(toSend.body())));
        bytes += size;
        return this;
    }

    /**
     * Does all of it, or nothing.
     *
     * <p>It fails with a {@link PublishRejectedException}. {@code CONFLICT} means that another client has one of the
     * messages to ack, or that they were acked before: drop your results. After any other code the messages to ack are
     * still yours, until their leases end: give them back, or commit again.
     *
     * @return completes when everything is on disk on a majority
     */
    public CompletableFuture<Confirmation> commit() {
        if (messages.isEmpty()) {
            throw new IllegalStateException("nothing to publish: use Receipt.ack()");
        }
        return publisher.commit(new Content(List.copyOf(receipts), List.copyOf(messages), bytes));
    }
}
