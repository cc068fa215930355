package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ProducerHash;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IdleProducers;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Stores a small <em>record</em> of each evicted producer of one group, until the producer would have expired
 * (docs/adr/0288). Without it, a retry of sequence number 1 could not be told from the first message of a new producer.
 * A record has a hash of the producer's identity, its position in its sequence numbers, and the time of its last use.
 *
 * <p>The records lie in blocks, and the blocks are in the order of eviction. Only whole blocks expire, or are
 * <em>forgotten</em> early. As {@link IdleProducers}, this class offers all blocks but the newest for that.
 *
 * <p><em>Invariants:</em> no block is empty, and the records of a block are sorted by their hashes.
 */
final class EvictionRecords implements IdleProducers {
    private static final int BLOCK_RECORDS = 1_024;

    /** Limits the time of a lookup, which searches every block. */
    private static final int MAX_BLOCKS = 256;

    private static final int POSITION_AT = Long.BYTES;
    private static final int USE_AT = 2 * Long.BYTES;
    private static final int RECORD_BYTES = 3 * Long.BYTES;
    private static final int BLOCK_BYTES = 64;

    private final GroupContext context;
    private final LongSupplier expiryMs;
    private final Runnable markChanged;
    private final List<Block> blocks = new ArrayList<>();

    /** These two count since they were last taken, and are not replicated state. */
    private long evictedCount;

    private long forgottenCount;

    /**
     * Immutable, so that snapshots share its bytes.
     *
     * @param newestUseMs no record of the block has a later use
     */
    private record Block(ByteBuffer records, long newestUseMs) {
        int count() {
            return records.capacity() / RECORD_BYTES;
        }

        @SuppressWarnings("ByteBufferBackingArray") // Each block has a whole array of its own.
        byte[] bytes() {
            return records.array();
        }

        /** Returns the offset of the record with this hash, or else the complement of the offset where it belongs. */
        int search(long hash) {
            int low = 0;
            int high = count();
            while (low < high) {
                int middle = (low + high) >>> 1;
                long found = records.getLong(middle * RECORD_BYTES);
                if (found == hash) {
                    return middle * RECORD_BYTES;
                } else if (found < hash) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return ~(low * RECORD_BYTES);
        }

        Block with(long hash, long position, long usedMs) {
            int at = ~search(hash);
            ByteBuffer more = ByteBuffer.allocate(records.capacity() + RECORD_BYTES);
            more.put(records.slice(0, at)).putLong(hash).putLong(position).putLong(usedMs);
            return new Block(more.put(records.slice(at, more.remaining())), Math.max(newestUseMs, usedMs));
        }

        Block without(int at) {
            ByteBuffer fewer = ByteBuffer.allocate(records.capacity() - RECORD_BYTES);
            fewer.put(records.slice(0, at));
            return new Block(fewer.put(records.slice(at + RECORD_BYTES, fewer.remaining())), newestUseMs);
        }
    }

    /** @param expiryMs how long after its last use a producer expires */
    EvictionRecords(GroupContext context, LongSupplier expiryMs, Runnable markChanged) {
        this.context = context;
        this.expiryMs = expiryMs;
        this.markChanged = markChanged;
    }

    /** Counts an eviction, and records it if the format version allows that. */
    void add(byte[] identity, long position, long usedMs) {
        evictedCount++;
        markChanged.run();
        if (!context.shard().has(FormatFeature.EVICTED_PRODUCERS)) {
            forgottenCount++;
            return;
        }
        long hash = ProducerHash.of(identity);
        int last = blocks.size() - 1;
        if (last < 0 || blocks.get(last).count() == BLOCK_RECORDS) {
            blocks.add(new Block(ByteBuffer.allocate(0), usedMs).with(hash, position, usedMs));
        } else {
            Block block = blocks.get(last);
            int at = block.search(hash);
            blocks.set(last, (at < 0 ? block : block.without(at)).with(hash, position, usedMs));
        }
        if (blocks.size() > MAX_BLOCKS) {
            evictLongestIdle();
        }
    }

    /** Returns the position of an evicted producer, unless it has no record or has expired since. */
    OptionalLong find(byte[] identity) {
        return lookUp(identity, false);
    }

    /** Works like {@link #find}, and removes the record. */
    OptionalLong take(byte[] identity) {
        return lookUp(identity, true);
    }

    private OptionalLong lookUp(byte[] identity, boolean removes) {
        long hash = blocks.isEmpty() ? 0 : ProducerHash.of(identity);
        for (int i = blocks.size() - 1; i >= 0; i--) {
            Block block = blocks.get(i);
            int at = block.search(hash);
            if (at < 0) {
                continue;
            }
            if (removes && block.count() == 1) {
                blocks.remove(i);
            } else if (removes) {
                blocks.set(i, block.without(at));
            }
            boolean expired = block.records.getLong(at + USE_AT) + expiryMs.getAsLong() <= context.nowMs();
            return expired ? OptionalLong.empty() : OptionalLong.of(block.records.getLong(at + POSITION_AT));
        }
        return OptionalLong.empty();
    }

    @Override
    public LongStream useTimesMs() {
        return blocks.stream().limit(idleCount()).mapToLong(Block::newestUseMs);
    }

    @Override
    public int bytesEach() {
        return isEmpty() ? 0 : (int) (heapBytes() / blocks.size());
    }

    @Override
    public int idleCount() {
        return Math.max(0, blocks.size() - 1);
    }

    @Override
    public long oldestUseMs() {
        return idleCount() == 0 ? Run.NEVER : blocks.get(0).newestUseMs;
    }

    @Override
    public boolean evictLongestIdle() {
        if (idleCount() == 0) {
            return false;
        }
        forgottenCount += blocks.remove(0).count();
        return true;
    }

    long takeEvictedCount() {
        long taken = evictedCount;
        evictedCount = 0;
        return taken;
    }

    long takeForgottenCount() {
        long taken = forgottenCount;
        forgottenCount = 0;
        return taken;
    }

    long nextDueMs() {
        return isEmpty() ? Run.NEVER : blocks.get(0).newestUseMs + expiryMs.getAsLong();
    }

    void tick(WorkBudget budget) {
        while (nextDueMs() <= context.nowMs() && budget.take(1)) {
            blocks.remove(0);
        }
    }

    void clear() {
        blocks.clear();
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    long heapBytes() {
        long bytes = 0;
        for (Block block : blocks) {
            bytes += BLOCK_BYTES + block.records.capacity();
        }
        return bytes;
    }

    void write(StateWriter out) {
        out.varint(blocks.size());
        for (Block block : blocks) {
            out.i64(block.newestUseMs);
            out.varint(block.count());
            out.shared(block.bytes(), StateWriter.crc(block.bytes()));
        }
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            long newestUseMs = in.i64();
            blocks.add(new Block(ByteBuffer.wrap(in.bytes(Math.multiplyExact(in.count(), RECORD_BYTES))), newestUseMs));
        }
    }
}
