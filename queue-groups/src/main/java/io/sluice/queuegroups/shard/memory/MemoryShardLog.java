package io.sluice.queuegroups.shard.memory;

import io.sluice.log.api.FatalLogError;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogReader;
import io.sluice.log.api.LogStatus;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.api.SparseSegment;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of a memory shard: applies each entry at once, and keeps it on the heap while the machine refers to it.
 *
 * <p><em>Invariants:</em> indexes ascend, with gaps between blocks. A block with a live message is never freed.
 * <em>Confined to:</em> the shard's context, but for {@link #reader} and {@link #isLeader}.
 */
public final class MemoryShardLog implements ReplicatedLog, LogReader {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int BLOCK_ENTRIES = 1_024;

    /** The machine counts live messages for 16 indexes together, so blocks begin at multiples of that. */
    private static final int ALIGNMENT = 16;

    private static final int ENTRY_OVERHEAD_BYTES = 96;

    /**
     * Waiting deliveries may still refer to a block without live messages. So such a block stays for this many calls of
     * {@link #age}, if the log has the capacity.
     */
    private static final int GRACE_AGES = 3;

    private final String name;
    private final ShardStateMachine machine;
    private final BooleanSupplier leads;
    private final FatalLogError fatal;
    private final long capacityBytes;
    private final NavigableMap<Long, Block> blocks = new ConcurrentSkipListMap<>();
    private final List<Block> pinned = new ArrayList<>();
    private final Deque<Block> dead = new ArrayDeque<>();
    private Block open;
    private long heldBytes;
    private long pinnedBytes;
    private long liveBytes;
    private long ageCount;

    private static final class Block {
        final long firstIndex;
        final AtomicReferenceArray<ByteBuffer> entries = new AtomicReferenceArray<>(BLOCK_ENTRIES);
        int count;
        long sizeBytes;
        long liveBytes;
        long diedAtAge;

        Block(long firstIndex) {
            this.firstIndex = firstIndex;
        }

        long lastIndex() {
            return firstIndex + count - 1;
        }
    }

    /**
     * @param afterIndex all entries get greater indexes
     * @param capacityBytes heap for entries; {@link MemoryRoom} keeps publishes within it
     */
    public MemoryShardLog(
            String name,
            ShardStateMachine machine,
            BooleanSupplier leads,
            FatalLogError fatal,
            long afterIndex,
            long capacityBytes) {
        this.name = name;
        this.machine = machine;
        this.leads = leads;
        this.fatal = fatal;
        this.capacityBytes = capacityBytes;
        this.open = blockAfter(afterIndex);
    }

    private Block blockAfter(long index) {
        Block block = new Block((index / ALIGNMENT + 1) * ALIGNMENT);
        blocks.put(block.firstIndex, block);
        return block;
    }

    @Override
    public CompletionStage<Long> append(ByteBuffer entry) {
        if (!isLeader()) {
            return CompletableFuture.failedFuture(new IllegalStateException(name + " does not lead here"));
        }
        int sizeBytes = entry.remaining() + ENTRY_OVERHEAD_BYTES;
        open.entries.set(open.count++, entry);
        open.sizeBytes += sizeBytes;
        heldBytes += sizeBytes;
        long index = open.lastIndex();
        try {
            machine.apply(index, entry.slice().asReadOnlyBuffer());
        } catch (RuntimeException bug) {
            fatal.onFatal(name, bug);
            return CompletableFuture.failedFuture(bug);
        }
        if (open.count == BLOCK_ENTRIES || open.sizeBytes >= BLOCK_BYTES) {
            pinned.add(open);
            open = blockAfter(index);
            sweep();
        }
        return CompletableFuture.completedFuture(index);
    }

    /** Call it about once a second. */
    public void age() {
        ageCount++;
        sweep();
    }

    private void sweep() {
        pinnedBytes = 0;
        liveBytes = machine.read(this::countLive);
        pinned.removeIf(block -> block.liveBytes == 0);
        while (!dead.isEmpty()
                && (heldBytes > capacityBytes / 4 * 3 || ageCount - dead.getFirst().diedAtAge >= GRACE_AGES)) {
            Block freed = dead.removeFirst();
            blocks.remove(freed.firstIndex);
            heldBytes -= freed.sizeBytes;
        }
    }

    private long countLive(ShardMachine now) {
        long sumBytes = 0;
        for (Block block : pinned) {
            block.liveBytes = now.ledgers().liveBytes(block.firstIndex, block.lastIndex());
            sumBytes += block.liveBytes;
            if (block.liveBytes == 0) {
                block.diedAtAge = ageCount;
                dead.add(block);
            } else {
                pinnedBytes += block.sizeBytes;
            }
        }
        return sumBytes;
    }

    long capacityBytes() {
        return capacityBytes;
    }

    /** Heap of all entries, dead ones included. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Bytes of live messages in full blocks, as of the last sweep. */
    long liveBytes() {
        return liveBytes;
    }

    /** Whether sparse blocks are worth emptying. */
    public boolean isCrowded() {
        return pinnedBytes > capacityBytes / 2;
    }

    @Override
    public List<SparseSegment> sparseSegments() {
        if (!isCrowded()) {
            return List.of();
        }
        // Neighbours are joined, since each range costs a search through all queues.
        List<SparseSegment> sparse = new ArrayList<>();
        boolean joins = false;
        for (Block block : pinned) {
            boolean isSparse = block.liveBytes < block.sizeBytes / 3 * 2;
            if (isSparse) {
                SparseSegment before = joins
                        ? sparse.remove(sparse.size() - 1)
                        : new SparseSegment(
                                block.firstIndex, /* lastIndex= */ 0, /* liveBytes= */ 0, /* sizeBytes= */ 0);
                sparse.add(new SparseSegment(
                        before.firstIndex(),
                        block.lastIndex(),
                        before.liveBytes() + block.liveBytes,
                        before.sizeBytes() + block.sizeBytes));
            }
            joins = isSparse;
        }
        return sparse;
    }

    @Override
    public CompletionStage<Void> snapshot() {
        sweep();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public @Nullable ByteBuffer cached(long index) {
        Map.Entry<Long, Block> found = blocks.floorEntry(index);
        if (found == null || index - found.getKey() >= BLOCK_ENTRIES) {
            return null;
        }
        ByteBuffer entry = found.getValue().entries.get((int) (index - found.getKey()));
        return entry == null ? null : entry.slice().asReadOnlyBuffer();
    }

    @Override
    public @Nullable ByteBuffer read(long index) {
        return cached(index);
    }

    /** No entry is needed for a replay, as if there were a snapshot after each. */
    @Override
    public LogStatus status() {
        long last = open.lastIndex();
        return new LogStatus(
                last + 1,
                last,
                last,
                last,
                /* diskBytes= */ 0,
                /* segmentCount= */ 0,
                /* spareCount= */ 0,
                Long.MAX_VALUE);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isLeader() {
        return leads.getAsBoolean();
    }

    @Override
    public String leader() {
        throw new UnsupportedOperationException("ask the log of the home shard");
    }

    @Override
    public LogMembership membership() {
        throw new UnsupportedOperationException("a memory shard has no replicas");
    }

    @Override
    public LogReader reader() {
        return this;
    }

    @Override
    public void close() {
        machine.onFollowing("");
    }
}
