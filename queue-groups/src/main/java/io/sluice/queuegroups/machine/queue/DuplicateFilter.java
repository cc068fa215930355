package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DedupeId;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageHistory;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SeenIds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects messages that one queue has stored within its {@code dedupeWindowMs}, by the ids that their publishers gave
 * them in a header. A message without an id is never a duplicate. {@link Deduplication} has one filter for each queue
 * that deduplicates.
 *
 * <p>The filter stores the id of a message only if the queue has accepted it, so a refused message can be published
 * again. While the tenant is at its limit of ids, messages with a new id are refused: removing an id early would let a
 * duplicate through.
 *
 * <p>From format version 6 on, the id of a message that has failed includes its way through dead-letter exchanges. So a
 * retry that returns through such an exchange is not a duplicate of its own first arrival.
 *
 * <p><em>Invariant:</em> the tenant's ledger counts the stored ids.
 */
final class DuplicateFilter {
    /** Due times are rounded up to a multiple of this, so that one tick removes many expired ids. */
    private static final long EXPIRY_GRANULARITY_MS = 1_000;

    /** How many expired ids a tick removes for one unit of its {@link WorkBudget}. */
    private static final int IDS_PER_UNIT = 16;

    private final GroupContext context;
    /** Reads the id of a message, and has the hash of the id that was read last. */
    private final DedupeId id;

    private final byte[] header;
    private SeenIds seen = new SeenIds();
    private QueueDefinition definition;

    DuplicateFilter(GroupContext context, QueueDefinition definition) {
        this.context = context;
        this.definition = definition;
        this.header = definition.options().get(QueueOption.DEDUPE_HEADER).getBytes(StandardCharsets.UTF_8);
        this.id = new DedupeId(
                definition.options().get(QueueOption.DEDUPE_HEADER),
                definition.options().get(QueueOption.DEDUPE_SCOPE));
    }

    /** Returns whether the other definition has the same header and scope, so that the stored ids remain valid. */
    boolean isCompatibleWith(QueueDefinition other) {
        return hasSameOption(other, QueueOption.DEDUPE_HEADER) && hasSameOption(other, QueueOption.DEDUPE_SCOPE);
    }

    private boolean hasSameOption(QueueDefinition other, QueueOption<?> option) {
        return other.options().get(option).equals(definition.options().get(option));
    }

    void redefine(QueueDefinition other) {
        definition = other;
    }

    /**
     * Offers the queue the messages that are not duplicates, and stores their ids. Stops at the first message that the
     * queue refuses, or whose id would exceed the tenant's limit.
     *
     * @return the number of messages, counted from the start, that were stored or skipped as duplicates
     */
    int offer(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        int done = 0;
        for (NewRun newRun : newRuns) {
            for (NewRun single : newRun.singles(entry)) {
                boolean hasId = readId(entry, single);
                if (!hasId || !isDuplicate()) {
                    if (hasId && !tryFreeIdCapacity(1) || queue.offer(List.of(single), entry) == 0) {
                        return done;
                    }
                    if (hasId) {
                        seen.add(id.high(), id.low(), context.nowMs());
                        context.ledger().addDedupeIds(1);
                    }
                }
                done++;
            }
        }
        return done;
    }

    /** Returns the messages whose id is missing, not stored or expired, each as a run of its own. Stores no id. */
    List<NewRun> withoutDuplicates(List<NewRun> newRuns, ByteBuffer entry) {
        List<NewRun> fresh = new ArrayList<>();
        for (NewRun newRun : newRuns) {
            for (NewRun single : newRun.singles(entry)) {
                if (!readId(entry, single) || !isDuplicate()) {
                    fresh.add(single);
                }
            }
        }
        return fresh;
    }

    /** Reads the message's id, and returns whether it has one. From format version 2 on, an empty id counts as none. */
    private boolean readId(ByteBuffer entry, NewRun single) {
        boolean readsHistory = context.shard().has(FormatFeature.RETRIES_ARE_NOT_DUPLICATES);
        return id.read(entry, single.offset(), readsHistory ? MessageHistory.of(entry, single.offset()) : null)
                && (!context.shard().has(FormatFeature.EMPTY_DEDUPE_ID_IGNORED)
                        || entry.getInt(MessageFormat.headerPosition(entry, single.offset(), header)) > 0);
    }

    /** Returns whether the id that {@link #readId} has read last is stored and has not expired. */
    private boolean isDuplicate() {
        return seen.wasSeenAfter(id.high(), id.low(), expiryCutoffMs());
    }

    /** Returns the time at or before which a stored id has expired. */
    private long expiryCutoffMs() {
        return context.nowMs() - definition.dedupeWindowMs();
    }

    /**
     * Removes expired ids of this queue as far as needed, and returns whether the tenant may then store that many more.
     * Expired ids of other queues still count.
     */
    boolean tryFreeIdCapacity(long ids) {
        long max = context.limits().maxDedupeIdsPerTenant();
        while (context.ledger().dedupeIds() + ids > max && seen.size() > 0 && seen.oldestMs() <= expiryCutoffMs()) {
            removeOldestId();
        }
        return context.ledger().dedupeIds() + ids <= max;
    }

    private void removeOldestId() {
        seen.removeFirst();
        context.ledger().addDedupeIds(-1);
    }

    void tick(WorkBudget budget) {
        while (seen.size() > 0 && seen.oldestMs() <= expiryCutoffMs() && budget.take(1)) {
            for (int i = 0; i < IDS_PER_UNIT && seen.size() > 0 && seen.oldestMs() <= expiryCutoffMs(); i++) {
                removeOldestId();
            }
        }
    }

    /** Returns when the oldest id expires, rounded up, or {@link Run#NEVER} if no id is stored. */
    long nextDueMs() {
        if (seen.size() == 0) {
            return Run.NEVER;
        }
        long expiresMs = seen.oldestMs() + definition.dedupeWindowMs();
        return (expiresMs + EXPIRY_GRANULARITY_MS - 1) / EXPIRY_GRANULARITY_MS * EXPIRY_GRANULARITY_MS;
    }

    /** Subtracts the stored ids from the tenant's ledger, before they or the whole filter are discarded. */
    void close() {
        context.ledger().addDedupeIds(-seen.size());
    }

    void clear() {
        close();
        seen = new SeenIds();
    }

    long idCount() {
        return seen.size();
    }

    void verify() {
        seen.verify();
    }

    void write(StateWriter out) {
        seen.write(out);
    }

    void read(StateReader in) {
        seen = SeenIds.read(in);
        context.ledger().addDedupeIds(seen.size());
    }
}
