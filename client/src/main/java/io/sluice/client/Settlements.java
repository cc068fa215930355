package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.Ranges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a consumer's <em>settlements</em> (acks, nacks and releases), and turns them into frames with ranges of
 * delivery tags. A frame may be lost with its connection, so it is kept for retransmission until the server reports it
 * as applied. If the server reports nothing, a frame counts as applied after {@link #MAX_KEPT} later frames.
 *
 * <p>Tags belong to a <em>generation</em>, which increases whenever the consumer subscribes again. A <em>handle</em> is
 * the number that names the consumer on one connection. A <em>receipt</em> here is a future that completes when a
 * settlement is applied, and not a {@link Receipt}. Safe for any thread.
 */
final class Settlements {
    static final int MAX_KEPT = 4_096;

    private final TagRanges acks = new TagRanges();
    private final List<NackGroup> nacks = new ArrayList<>();
    private final Deque<Decision> kept = new ArrayDeque<>();
    /** The futures that wait for settlements which have not been sent yet. */
    private final List<CompletableFuture<Void>> receipts = new ArrayList<>();

    private long keptFrom = 1;
    /** The number of frames that were applied under earlier handles. */
    private long earlierFrames;

    /** Whether the application has begun to wait for the server since {@link #takeAwaited}. */
    private boolean awaited;

    private volatile long generation;

    /** What a nack says besides its tags. */
    record NackTerms(Outcome outcome, long delayMs, String reason) {}

    /** Tags that are nacked with the same outcome, delay and reason. */
    private record NackGroup(Outcome outcome, long delayMs, String reason, TagRanges tags, List<LongConsumer> applied) {
        NackGroup(Outcome outcome, long delayMs, String reason) {
            this(outcome, delayMs, reason, new TagRanges(), new ArrayList<>());
        }
    }

    /**
     * The content of one ACK or NACK frame without its handle, and the callers that wait until it is applied.
     *
     * @param outcome the outcome of a nack, or null for an ack
     * @param applied receive the number of the frame once it is applied
     */
    private record Decision(
            @Nullable Outcome outcome,
            long delayMs,
            String reason,
            Ranges tags,
            List<CompletableFuture<Void>> receipts,
            List<LongConsumer> applied) {
        Decision(@Nullable Outcome outcome, long delayMs, String reason, Ranges tags) {
            this(outcome, delayMs, reason, tags, new ArrayList<>(), new ArrayList<>());
        }

        Frame frame(int handle) {
            return outcome == null ? new Ack(handle, tags) : new Nack(handle, outcome, delayMs, tags, reason);
        }
    }

    /** Returns whether the server is known to have applied all settlements. */
    synchronized boolean isEmpty() {
        return acks.isEmpty() && nacks.isEmpty() && kept.isEmpty();
    }

    /** Whether tags of this generation are still valid. If not, the consumer has subscribed again or ended. */
    boolean isCurrent(long ofGeneration) {
        return ofGeneration == generation;
    }

    /**
     * Buffers an ack. Returns whether it is the first settlement since the last {@link #drain}, so that the caller must
     * schedule one. Has no effect for the tags of an older generation.
     */
    synchronized boolean ack(long ofGeneration, long firstTag, long lastTag) {
        if (ofGeneration != generation) {
            return false;
        }
        boolean first = acks.isEmpty() && nacks.isEmpty();
        acks.add(firstTag, lastTag);
        return first;
    }

    /**
     * As {@link #ack}. The receipt completes when the server reports the ack as applied. It fails with
     * {@code NOT_FOUND} if the consumer has lost the message already, and with {@code UNAVAILABLE} if no report can
     * arrive any more.
     */
    boolean ack(long ofGeneration, long tag, CompletableFuture<Void> receipt) {
        synchronized (this) {
            if (ofGeneration == generation) {
                receipts.add(receipt);
                awaited = true;
                return ack(ofGeneration, tag, tag);
            }
        }
        receipt.completeExceptionally(new SluiceException(
                ErrorCode.NOT_FOUND,
                "the consumer has lost the message, which is delivered again: acking it has no effect"));
        return false;
    }

    /** Returns a future that completes when all settlements so far are applied. It fails as an ack's receipt does. */
    synchronized CompletableFuture<Void> applied(long ofGeneration) {
        CompletableFuture<Void> receipt = new CompletableFuture<>();
        if (ofGeneration != generation) {
            receipt.completeExceptionally(new SluiceException(
                    ErrorCode.NOT_FOUND, "the consumer has lost the message, which is delivered again"));
        } else if (!acks.isEmpty() || !nacks.isEmpty()) {
            receipts.add(receipt);
        } else if (!kept.isEmpty()) {
            kept.getLast().receipts().add(receipt);
        } else {
            receipt.complete(null);
        }
        awaited |= !receipt.isDone();
        return receipt;
    }

    /** Returns whether the application waits for acks that were already sent, so that no drain is scheduled. */
    synchronized boolean awaitsOnlySentAcks() {
        return awaited && acks.isEmpty() && nacks.isEmpty();
    }

    /** Returns whether the server must be told not to delay the drained acks. Call it after {@link #drain}. */
    synchronized boolean takeAwaited() {
        boolean due = awaited;
        // An ack that was added after the drain needs a further request.
        awaited = !receipts.isEmpty();
        return due;
    }

    long generation() {
        return generation;
    }

    /** Buffers a nack, and returns the same as {@link #ack}. */
    boolean nack(long ofGeneration, long firstTag, long lastTag, Outcome outcome, long delayMs) {
        return nack(ofGeneration, firstTag, lastTag, outcome, delayMs, "");
    }

    /** @param reason as {@link io.sluice.protocol.LastFailure#clean} returns it */
    synchronized boolean nack(
            long ofGeneration, long firstTag, long lastTag, Outcome outcome, long delayMs, String reason) {
        if (ofGeneration != generation) {
            return false;
        }
        boolean first = acks.isEmpty() && nacks.isEmpty();
        NackGroup last = nacks.isEmpty() ? null : nacks.get(nacks.size() - 1);
        if (last == null
                || last.outcome() != outcome
                || last.delayMs() != delayMs
                || !last.reason().equals(reason)) {
            last = new NackGroup(outcome, delayMs, reason);
            nacks.add(last);
        }
        last.tags().add(firstTag, lastTag);
        return first;
    }

    /**
     * As {@link #nack}, for those tags that have no buffered settlement yet.
     *
     * @param applied receives the number of the frame once the server has applied it, or 0 at once if no tag is left to
     *     nack
     */
    boolean nackUndecided(
            long ofGeneration, long firstTag, long lastTag, Outcome outcome, long delayMs, LongConsumer applied) {
        return nackUndecided(ofGeneration, firstTag, lastTag, new NackTerms(outcome, delayMs, ""), applied);
    }

    synchronized boolean nackUndecided(
            long ofGeneration, long firstTag, long lastTag, NackTerms terms, LongConsumer applied) {
        if (ofGeneration != generation) {
            return false;
        }
        boolean first = acks.isEmpty() && nacks.isEmpty();
        // Settlements that were drained earlier need no check, because the server ignores a second one for a tag.
        int size = (int) (lastTag - firstTag + 1);
        BitSet decided = new BitSet(size);
        acks.mark(firstTag, decided, size);
        nacks.forEach(group -> group.tags().mark(firstTag, decided, size));
        if (decided.cardinality() == size) {
            applied.accept(0);
            return false;
        }
        for (int from = decided.nextClearBit(0); from < size; ) {
            int next = decided.nextSetBit(from);
            int to = next < 0 ? size : next;
            nack(ofGeneration, firstTag + from, firstTag + to - 1, terms.outcome(), terms.delayMs(), terms.reason());
            from = decided.nextClearBit(to);
        }
        nacks.get(nacks.size() - 1).applied().add(applied);
        return first;
    }

    /**
     * Returns the frames for all buffered settlements. Nacks come first, because in a queue with order by key a nack
     * also requeues the later messages of its key.
     */
    synchronized List<Frame> drain(int handle) {
        List<Decision> decisions = new ArrayList<>();
        for (NackGroup group : nacks) {
            for (Ranges tags : group.tags().drain()) {
                decisions.add(new Decision(group.outcome(), group.delayMs(), group.reason(), tags));
            }
            decisions.get(decisions.size() - 1).applied().addAll(group.applied());
        }
        nacks.clear();
        acks.drain().forEach(tags -> decisions.add(new Decision(null, 0, "", tags)));
        if (!decisions.isEmpty()) {
            // Frames are applied in order.
            decisions.get(decisions.size() - 1).receipts().addAll(receipts);
            receipts.clear();
        }
        return decisions.stream().map(decision -> keep(decision).frame(handle)).toList();
    }

    /**
     * Returns the number that the last NACK gets when the frames are retransmitted after a reconnect, or 0 if there is
     * none.
     */
    synchronized int lastRepeatedReturn() {
        int number = 0;
        int last = 0;
        for (Decision decision : kept) {
            number++;
            last = decision.outcome() == null ? last : number;
        }
        return last;
    }

    /** Returns the number of the last drained frame, counted over all handles. */
    synchronized long lastFrame() {
        return earlierFrames + keptFrom - 1 + kept.size();
    }

    private Decision keep(Decision decision) {
        kept.add(decision);
        if (kept.size() > MAX_KEPT) {
            removeFirst().forEach(receipt -> receipt.complete(null));
        }
        return decision;
    }

    /** Removes the oldest kept frame as applied, and returns its receipts. */
    private List<CompletableFuture<Void>> removeFirst() {
        Decision decision = kept.remove();
        long frame = earlierFrames + keptFrom++;
        decision.applied().forEach(each -> each.accept(frame));
        return decision.receipts();
    }

    /**
     * Marks the frames up to this number of the current handle as applied. Returns that number counted over all
     * handles.
     */
    long settled(long frames) {
        List<CompletableFuture<Void>> done = new ArrayList<>();
        long allFrames;
        synchronized (this) {
            while (keptFrom <= frames && !kept.isEmpty()) {
                done.addAll(removeFirst());
            }
            allFrames = earlierFrames + frames;
        }
        done.forEach(receipt -> receipt.complete(null));
        return allFrames;
    }

    /**
     * Returns the frames to retransmit after the consumer has resumed on a new connection. These are all frames that
     * are not known to be applied, numbered from 1.
     */
    synchronized List<Frame> resumed(int handle) {
        earlierFrames += keptFrom - 1;
        keptFrom = 1;
        awaited |= !kept.isEmpty();
        return kept.stream().map(decision -> decision.frame(handle)).toList();
    }

    /** Starts a new generation and returns it. Earlier tags become invalid, and their receipts fail. */
    long restarted() {
        List<CompletableFuture<Void>> lost;
        long now;
        synchronized (this) {
            lost = new ArrayList<>(receipts);
            kept.forEach(decision -> lost.addAll(decision.receipts()));
            receipts.clear();
            acks.clear();
            nacks.clear();
            kept.clear();
            keptFrom = 1;
            earlierFrames = 0;
            now = ++generation;
        }
        SluiceException reason =
                new SluiceException(ErrorCode.UNAVAILABLE, "it is not known whether the ack reached the server");
        lost.forEach(receipt -> receipt.completeExceptionally(reason));
        return now;
    }
}
