package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import it.unimi.dsi.fastutil.longs.LongList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs of one message each, in the order of their arrival. Unlike in a {@link RunDeque}, any run can be found or
 * removed at the cost of one small {@link Chunk}. Since that order is the order of the log, a relocation concerns few
 * chunks. The owner acquires and releases the messages.
 *
 * <p><em>Invariants:</em> positions rise through the chunks and then the tail. No chunk is empty. {@code messages} and
 * {@code bytes} are the sums over all runs.
 */
public final class RunsByPosition {
    public static final int CHUNK_RUNS = 32;

    /** The heap of a chunk without its data. */
    private static final int CHUNK_HEAP_BYTES = 130;

    private final ArrayList<Chunk> chunks = new ArrayList<>(0);
    private final List<Run> tail = new ArrayList<>(0);
    private long nextPosition = 1;
    private long messages;
    private long bytes;
    private long chunkHeapBytes;

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    /** Estimates the heap that the runs take. */
    public long heapBytes() {
        return chunkHeapBytes + (long) RunDeque.RUN_HEAP_BYTES * tail.size();
    }

    /** Appends the run, and returns it with its position, which is at least 1. */
    public Run add(Run run) {
        Run added = run.atPosition(nextPosition++);
        tail.add(added);
        addToSums(added, 1);
        if (tail.size() == CHUNK_RUNS) {
            append(Chunk.seal(tail));
            tail.clear();
        }
        return added;
    }

    private void addToSums(Run run, long sign) {
        messages += sign;
        bytes += sign * run.bytes();
    }

    private void append(Chunk chunk) {
        chunks.add(chunk);
        chunkHeapBytes += heapBytesOf(chunk);
    }

    private static long heapBytesOf(Chunk chunk) {
        return (long) CHUNK_HEAP_BYTES + chunk.data().length;
    }

    /** Returns the number of the first chunk that ends after the position. The tail follows the last chunk. */
    private int chunkOf(long position) {
        int low = 0;
        int high = chunks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunks.get(middle).endPosition() <= position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the run with this position, which must exist. */
    public Run get(long position) {
        int at = chunkOf(position);
        return advanceTo(
                position, at == chunks.size() ? tail.iterator() : chunks.get(at).iterator(position));
    }

    private static Run advanceTo(long position, Iterator<Run> runs) {
        Run run = runs.next();
        while (run.position() != position) {
            run = runs.next();
        }
        return run;
    }

    /**
     * Removes and returns the runs with these positions, which must exist. Successive positions in one chunk share the
     * cost of rewriting it.
     */
    public List<Run> remove(LongList positions) {
        List<Run> removed = new ArrayList<>(positions.size());
        while (removed.size() < positions.size()) {
            int at = chunkOf(positions.getLong(removed.size()));
            List<Run> runs = at == chunks.size() ? tail : chunks.get(at).runList();
            do {
                Iterator<Run> each = runs.iterator();
                Run run = advanceTo(positions.getLong(removed.size()), each);
                each.remove();
                addToSums(run, -1);
                removed.add(run);
            } while (removed.size() < positions.size() && spans(runs, positions.getLong(removed.size())));
            if (at < chunks.size()) {
                shrink(at, runs);
            }
        }
        return removed;
    }

    private static boolean spans(List<Run> runs, long position) {
        return !runs.isEmpty()
                && runs.get(0).position() <= position
                && position <= runs.get(runs.size() - 1).position();
    }

    /** Replaces a chunk by its remaining runs. They join a neighbouring chunk if they fit, to save heap. */
    private void shrink(int at, List<Run> runs) {
        if (runs.isEmpty()) {
            removeChunk(at);
        } else if (at > 0 && chunks.get(at - 1).runs() + runs.size() <= CHUNK_RUNS) {
            runs.addAll(0, removeChunk(at - 1).runList());
            replace(at - 1, runs);
        } else {
            if (at + 1 < chunks.size() && chunks.get(at + 1).runs() + runs.size() <= CHUNK_RUNS) {
                removeChunk(at + 1).forEach(runs::add);
            }
            replace(at, runs);
        }
    }

    private Chunk removeChunk(int at) {
        chunkHeapBytes -= heapBytesOf(chunks.get(at));
        return chunks.remove(at);
    }

    private void replace(int at, List<Run> runs) {
        Chunk sealed = Chunk.seal(runs);
        chunkHeapBytes += heapBytesOf(sealed) - heapBytesOf(chunks.set(at, sealed));
    }

    /** Passes the runs of the selected chunks and of the tail to the visitor, in order. */
    public void forEach(Predicate<Chunk> chunkFilter, Consumer<Run> visitor) {
        chunks.forEach(chunk -> chunk.forEach(chunkFilter, visitor));
        tail.forEach(visitor);
    }

    /** Rewrites the selected chunks and the tail. The rewriter must replace each run by one with its position. */
    public void rewrite(Predicate<Chunk> chunkFilter, RunDeque.Rewriter rewriter) {
        for (int at = 0; at < chunks.size(); at++) {
            if (chunkFilter.test(chunks.get(at))) {
                List<Run> runs = new ArrayList<>(CHUNK_RUNS);
                chunks.get(at).forEach(run -> rewriter.rewrite(run, runs::add));
                replace(at, runs);
            }
        }
        List<Run> before = List.copyOf(tail);
        tail.clear();
        before.forEach(run -> rewriter.rewrite(run, tail::add));
    }

    /** Moves all runs into a new deque, without decoding them. */
    public RunDeque takeAll() {
        RunDeque all = new RunDeque();
        chunks.forEach(all::add);
        tail.forEach(all::add);
        chunks.clear();
        chunks.trimToSize();
        tail.clear();
        messages = 0;
        bytes = 0;
        chunkHeapBytes = 0;
        return all;
    }

    public void write(StateWriter out) {
        out.varint(nextPosition);
        out.varint(chunks.size());
        chunks.forEach(chunk -> chunk.write(out));
        RunCodec.writeAll(tail, tail.size(), out);
    }

    /** Reads the runs. The caller must acquire their messages. */
    public static RunsByPosition read(StateReader in) {
        RunsByPosition read = new RunsByPosition();
        read.nextPosition = in.varint();
        for (int left = in.count(); left > 0; left--) {
            Chunk chunk = Chunk.read(in, null);
            read.append(chunk);
            read.messages += chunk.messages();
            read.bytes += chunk.bytes();
        }
        RunCodec.readAll(in, read.tail::add);
        read.tail.forEach(run -> read.addToSums(run, 1));
        return read;
    }
}
