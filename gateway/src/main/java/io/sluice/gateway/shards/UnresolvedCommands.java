package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ShardCommand;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A producer's commands that have no response yet, in the order of their sequence numbers. {@link InFlightPublishes}
 * keeps them here for retransmission.
 *
 * <p><em>Invariants:</em> the shard has responded to all sequence numbers up to {@code resolvedSequence}, and the first
 * entry contains the next one. Sequence numbers between two entries already had their outcome.
 */
final class UnresolvedCommands {
    /** The heap that a command uses in addition to its bytes. */
    private static final long OVERHEAD_BYTES = 256;

    /**
     * One command and its range of sequence numbers.
     *
     * @param cost the publish credit that these sequence numbers use
     * @param retryAfterMs the retry time that the client gets with a rejection
     */
    record Entry(long first, long last, long cost, int retryAfterMs, ShardCommand command) {
        long heapBytes() {
            return OVERHEAD_BYTES + command.sizeBytes();
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long resolvedSequence;
    private long heapBytes;

    void startAfter(long lastSequence) {
        resolvedSequence = lastSequence;
    }

    long resolvedSequence() {
        return resolvedSequence;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the memory that the commands use. */
    long heapBytes() {
        return heapBytes;
    }

    void add(Entry entry) {
        if (entries.isEmpty()) {
            resolvedSequence = entry.first - 1;
        }
        heapBytes += entry.heapBytes();
        entries.addLast(entry);
    }

    @Nullable
    Entry oldest() {
        return entries.peekFirst();
    }

    /**
     * Removes the entries that end at or before {@code sequence}, because the shard has responded to them. Returns the
     * sum of {@code freedCost} for these entries.
     */
    long resolve(long sequence, ToLongFunction<Entry> freedCost) {
        resolvedSequence = sequence;
        long cost = 0;
        for (Entry head = entries.peekFirst(); head != null && head.last <= sequence; head = entries.peekFirst()) {
            cost += freedCost.applyAsLong(head);
            heapBytes -= head.heapBytes();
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
