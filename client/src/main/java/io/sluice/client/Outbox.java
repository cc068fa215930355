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
 * A producer's window: it stores the messages that have no <em>outcome</em> (a confirm or a rejection) yet, so that
 * they can be retransmitted after a reconnect. It assigns their sequence numbers, keeps their callbacks in a ring
 * buffer, and groups them into batches. It releases batches only within the <em>credit</em>, which is the amount of
 * data that the server allows the producer to send.
 *
 * <p>Batching needs no timer here. A batch that is not full is sent at once while few frames are in flight. Otherwise
 * it keeps filling until an outcome arrives. So latency is lowest under a light load, and batches grow under a heavy
 * one.
 *
 * <p><em>Invariants:</em> the sequence numbers from {@code lowest} to {@code next - 1} are in the ring. Each is in
 * exactly one of {@code sent}, {@code waiting} and {@code forming}, in this order. <em>Confined to:</em> the
 * publisher's lock.
 */
final class Outbox {
    private static final PublishCallback REPORTED_WITH_LAST = (sequence, rejection) -> {};

    /** The number of PUBLISH frames in flight at which a batch that is not full waits. */
    static final int MAX_FRAMES_IN_FLIGHT = 4;

    /** The same limit for the producer of one partition. A higher one would only make its batches smaller. */
    static final int MAX_PARTITION_FRAMES_IN_FLIGHT = 1;

    private final PublisherOptions options;
    private final int maxFramesInFlight;
    private final @Nullable PublishCallback[] ring;
    private final Deque<PublishBatch> sent = new ArrayDeque<>();
    /**
     * The latest batches of {@code sent}, which count as frames in flight. Older batches stop counting, because a
     * message that the server forwards to an unavailable partition may stay without an outcome for long.
     */
    private final Deque<PublishBatch> inFlight = new ArrayDeque<>();

    private final Deque<PublishBatch> waiting = new ArrayDeque<>();
    private final Deque<Retry> retries = new ArrayDeque<>();
    private @Nullable PublishBatch forming;
    private int expectedBatchBytes = 1024;
    private long next = 1;
    private long lowest = 1;
    private long sentThrough;

    /** The highest sequence number that was ever written to a connection. */
    private long everSentThrough;

    /** Whether the server has reported that it did not store {@code lowest}, and so stored no later message either. */
    private boolean lowestNotStored;

    private int pending;
    private long pendingBytes;
    /** The credit that was used, in units of {@link io.sluice.protocol.frame.PublishCredit#cost}. */
    private long creditUsed;

    private long creditLimit;

    /** A message that is to be published again under a new sequence number, for example because it was throttled. */
    private record Retry(String queue, ByteBuf message, PublishCallback callback) {}

    /** The result of comparing a reopened producer's last sequence number with this outbox. */
    enum Reopened {
        CONTINUES,
        /** The server has a lower number than it has confirmed, so it has lost this producer's state. */
        FORGOTTEN,
        /** The server has a higher number than this outbox has assigned, so another publisher has used the name. */
        TAKEN_OVER
    }

    Outbox(PublisherOptions options) {
        this(options, MAX_FRAMES_IN_FLIGHT);
    }

    Outbox(PublisherOptions options, int maxFramesInFlight) {
        this.maxFramesInFlight = maxFramesInFlight;
        this.options = options;
        ring = new PublishCallback[Integer.highestOneBit(2 * options.windowMessages() - 1)];
    }

    /** Starts numbering after the sequence numbers that an earlier publisher of this name has used. */
    void begin(long lastSequence, long newCreditLimit) {
        next = lastSequence + 1;
        lowest = next;
        sentThrough = lastSequence;
        everSentThrough = lastSequence;
        lowestNotStored = false;
        creditLimit = newCreditLimit;
    }

    /** Returns whether the window has capacity for {@code count} messages of this total size. */
    boolean hasCapacity(int count, int bytes) {
        return pending == 0
                || (pending + count <= options.windowMessages()
                        && next - lowest + count <= ring.length
                        && pendingBytes + bytes <= options.windowBytes());
    }

    /** Returns the number of messages without an outcome. */
    int pending() {
        return pending;
    }

    /** Counts the messages without an outcome whose callback passes the test. A transaction counts once. */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    int countPending(Predicate<PublishCallback> ofCaller) {
        Predicate<PublishCallback> test =
                each -> ofCaller.test(each instanceof Deferring.Callback it ? it.next() : each);
        int count = (int) retries.stream().map(Retry::callback).filter(test).count();
        for (long sequence = lowest; sequence < next; sequence++) {
            PublishCallback callback = ring[index(sequence)];
            count += callback != null && callback != REPORTED_WITH_LAST && test.test(callback) ? 1 : 0;
        }
        return count;
    }

    /** Adds a message. The caller must have checked the window's capacity. */
    void append(String queue, Message message, int bodyCrc, int messageBytes, PublishCallback callback) {
        batchFor(queue, messageBytes).append(queue, message, bodyCrc);
        pending++;
        pendingBytes += messageBytes;
        ring[index(next++)] = callback;
    }

    /** Adds a message that is already encoded. The caller must have checked the window's capacity. */
    void appendEncoded(String queue, ByteBuf message, PublishCallback callback) {
        addToBatch(queue, message, callback);
        pending++;
        pendingBytes += message.readableBytes();
        ring[index(next++)] = callback;
    }

    /**
     * Adds a transaction as a batch of its own, whose callback is called once for all its messages. The caller must
     * have checked the window's capacity.
     */
    void append(Transaction.Content content, PublishCallback callback) {
        endBatch();
        PublishBatch batch = content.batch(next);
        waiting.add(batch);
        pending += batch.count();
        pendingBytes += batch.bytes();
        while (next < batch.lastSequence()) {
            ring[index(next++)] = REPORTED_WITH_LAST;
        }
        ring[index(next++)] = callback;
    }

    private void addToBatch(String queue, ByteBuf message, PublishCallback callback) {
        // Only the server checks a cron expression, and it rejects the whole batch of a wrong one.
        boolean alone =
                callback instanceof Deferring.Callback it && it.deferring().hasCron();
        if (alone) {
            endBatch();
        }
        batchFor(queue, message.readableBytes()).appendEncoded(queue, message);
        if (alone) {
            endBatch();
        }
    }

    private void endBatch() {
        if (forming != null) {
            waiting.add(forming);
            forming = null;
        }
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

    /** Returns whether {@link #next} would return a batch if there were enough credit. */
    boolean wantsSending() {
        return !waiting.isEmpty() || (forming != null && inFlight.size() < maxFramesInFlight);
    }

    /** Returns the last sent sequence number if a batch that is not full must wait, or else 0. */
    long gathersBehind() {
        return inFlight.size() < maxFramesInFlight ? 0 : sentThrough;
    }

    /** Stops counting the batches that begin at or before this sequence number as frames in flight. */
    void stopGatheringBehind(long sequence) {
        while (!inFlight.isEmpty() && inFlight.element().firstSequence() <= sequence) {
            inFlight.remove();
        }
    }

    /** Returns whether a further message would join an unsent batch. */
    boolean isFilling() {
        return forming != null;
    }

    /** Returns the batch to send now and marks it as sent, or returns null. */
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
            int count = batch.isAtomic() ? 0 : batch.countWithin(credit);
            if (count == 0 && (credit <= 0 || !sent.isEmpty())) {
                waiting.addFirst(batch);
                return null;
            }
            long last = batch.isAtomic() ? batch.lastSequence() : batch.firstSequence() + Math.max(1, count) - 1;
            if (last < batch.lastSequence()) {
                first = batch.slice(batch.firstSequence(), last);
                waiting.addFirst(batch.slice(last + 1, batch.lastSequence()));
            }
        }
        expectedBatchBytes = Math.min(options.batchBytes(), Math.max(1024, batch.bytes() + batch.bytes() / 4));
        creditUsed += first.cost();
        sent.add(first);
        inFlight.add(first);
        sentThrough = Math.max(sentThrough, first.lastSequence());
        everSentThrough = Math.max(everSentThrough, sentThrough);
        return first;
    }

    /** Returns the oldest sent sequence number without an outcome, or -1 if there is none. */
    long oldestSent() {
        return sent.isEmpty() ? -1 : lowest;
    }

    void credit(long newCreditLimit) {
        creditLimit = Math.max(creditLimit, newCreditLimit);
    }

    /**
     * Moves the callbacks of the sent messages {@code first … last} into {@code outcomes}. Messages that already have
     * an outcome are skipped.
     */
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

    /** Tells a message that awaits its confirm whether it has replaced a scheduled one. */
    void scheduled(long sequence, boolean replaced) {
        if (sequence >= lowest && sequence <= sentThrough && ring[index(sequence)] instanceof Deferring.Callback it) {
            it.scheduled(replaced);
        }
    }

    /**
     * Sets throttled messages aside, until {@link #readmit} publishes them again.
     *
     * @param refused receives the callbacks of atomic batches, which are not retried
     */
    void setAside(long first, long last, DueCallbacks refused) {
        for (PublishBatch batch : List.copyOf(sent)) {
            long to = Math.min(last, batch.lastSequence());
            if (batch.isAtomic() && to >= first) {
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
     * Gives new sequence numbers to the messages that were set aside, as far as the ring has capacity. Returns whether
     * none is left.
     */
    boolean readmit() {
        while (!retries.isEmpty() && next - lowest < ring.length) {
            Retry retry = retries.remove();
            addToBatch(retry.queue(), retry.message(), retry.callback());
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

    /** Queues the sent batches for retransmission in order, because the connection or the server's producer is gone. */
    void disconnected() {
        for (PublishBatch batch = sent.pollLast(); batch != null; batch = sent.pollLast()) {
            waiting.addFirst(batch);
        }
        inFlight.clear();
        sentThrough = lowest - 1;
    }

    /**
     * Continues after the producer was reopened on the server. All batches from the first one without an outcome are
     * retransmitted, with the same sequence numbers and without a gap. The server responds to known sequence numbers
     * with their recorded outcomes.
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
        return Reopened.CONTINUES;
    }

    /** Records that the server has refused the messages from this sequence number on as out of sequence. */
    void refusedFrom(long firstSequence) {
        lowestNotStored |= firstSequence == lowest;
    }

    /**
     * Starts over after the server has lost this producer's state. Messages that the server cannot have stored get new
     * sequence numbers, and the others fail.
     *
     * @return the callbacks of the messages that fail, because they may or may not have been stored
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
                if (callback != null && !batch.isAtomic() && (lowestNotStored || sequence > everSentThrough)) {
                    retries.add(new Retry(batch.queueOf(sequence), batch.message(sequence), callback));
                } else if (callback != null) {
                    unknown.add(callback, sequence);
                }
            }
        }
        retries.addAll(setAside);
        resetAfter(lastSequence);
        return unknown;
    }

    private void resetAfter(long lastSequence) {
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
     * Cancels the messages that no server can have stored: those that were never sent, and those that were set aside.
     * Nothing may be appended afterwards.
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
     * Fails all messages, including those that were set aside.
     *
     * @param code the error code of the messages that were certainly not stored; the others fail with UNAVAILABLE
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
        inFlight.clear();
        resetAfter(next - 1);
        return List.of(unknown, notStored);
    }

    /** As {@link #failAll}, for a producer that was deleted with its group. Further messages begin at number 1. */
    List<DueCallbacks> restart(ErrorCode code, String message) {
        List<DueCallbacks> failed = failAll(code, message);
        begin(0, 0);
        return failed;
    }

    /**
     * Continues after the producer was opened for the first time since {@link #restart}.
     *
     * @return the callbacks of the messages that fail
     */
    List<DueCallbacks> openedAfterRestart(long lastSequence, long newCreditLimit) {
        creditUsed = 0;
        creditLimit = newCreditLimit;
        // The server would treat known sequence numbers as duplicates, and confirm them without storing anything.
        return lastSequence == 0
                ? List.of()
                : List.of(forgotten(lastSequence, ErrorCode.UNAVAILABLE, "the queue group was recreated: try again"));
    }

    private int index(long sequence) {
        return (int) sequence & (ring.length - 1);
    }
}
