package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.BatchDigest;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IdleProducers;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a {@link ProducerBatchHistory} for each pair of stream and Kafka producer id in one group, for
 * {@link IdempotentBatches}.
 *
 * <p>A producer without a history can continue with a batch that {@linkplain Stamp#leads() leads} or has the sequence
 * number 0. So a history matters only while the producer may retry a batch. A history expires after a day without a
 * batch, or after {@code producerExpiryMs} if that is shorter. It is evicted earlier if the tenant has many in the
 * shard, or heap is short. It then leaves its epoch and next sequence number in {@link EvictionRecords}, so that a
 * retry is refused. The histories of a deleted stream are left to expire.
 *
 * <p><em>Invariants:</em> the histories are in the order of their last use, least recent first, and the tenant's ledger
 * includes their size.
 */
final class ProducerSequences implements IdleProducers {
    private static final int HISTORY_BYTES = 208;
    private static final long EXPIRY_MS = 86_400_000;

    /**
     * Once the histories use more than the tenant's limit divided by this number, new ones evict those that have been
     * idle for {@link #RETRY_WINDOW_MS}.
     */
    private static final int SOFT_LIMIT_DIVISOR = 16;

    /** Longer than the time for which Kafka's clients retry by default. */
    private static final long RETRY_WINDOW_MS = 600_000;

    /** A history that has been idle for less than this is never evicted to free heap, although it may expire. */
    private static final long MIN_IDLE_MS = 60_000;

    final EvictionRecords evicted;

    private final GroupContext context;
    private final BooleanSupplier isStopped;
    private Map<Key, ProducerBatchHistory> histories = new LinkedHashMap<>();

    /**
     * Identifies a history. Clients choose the producer ids, and could provoke hash collisions. Because this record is
     * comparable, a lookup then still takes logarithmic time.
     */
    private record Key(long queueId, long producerId) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return queueId == other.queueId
                    ? Long.compare(producerId, other.producerId)
                    : Long.compare(queueId, other.queueId);
        }

        byte[] identity() {
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(queueId)
                    .putLong(producerId)
                    .array();
        }
    }

    /**
     * Creates an instance without histories.
     *
     * @param isStopped whether the group is held or quarantined, so that no history may be evicted
     */
    ProducerSequences(GroupContext context, BooleanSupplier isStopped, Runnable markChanged) {
        this.context = context;
        this.isStopped = isStopped;
        this.evicted = new EvictionRecords(context, this::expiryMs, markChanged);
    }

    @Nullable
    ProducerBatchHistory find(long queueId, Stamp stamp) {
        return find(queueId, stamp.producerId());
    }

    /** Returns null if the producer never wrote to the stream, or if its history has expired or was evicted. */
    @Nullable
    ProducerBatchHistory find(long queueId, long producerId) {
        return histories.get(new Key(queueId, producerId));
    }

    /** Returns whether the stream has stored this batch or a later one, and has evicted the history since. */
    boolean precedesEviction(long queueId, Stamp stamp) {
        OptionalLong position = evicted.find(new Key(queueId, stamp.producerId()).identity());
        if (position.isEmpty()) {
            return false;
        }
        Stamp next = new Stamp(
                stamp.producerId(), (int) (position.getAsLong() >> Integer.SIZE), (int) position.getAsLong(), false);
        return stamp.epoch() < next.epoch() || next.follows(stamp);
    }

    /**
     * Scans at most {@code max} histories of the group, least recently used first, and visits those of one stream.
     * Returns the number of scanned histories.
     */
    int visit(long queueId, int max, ObjLongConsumer<ProducerBatchHistory> withProducerId) {
        histories.entrySet().stream()
                .limit(max)
                .filter(each -> each.getKey().queueId == queueId)
                .forEach(each -> withProducerId.accept(each.getValue(), each.getKey().producerId));
        return Math.min(max, histories.size());
    }

    /**
     * Returns the digest of a batch's contents. For an encrypted entry, only the leader can supply the digest: the
     * checksums of the messages are encrypted, and differ in each attempt.
     */
    long digestOf(PublishCommand batch, ByteBuffer entry) {
        return context.shard().has(FormatFeature.BATCH_DIGESTS) && !ShardEntry.isSealed(entry)
                ? BatchDigest.withKey(0, BatchDigest.of(batch.messages()))
                : batch.keyedDigest();
    }

    /** Returns the first offset of the batch if it was stored and is still recorded; otherwise 0. */
    long offsetOf(long queueId, Stamp stamp, int count, long digest) {
        ProducerBatchHistory history = find(queueId, stamp);
        return history == null ? 0 : history.offsetOf(stamp, count, digest);
    }

    /** Records a batch that the stream has just stored. */
    void recordBatch(long queueId, Stamp stamp, int count, long digest, long firstOffset) {
        Key key = new Key(queueId, stamp.producerId());
        ProducerBatchHistory existing = histories.remove(key);
        ProducerBatchHistory history = existing != null && existing.epoch == stamp.epoch()
                ? existing
                : new ProducerBatchHistory(stamp.epoch());
        history.add(stamp.sequence(), count, digest, firstOffset, context.nowMs());
        histories.put(key, history);
        if (existing == null) {
            evicted.take(key.identity());
            charge(1);
        }
    }

    /**
     * Adds the heap of this many histories to the tenant's ledger, or removes it if the number is negative. Also
     * updates the ledger's list of the groups that have histories to evict.
     */
    private void charge(long moreHistories) {
        context.ledger().addStampBytes(moreHistories * HISTORY_BYTES);
        if (histories.isEmpty()) {
            context.ledger().idleStamps().remove(context.groupId());
            // Replace the map, because a hash map never shrinks its table.
            histories = new LinkedHashMap<>();
        } else {
            context.ledger().idleStamps().put(context.groupId(), this);
        }
    }

    /**
     * Evicts idle histories as needed, from any group of the tenant in this shard, and returns whether a new history
     * may be added. It may evict some even below the limit; see {@link #SOFT_LIMIT_DIVISOR}.
     */
    boolean ensureCapacity() {
        long maxBytes = context.limits().maxProducerBytesPerTenant();
        // Evict two histories for each new one, so that their number falls again after a burst.
        for (int i = 0; i < 2 && context.ledger().stampBytes() > maxBytes / SOFT_LIMIT_DIVISOR; i++) {
            evictIdleFor(RETRY_WINDOW_MS);
        }
        return context.ledger().stampBytes() < maxBytes && context.shard().hasOverdraft() || evictOne();
    }

    /**
     * Evicts one history of the tenant to free heap. Returns false if there is none, or if all were used within
     * {@link #MIN_IDLE_MS} or belong to held or quarantined groups.
     */
    boolean evictOne() {
        return evictIdleFor(MIN_IDLE_MS);
    }

    private boolean evictIdleFor(long idleMs) {
        IdleProducers longest = IdleProducers.withLongestIdle(
                this, context.ledger().idleStamps().values());
        return longest.oldestUseMs() <= context.nowMs() - idleMs && longest.evictLongestIdle();
    }

    private long oldestMs() {
        return histories.values().iterator().next().lastUsedMs();
    }

    @Override
    public LongStream useTimesMs() {
        return histories.values().stream().mapToLong(ProducerBatchHistory::lastUsedMs);
    }

    @Override
    public int bytesEach() {
        return HISTORY_BYTES;
    }

    @Override
    public int idleCount() {
        return histories.size();
    }

    @Override
    public long oldestUseMs() {
        return isEmpty() || isStopped.getAsBoolean() ? Run.NEVER : oldestMs();
    }

    @Override
    public boolean evictLongestIdle() {
        if (isEmpty()) {
            return false;
        }
        Key key = histories.keySet().iterator().next();
        ProducerBatchHistory oldest = removeOldest();
        evicted.add(key.identity(), (long) oldest.epoch << Integer.SIZE | oldest.nextSequence(), oldest.lastUsedMs());
        return true;
    }

    private ProducerBatchHistory removeOldest() {
        context.beforeChange();
        Iterator<ProducerBatchHistory> all = histories.values().iterator();
        ProducerBatchHistory oldest = all.next();
        all.remove();
        charge(-1);
        return oldest;
    }

    private long expiryMs() {
        return Math.min(EXPIRY_MS, context.limits().producerExpiryMs());
    }

    private long historyDueMs() {
        return isEmpty() ? Run.NEVER : oldestMs() + expiryMs();
    }

    long nextDueMs() {
        return Math.min(historyDueMs(), evicted.nextDueMs());
    }

    void tick(WorkBudget budget) {
        evicted.tick(budget);
        while (historyDueMs() <= context.nowMs() && budget.take(1)) {
            removeOldest();
        }
    }

    void clear() {
        int count = histories.size();
        histories.clear();
        evicted.clear();
        charge(-count);
    }

    boolean isEmpty() {
        return histories.isEmpty();
    }

    long heapBytes() {
        return (long) HISTORY_BYTES * histories.size();
    }

    /** Adds the histories to a ledger that does not count them yet. */
    void addToLedger() {
        charge(histories.size());
    }

    void verify() {
        histories.values().forEach(ProducerBatchHistory::verify);
    }

    /** Writes the histories. Writes no bytes at all if there are none. */
    void write(StateWriter out) {
        if (!isEmpty()) {
            out.varint(histories.size());
        }
        histories.forEach((key, history) -> {
            out.varint(key.queueId);
            out.i64(key.producerId);
            history.write(out);
        });
    }

    /** Reads the histories, and adds them to the ledger. Call it only if {@link #write} wrote any. */
    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            histories.put(new Key(in.queueId(in.varint()), in.i64()), ProducerBatchHistory.read(in));
        }
        addToLedger();
    }
}
