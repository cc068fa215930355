package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the publishes, acks and nacks of a client's AMQP transaction in the gateway, and builds the one atomic batch
 * that commits them. A <em>direct reply</em> goes straight to the requesting connection and not through the Raft log,
 * so it cannot be part of that batch, and is sent after the batch's confirm. A method throws a {@link Refusal} if the
 * transaction exceeds a limit.
 */
public final class AdapterTransaction {
    private static final int REPLY_BYTES = 128;

    private final AdapterSession session;
    private final List<BufferedPublish> publishes = new ArrayList<>();
    private final List<Runnable> replies = new ArrayList<>();
    private final List<TagSettlement> settlements = new ArrayList<>();
    private long bufferedBytes;

    public AdapterTransaction(AdapterSession session) {
        this.session = session;
    }

    public void publish(Publish.Section target, ByteBuffer message) {
        BufferedPublish publish = BufferedPublish.of(null, target, 0, message);
        reserve(publish.bufferedBytes());
        publishes.add(publish);
    }

    /** Returns the publishes in the order in which they will be committed. The adapter may reorder the list. */
    public List<BufferedPublish> publishes() {
        return publishes;
    }

    /**
     * Adds a direct reply, which is sent after the commit.
     *
     * @param refused receives a refusal of the reply, unless {@link #isCallerGone} is true for it
     */
    public void reply(String address, ByteBuffer message, Consumer<Refusal> refused) {
        reply(
                message,
                () -> session.requests.reply(address, message).onFailure(cause -> {
                    if (cause instanceof Refusal refusal && !isCallerGone(refusal)) {
                        refused.accept(refusal);
                    }
                }));
    }

    /** Adds a direct reply that the adapter sends itself, when {@code send} runs after the commit. */
    public void reply(ByteBuffer message, Runnable send) {
        reserve(REPLY_BYTES + message.remaining());
        replies.add(send);
    }

    /**
     * Returns whether the refusal of a reply means that its address is wrong, or that the address's node does not
     * respond.
     */
    public static boolean isCallerGone(Refusal refusal) {
        return refusal.code == ErrorCode.NOT_FOUND || refusal.code == ErrorCode.UNAVAILABLE;
    }

    private void reserve(int bytes) {
        checkLimit("bytes", bufferedBytes + bytes, session.maxPublishBytes());
        // Refuse instead of waiting for memory: while the client waits, its socket is not read, so the commit that
        // would free the memory could never arrive.
        if (session.uncommittedBytes > BatchSender.MAX_BUFFERED_BYTES
                && !session.peer.inflow().hasRoomFor(bufferedBytes + bytes)) {
            throw refusal("the tenant's clients use too much of the node's memory");
        }
        charge(bytes);
    }

    private void charge(long bytes) {
        bufferedBytes += bytes;
        session.uncommittedBytes += bytes;
        session.peer.inflow().retain(bytes);
    }

    /** Adds a settlement of a range of tags. It is merged with the previous one if it continues that. */
    public void settle(AdapterConsumer consumer, TagOutcome outcome, long delayMs, long firstTag, long lastTag) {
        int handle = consumer.granted.handle();
        TagSettlement last = settlements.isEmpty() ? null : settlements.get(settlements.size() - 1);
        boolean continues = last != null
                && last.equals(new TagSettlement(handle, outcome.pushed, delayMs, last.firstTag(), firstTag - 1));
        long from = continues ? settlements.remove(settlements.size() - 1).firstTag() : firstTag;
        settlements.add(new TagSettlement(handle, outcome.pushed, delayMs, from, lastTag));
    }

    /**
     * Returns the publish that commits the transaction.
     *
     * @param receipts the receipts of the pulled messages that it acks
     */
    public BufferedPublish toPublish(List<byte[]> receipts, AdapterPublisher.Outcome outcome) {
        BufferedPublish all = BufferedPublish.atomic(outcome, publishes, receipts, List.copyOf(settlements));
        checkLimit("changes of the destination", all.sections().size(), Publish.MAX_SECTIONS);
        checkLimit("ranges of deliveries", settlements.size(), TagSettlement.MAX_COUNT);
        checkLimit("acks of pulled messages", receipts.size(), SettleReceipts.MAX_RECEIPTS);
        return all;
    }

    private static void checkLimit(String what, long count, int max) {
        if (count > max) {
            throw refusal("the transaction has " + count + " " + what + ", at most " + max + " are allowed");
        }
    }

    private static Refusal refusal(String problem) {
        return new Refusal(ErrorCode.QUOTA_EXCEEDED, problem + ": commit more often", 0);
    }

    /** Sends the replies and clears the transaction. Call it after the confirm. */
    public void committed() {
        List<Runnable> due = List.copyOf(replies);
        clear();
        due.forEach(Runnable::run);
    }

    /**
     * Releases the publishes' memory before the outcome arrives. Only an adapter that does not return unrouted messages
     * to its client can do that.
     */
    public void dropPublishes() {
        charge(-bufferedBytes);
        publishes.clear();
    }

    public void clear() {
        dropPublishes();
        replies.clear();
        settlements.clear();
    }
}
