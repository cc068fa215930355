package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ShardCommand;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A producer's commands without an outcome, in the order of their sequences, kept so that they can be sent again.
 *
 * <p><em>Invariants:</em> the first entry has {@code resolvedSequence + 1}. Sequences between two entries had their
 * outcome before.
 */
final class Unresolved {
    /** What a command takes beside its bytes. */
    private static final long OVERHEAD_BYTES = 256;

    /** @param cost what these sequences used of the client's credit @param retryAfterMs told with a reject */
    record Entry(long first, long last, long cost, int retryAfterMs, ShardCommand command) {
        long heldBytes() {
            return OVERHEAD_BYTES + command.sizeBytes();
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long resolvedSequence;
    private long heldBytes;

    void startAfter(long lastSequence) {
        resolvedSequence = lastSequence;
    }

    long resolvedSequence() {
        return resolvedSequence;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Memory that the commands take. */
    long heldBytes() {
        return heldBytes;
    }

    void add(Entry entry) {
        if (entries.isEmpty()) {
            resolvedSequence = entry.first - 1;
        }
        heldBytes += entry.heldBytes();
        entries.addLast(entry);
    }

    @Nullable
    Entry oldest() {
        return entries.peekFirst();
    }

    /** Everything up to {@code sequence} is answered. Returns the sum of what the entries that leave give back. */
    long resolve(long sequence, ToLongFunction<Entry> freedCost) {
        resolvedSequence = sequence;
        long cost = 0;
        for (Entry head = entries.peekFirst(); head != null && head.last <= sequence; head = entries.peekFirst()) {
            cost += freedCost.applyAsLong(head);
            heldBytes -= head.heldBytes();
            entries.removeFirst();
        }
        if (!entries.isEmpty()) {
            resolvedSequence = Math.max(sequence, entries.getFirst().first - 1);
        }
        return cost;
    }

    void forEach(Consumer<Entry> action) {
        entries.forEach(action);
    }
}
