package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a publisher holds without an outcome: sequences, their callbacks in a ring, and the batches that carry them.
 *
 * <p>Batching is natural: a batch that is not full is sent at once while few frames are under way, else it goes on
 * filling until an outcome makes room. So latency is lowest when there is little to send, and batches grow by
 * themselves when there is much.
 *
 * <p><em>Invariants:</em> sequences from {@code lowest} to {@code next - 1} are in the ring; each is in exactly one of
 * {@code sent}, {@code waiting} or {@code forming}, in this order. <em>Confined to:</em> the publisher's lock.
 */
final class Outbox {
    private static final PublishCallback TOLD_WITH_THE_LAST = (sequence, rejection) -> {};

    /** PUBLISH frames under way beyond which a batch that is not full waits. */
    static final int FRAMES_UNDER_WAY = 4;

    /** The same for each partition. More would only make its batches smaller. */
    static final int FRAMES_OF_PARTITION = 1;

    private final PublisherOptions options;
    private final int framesUnderWay;
    private final @Nullable PublishCallback[] ring;
    private final Deque<PublishBatch> sent = new ArrayDeque<>();
    /** The last of {@code sent} that make a batch wait. A forwarded message may stay open for long, and must not. */
    private final Deque<PublishBatch> underWay = new ArrayDeque<>();

    private final Deque<PublishBatch> waiting = new ArrayDeque<>();
    private final Deque<Retry> retries = new ArrayDeque<>();
    private @Nullable PublishBatch forming;
    private int expectedBatchBytes = 1024;
    private long next = 1;
    private long lowest = 1;
    private long sentThrough;

    /** Highest sequence that was ever written to a connection. */
    private long everSentThrough;

    /** Whether the server said that it did not store {@code lowest}: then it stored nothing after it either. */
    private boolean lowestNotStored;

    private int pending;
    private long pendingBytes;
    /** In cost: {@link io.sluice.protocol.frame.PublishCredit#cost}. */
    private long creditUsed;

    private long creditLimit;

    /** A message the server throttled, to be published again under a new sequence. */
    private record Retry(String queue, ByteBuf message, PublishCallback callback) {}

    /** What a reopened producer's last sequence means. */
    enum Reopened {
        GOES_ON,
        /** The server knows less than was confirmed: it forgot this producer. */
        FORGOTTEN,
        /** It knows more than was ever sent here: another publisher used the name. */
        TAKEN_OVER
    }

    Outbox(PublisherOptions options) {
        this(options, FRAMES_UNDER_WAY);
    }

    Outbox(PublisherOptions options, int framesUnderWay) {
        this.framesUnderWay = framesUnderWay;
        this.options = options;
        ring = new PublishCallback[Integer.highestOneBit(2 * options.windowMessages() - 1)];
    }

    /** Starts after the sequences that an earlier publisher of this name used. */
    void begin(long lastSequence, long newCreditLimit) {
        next = lastSequence + 1;
        lowest = next;
        sentThrough = lastSequence;
        everSentThrough = lastSequence;
        lowestNotStored = false;
        creditLimit = newCreditLimit;
    }

    /** For so many messages, which have these bytes together. */
    boolean hasRoom(int count, int bytes) {
        return pending == 0
                || (pending + count <= options.windowMessages()
                        && next - lowest + count <= ring.length
                        && pendingBytes + bytes <= options.windowBytes());
    }

    /** Messages without an outcome. */
    int pending() {
        return pending;
    }

    /** Counts the messages without an outcome whose callback passes the test. A transaction counts once. */
    int countPending(Predicate<PublishCallback> test) {
        int count = (int) retries.stream().map(Retry::callback).filter(test).count();
        for (long sequence = lowest; sequence < next; sequence++) {
            PublishCallback callback = ring[index(sequence)];
            count += callback != null && callback != TOLD_WITH_THE_LAST && test.test(callback) ? 1 : 0;
        }
        return count;
    }

    /** Only when there is room. */
    void append(String queue, Message message, int bodyCrc, int messageBytes, PublishCallback callback) {
        batchFor(queue, messageBytes).append(queue, message, bodyCrc);
        pending++;
        pendingBytes += messageBytes;
        ring[index(next++)] = callback;
    }

    /** The same for a message in wire form. */
    void appendEncoded(String queue, ByteBuf message, PublishCallback callback) {
        batchFor(queue, message.readableBytes()).appendEncoded(queue, message);
        pending++;
        pendingBytes += message.readableBytes();
        ring[index(next++)] = callback;
    }

    /** Only when there is room. They travel alone, and the callback is told of them as of one. */
    void append(Transaction.Content content, PublishCallback callback) {
        if (forming != null) {
            waiting.add(forming);
            forming = null;
        }
        PublishBatch batch = content.batch(next);
        waiting.add(batch);
        pending += batch.count();
        pendingBytes += batch.bytes();
        while (next < batch.lastSequence()) {
            ring[index(next++)] = TOLD_WITH_THE_LAST;
        }
        ring[index(next++)] = callback;
    }

    private PublishBatch batchFor(String queue, int messageBytes) {
        PublishBatch batch = forming;
        if (batch != null && batch.takes(queue, messageBytes, options.batchMessages(), options.batchBytes())) {
            return batch;
        }
        if (batch != null) {
            waiting.add(batch);
        }
        PublishBatch fresh = new PublishBatch(next, Math.max(expectedBatchBytes, messageBytes));
        forming = fresh;
        return fresh;
    }

    /** Whether {@link #next} may have something, credit aside. */
    boolean wantsSending() {
        return !waiting.isEmpty() || (forming != null && underWay.size() < framesUnderWay);
    }

    /** The last sequence under way if a batch that is not full must wait; else 0. */
    long gathersBehind() {
        return underWay.size() < framesUnderWay ? 0 : sentThrough;
    }

    /** No batch waits any longer for those that begin at this sequence or before. */
    void stopGatheringBehind(long sequence) {
        while (!underWay.isEmpty() && underWay.element().firstSequence() <= sequence) {
            underWay.remove();
        }
    }

    /** Whether a further message would join others that are not sent yet. */
    boolean isFilling() {
        return forming != null;
    }

    /** The batch to send now, or null; it counts as sent. */
    @Nullable
    PublishBatch next() {
        if (!wantsSending()) {
            return null;
        }
        PublishBatch batch = waiting.poll();
        if (batch == null) {
            batch = forming;
            forming = null;
        }
        return batch == null ? null : withinCredit(batch);
    }

    private @Nullable PublishBatch withinCredit(PublishBatch batch) {
        long credit = creditLimit - creditUsed;
        PublishBatch first = batch;
        if (batch.cost() > credit) {
            int count = batch.isWhole() ? 0 : batch.countWithin(credit);
            if (count == 0 && (credit <= 0 || !sent.isEmpty())) {
                waiting.addFirst(batch);
                return null;
            }
            long last = batch.isWhole() ? batch.lastSequence() : batch.firstSequence() + Math.max(1, count) - 1;
            if (last < batch.lastSequence()) {
                first = batch.slice(batch.firstSequence(), last);
                waiting.addFirst(batch.slice(last + 1, batch.lastSequence()));
            }
        }
        expectedBatchBytes = Math.min(options.batchBytes(), Math.max(1024, batch.bytes() + batch.bytes() / 4));
        creditUsed += first.cost();
        sent.add(first);
        underWay.add(first);
        sentThrough = Math.max(sentThrough, first.lastSequence());
        everSentThrough = Math.max(everSentThrough, sentThrough);
        return first;
    }

    /** First sequence under way, -1 where nothing is. */
    long oldestSent() {
        return sent.isEmpty() ? -1 : lowest;
    }

    void credit(long newCreditLimit) {
        creditLimit = Math.max(creditLimit, newCreditLimit);
    }

    /** Moves what of {@code first … last} has no outcome yet into {@code outcomes}; other numbers are of no effect. */
    void complete(long first, long last, DueCallbacks outcomes) {
        long to = Math.min(last, sentThrough);
        for (long sequence = Math.max(first, lowest); sequence <= to; sequence++) {
            PublishCallback callback = ring[index(sequence)];
            if (callback != null) {
                ring[index(sequence)] = null;
                pending--;
                outcomes.add(callback, sequence);
            }
        }
        stopGatheringBehind(to);
        retire();
    }

    /**
     * Takes what the server throttled out, to be put back by {@link #readmit}.
     *
     * @param refused gets what must not be sent in parts
     */
    void setAside(long first, long last, DueCallbacks refused) {
        for (PublishBatch batch : List.copyOf(sent)) {
            long to = Math.min(last, batch.lastSequence());
            if (batch.isWhole() && to >= first) {
                complete(Math.max(first, batch.firstSequence()), to, refused);
                continue;
            }
            for (long sequence = Math.max(first, batch.firstSequence()); sequence <= to; sequence++) {
                PublishCallback callback = sequence < lowest ? null : ring[index(sequence)];
                if (callback != null) {
                    ring[index(sequence)] = null;
                    retries.add(new Retry(batch.queueOf(sequence), batch.message(sequence), callback));
                    pendingBytes += batch.message(sequence).readableBytes();
                }
            }
        }
        stopGatheringBehind(last);
        retire();
    }

    /**
     * Publishes what was set aside again, under new sequences, as far as the ring has room; answers whether all went.
     */
    boolean readmit() {
        while (!retries.isEmpty() && next - lowest < ring.length) {
            Retry retry = retries.remove();
            batchFor(retry.queue(), retry.message().readableBytes()).appendEncoded(retry.queue(), retry.message());
            ring[index(next++)] = retry.callback();
        }
        return retries.isEmpty();
    }

    private void retire() {
        while (lowest <= sentThrough && ring[index(lowest)] == null) {
            lowest++;
        }
        for (PublishBatch batch = sent.peek(); batch != null && batch.lastSequence() < lowest; batch = sent.peek()) {
            sent.remove();
            pendingBytes -= batch.bytes();
        }
    }

    /** The connection or the handle is gone: what is under way will be sent again, in order. */
    void disconnected() {
        for (PublishBatch batch = sent.pollLast(); batch != null; batch = sent.pollLast()) {
            waiting.addFirst(batch);
        }
        underWay.clear();
        sentThrough = lowest - 1;
    }

    /**
     * The producer is open under a new handle: everything from the first batch with an open message on is sent again,
     * under the same sequences and without a gap. What the server knows already it answers with the recorded outcome.
     */
    Reopened reopened(long lastSequence, long newCreditLimit) {
        creditUsed = 0;
        creditLimit = newCreditLimit;
        if (lastSequence >= next) {
            return Reopened.TAKEN_OVER;
        }
        if (lastSequence < lowest - 1) {
            return Reopened.FORGOTTEN;
        }
        lowestNotStored = false;
        return Reopened.GOES_ON;
    }

    /** The server refused sequences from this one on as out of sequence. */
    void refusedFrom(long firstSequence) {
        lowestNotStored |= firstSequence == lowest;
    }

    /**
     * Starts over with a server that forgot this producer. Messages that it cannot have stored get new sequences; the
     * others fail.
     *
     * @return messages that fail, since it is unknown whether they were stored
     */
    DueCallbacks forgotten(long lastSequence, ErrorCode code, String message) {
        DueCallbacks unknown = new DueCallbacks(new PublishRejectedException(code, message, 0));
        Deque<Retry> setAside = new ArrayDeque<>(retries);
        retries.clear();
        if (forming != null) {
            waiting.add(forming);
        }
        for (PublishBatch batch : waiting) {
            for (long sequence = batch.firstSequence(); sequence <= batch.lastSequence(); sequence++) {
                PublishCallback callback = sequence < lowest ? null : ring[index(sequence)];
                if (callback != null && !batch.isWhole() && (lowestNotStored || sequence > everSentThrough)) {
                    retries.add(new Retry(batch.queueOf(sequence), batch.message(sequence), callback));
                } else if (callback != null) {
                    unknown.add(callback, sequence);
                }
            }
        }
        retries.addAll(setAside);
        startAnew(lastSequence);
        return unknown;
    }

    private void startAnew(long lastSequence) {
        Arrays.fill(ring, null);
        waiting.clear();
        forming = null;
        pending = retries.size();
        pendingBytes = retries.stream()
                .mapToLong(retry -> retry.message().readableBytes())
                .sum();
        begin(lastSequence, creditLimit);
        readmit();
    }

    /**
     * Gives up what no server can have: what was never sent, and what was throttled and set aside. Nothing may be
     * appended afterwards.
     */
    void cancelUnsent(DueCallbacks outcomes) {
        for (long sequence = Math.max(lowest, everSentThrough + 1); sequence < next; sequence++) {
            PublishCallback callback = ring[index(sequence)];
            if (callback != null) {
                ring[index(sequence)] = null;
                outcomes.add(callback, sequence);
            }
        }
        retries.forEach(retry -> outcomes.add(retry.callback(), 0));
        retries.clear();
        waiting.removeIf(batch -> batch.firstSequence() > everSentThrough);
        forming = null;
        next = Math.max(lowest, everSentThrough + 1);
        pending -= outcomes.count();
    }

    /**
     * Gives everything up, what was set aside too.
     *
     * @param code for messages that were certainly not stored; for the others this is unknown
     */
    List<DueCallbacks> failAll(ErrorCode code, String message) {
        DueCallbacks notStored = new DueCallbacks(new PublishRejectedException(code, message, 0));
        DueCallbacks unknown = new DueCallbacks(new PublishRejectedException(
                ErrorCode.UNAVAILABLE, message + "; it is not known whether the message was stored", 0));
        for (long sequence = lowest; sequence < next; sequence++) {
            PublishCallback callback = ring[index(sequence)];
            if (callback != null) {
                (sequence <= everSentThrough && !lowestNotStored ? unknown : notStored).add(callback, sequence);
            }
        }
        retries.forEach(retry -> notStored.add(retry.callback(), 0));
        retries.clear();
        sent.clear();
        underWay.clear();
        startAnew(next - 1);
        return List.of(unknown, notStored);
    }

    /** As {@link #failAll}, for a producer that is gone with its group. Further messages begin at sequence 1. */
    List<DueCallbacks> restart(ErrorCode code, String message) {
        List<DueCallbacks> failed = failAll(code, message);
        begin(0, 0);
        return failed;
    }

    /** The producer is open for the first time since {@link #restart}. @return what had to be given up */
    List<DueCallbacks> openedAnew(long lastSequence, long newCreditLimit) {
        creditUsed = 0;
        creditLimit = newCreditLimit;
        // The server would take sequences that it knows for repeats, and confirm them without storing anything.
        return lastSequence == 0
                ? List.of()
                : List.of(forgotten(lastSequence, ErrorCode.UNAVAILABLE, "the queue group was made anew: try again"));
    }

    private int index(long sequence) {
        return (int) sequence & (ring.length - 1);
    }
}
