package io.sluice.log.api;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A log in memory that applies on a thread of its own. It can hold entries back, and fail or refuse appends. */
public final class MemoryLog implements ReplicatedLog {
    private final String name;
    private final LogStateMachine machine;
    private final ConcurrentSkipListMap<Long, ByteBuffer> entries = new ConcurrentSkipListMap<>();
    private final ExecutorService applyThread = Executors.newSingleThreadExecutor();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile boolean failing;
    private volatile int refusals;
    private volatile boolean leading;
    private volatile long appliedIndex;

    /** @param earlier the entries that the log had before it was closed */
    public MemoryLog(String name, LogStateMachine machine, List<ByteBuffer> earlier) {
        this.name = name;
        this.machine = machine;
        earlier.forEach(entry -> entries.put(lastIndex() + 1, entry));
    }

    private long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastKey();
    }

    /** Applies the earlier entries, and returns when it leads. */
    public void lead() {
        CompletableFuture.runAsync(
                        () -> {
                            entries.forEach(this::apply);
                            leading = true;
                            machine.onLeading(1);
                        },
                        applyThread)
                .join();
    }

    private void apply(long index, ByteBuffer entry) {
        machine.apply(index, entry.duplicate());
        appliedIndex = index;
    }

    /** Entries appended from now on are applied only after {@link #release}. */
    public void hold() {
        gate = new CompletableFuture<>();
    }

    public void release() {
        gate.complete(null);
    }

    public void failAppends(boolean fail) {
        failing = fail;
    }

    /** The next entries are refused at once, as those that are too large. */
    public void refuse(int count) {
        refusals = count;
    }

    public List<ByteBuffer> entries() {
        return List.copyOf(entries.values());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public synchronized CompletionStage<Long> append(ByteBuffer entry) {
        if (refusals > 0) {
            refusals--;
            throw new IllegalArgumentException("planted");
        }
        if (failing) {
            return CompletableFuture.failedFuture(new LogUnavailableException("the disk is away"));
        }
        long index = lastIndex() + 1;
        CompletableFuture<Void> pass = gate;
        entries.put(index, entry.asReadOnlyBuffer());
        return CompletableFuture.supplyAsync(
                () -> {
                    pass.join();
                    apply(index, entry.asReadOnlyBuffer());
                    return index;
                },
                applyThread);
    }

    @Override
    public boolean isLeader() {
        return leading;
    }

    @Override
    public String leader() {
        return leading ? "n1" : "";
    }

    @Override
    public LogReader reader() {
        return new LogReader() {
            @Override
            public @Nullable ByteBuffer cached(long index) {
                return entries.get(index);
            }

            @Override
            public @Nullable ByteBuffer read(long index) {
                return entries.get(index);
            }
        };
    }

    @Override
    public LogStatus status() {
        return new LogStatus(1, lastIndex(), appliedIndex, 0, 0, 1, 0, Long.MAX_VALUE);
    }

    @Override
    public LogMembership membership() {
        throw new UnsupportedOperationException("a log in memory has no members");
    }

    @Override
    public List<SparseSegment> sparseSegments() {
        return List.of();
    }

    @Override
    public CompletionStage<Void> snapshot() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        applyThread.shutdown();
    }
}
