package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the runs of a {@link MessageList} by position: sealed chunks, followed by a tail of recent runs. The list
 * itself takes care of cursors and of references in the storage.
 */
final class ListRuns {
    /** The chunks by their end position. */
    private final TreeMap<Long, Chunk> sealed = new TreeMap<>();

    final RunList tail = new RunList();
    /** The number of runs at which the tail is sealed into a chunk. */
    int chunkRuns = RunDeque.CHUNK_RUNS;

    /**
     * A lower limit of the earliest {@link Run#expiryMs} in the chunks and the tail. It only avoids searches for
     * expired messages, so it is not part of a snapshot. It is 0 until the first {@link #recomputeMinExpiry}.
     */
    private long minExpiryMs;

    long minExpiryMs() {
        return minExpiryMs;
    }

    void lowerMinExpiry(long expiryMs) {
        minExpiryMs = Math.min(minExpiryMs, expiryMs);
    }

    /** Raises {@link #minExpiryMs} to the earliest expiry of the runs that are left. Decodes no chunk. */
    void recomputeMinExpiry() {
        minExpiryMs = LongStream.concat(
                        sealed.values().stream().mapToLong(Chunk::minExpiryMs),
                        tail.stream().mapToLong(Run::expiryMs))
                .min()
                .orElse(Run.NEVER);
    }

    void add(Run run) {
        tail.add(run);
        if (tail.size() >= chunkRuns) {
            put(Chunk.seal(tail));
            tail.clear();
        }
    }

    void put(Chunk chunk) {
        sealed.put(chunk.endPosition(), chunk);
    }

    void remove(Chunk chunk) {
        sealed.remove(chunk.endPosition());
    }

    /** Returns the chunks, oldest first. */
    Collection<Chunk> chunks() {
        return sealed.values();
    }

    Collection<Chunk> chunksNewestFirst() {
        return sealed.descendingMap().values();
    }

    void replaceTail(List<Run> runs) {
        tail.clear();
        tail.addAll(runs);
    }

    /** Seals the runs into chunks of about equal size, and adds those. */
    void seal(List<Run> runs) {
        int chunkCount = (runs.size() + chunkRuns - 1) / chunkRuns;
        for (int i = 0; i < chunkCount; i++) {
            put(Chunk.seal(runs.subList(runs.size() * i / chunkCount, runs.size() * (i + 1) / chunkCount)));
        }
    }

    /** Returns the chunk with the first message at or after the position, or null if no chunk has such a message. */
    @Nullable
    Chunk chunkAt(long position) {
        Map.Entry<Long, Chunk> entry = sealed.higherEntry(position);
        return entry == null ? null : entry.getValue();
    }

    /** Returns the chunks that end after the position. */
    Collection<Chunk> chunksFrom(long position) {
        return sealed.tailMap(position, false).values();
    }

    /**
     * Removes the chunks and tail runs that end at or before the position. It does not unpin index pages, so a removed
     * chunk must not be paged, unless another list or deque has taken it over.
     */
    void removeUpTo(long position) {
        while (!sealed.isEmpty() && sealed.firstKey() <= position) {
            sealed.pollFirstEntry();
        }
        Run run = sealed.isEmpty() ? tail.unpackFirst() : null;
        for (; run != null && run.endPosition() <= position; run = tail.unpackFirst()) {
            tail.removeFirst();
        }
    }

    /**
     * If the first message at or after the position is in a paged chunk, loads the part that contains it into the heap.
     */
    void loadAt(long position) {
        Chunk chunk = chunkAt(position);
        if (chunk != null && chunk.isPaged()) {
            long end = PagedRuns.of(chunk).partAt(position).sums().endPosition();
            load(chunk, part -> part.endPosition() == end, 0);
        }
    }

    /**
     * Loads the paged parts that overlap the positions from {@code from} to before {@code to} into the heap. Afterwards
     * no paged chunk spans {@code from}, even if the range is empty.
     */
    void loadBetween(long from, long to) {
        List<Chunk> paged = chunksFrom(from).stream()
                .takeWhile(chunk -> chunk.startPosition() < to)
                .filter(Chunk::isPaged)
                .toList();
        paged.forEach(chunk -> load(chunk, part -> part.endPosition() > from && part.startPosition() < to, from));
    }

    /** Replaces a paged chunk with the result of {@link PagedRuns#load}. */
    void load(Chunk paged, Predicate<ChunkSums> partFilter, long splitAt) {
        sealed.remove(paged.endPosition());
        PagedRuns.of(paged).load(partFilter, splitAt, this::put);
    }

    /**
     * Removes and returns the runs of all chunks that overlap the range, and of the tail if no chunk follows the range.
     * Also takes a small chunk directly before the range, so that small chunks merge when the caller seals the runs
     * again.
     */
    List<Run> takeAround(long from, long to) {
        loadBetween(from, to);
        Map.Entry<Long, Chunk> before = sealed.floorEntry(from);
        boolean merges = before != null
                && before.getValue().runs() < chunkRuns / 2
                && !before.getValue().isPaged();
        Chunk next = before != null && merges ? before.getValue() : chunkAt(from);
        List<Run> runs = new ArrayList<>();
        for (; next != null && next.startPosition() < to; next = chunkAt(from)) {
            sealed.remove(next.endPosition());
            next.forEach(runs::add);
        }
        if (next == null) {
            runs.addAll(tail);
            tail.clear();
        }
        return runs;
    }

    /**
     * Returns the messages from {@code start} to before {@code end}, and does not remove them. Splits a paged chunk
     * that spans {@code end}. Chunks within the range are shared with the result, so at most two chunks are decoded.
     * Shared paged chunks are not pinned again, so the caller must then call {@link #removeUpTo}.
     *
     * @param start the head of the list
     */
    RunDeque splitAndCopy(long start, long end) {
        loadBetween(end, end);
        RunDeque result = new RunDeque();
        Consumer<Run> addOverlap = run -> {
            long from = Math.max(start, run.position());
            long count = Math.min(end, run.endPosition()) - from;
            if (count > 0) {
                result.add(run.part((int) (from - run.position()), (int) count));
            }
        };
        for (Chunk chunk : sealed.values()) {
            if (chunk.startPosition() >= start && chunk.endPosition() <= end) {
                result.add(chunk);
            } else if (chunk.startPosition() < end) {
                chunk.forEach(addOverlap);
            }
        }
        tail.forEach(addOverlap);
        return result;
    }

    /** Counts the messages from the position on. Decodes the chunk that spans the position, which may read the log. */
    long countFrom(long position) {
        long count = countFrom(position, tail);
        for (Chunk chunk : chunksFrom(position)) {
            if (chunk.startPosition() >= position) {
                count += chunk.messages();
            } else if (chunk.isPaged()) {
                for (PagedRuns part : PagedRuns.of(chunk).parts()) {
                    count += countFrom(position, part);
                }
            } else {
                count += countFrom(position, chunk.runList());
            }
        }
        return count;
    }

    private static long countFrom(long position, PagedRuns part) {
        if (part.sums().startPosition() >= position) {
            return part.sums().messages();
        }
        return part.sums().endPosition() <= position ? 0 : countFrom(position, part.runs());
    }

    private static long countFrom(long position, Collection<Run> runs) {
        long count = 0;
        for (Run run : runs) {
            count += Math.max(0, run.endPosition() - Math.max(position, run.position()));
        }
        return count;
    }

    /** Estimates the bytes of the messages from the position on. Decodes no chunk. */
    long bytesFrom(long position) {
        long sum = 0;
        for (Chunk chunk : chunksFrom(position)) {
            double part = (double) (chunk.endPosition() - position) / (chunk.endPosition() - chunk.startPosition());
            sum += (long) (chunk.bytes() * Math.min(1, part));
        }
        return sum
                + tail.stream()
                        .filter(run -> run.endPosition() > position)
                        .mapToLong(Run::bytes)
                        .sum();
    }

    /** As {@link #bytesFrom}, but decodes the chunk that spans the position, unless that would read the log. */
    long decodedBytesFrom(long position) {
        Chunk chunk = chunkAt(position);
        if (chunk == null) {
            return bytesFrom(position, tail);
        }
        return chunk.isPaged() || chunk.startPosition() >= position
                ? bytesFrom(position)
                : bytesFrom(position, chunk.runList()) + bytesFrom(chunk.endPosition());
    }

    private static long bytesFrom(long position, Collection<Run> runs) {
        long sum = 0;
        for (Run run : runs) {
            int skipped = Math.clamp(position - run.position(), 0, run.count());
            sum += skipped == run.count()
                    ? 0
                    : run.part(skipped, run.count() - skipped).bytes();
        }
        return sum;
    }

    /** Replaces the runs of a logged index page with a paged chunk; see {@link Pageable#applyPage}. */
    void applyPage(PageReplacement pageReplacement) {
        List<Run> oldest = tail.takeUpTo(pageReplacement.end());
        if (!oldest.isEmpty()) {
            put(Chunk.seal(oldest));
        }
        List<Chunk> overlapping = chunksFrom(pageReplacement.start()).stream()
                .takeWhile(pageReplacement::overlaps)
                .toList();
        overlapping.forEach(chunk -> sealed.remove(chunk.endPosition()));
        pageReplacement.replace(overlapping).forEach(this::put);
    }

    long heapBytes() {
        return Chunk.heapBytes(sealed.values()) + tail.heapBytes();
    }

    void write(StateWriter out) {
        out.varint(sealed.size());
        sealed.values().forEach(chunk -> chunk.write(out));
        RunCodec.writeAll(tail, tail.size(), out);
    }

    void read(StateReader in, @Nullable IndexPages pages) {
        for (int left = in.count(); left > 0; left--) {
            put(Chunk.read(in, pages));
        }
        RunCodec.readAll(in, tail::add);
    }
}
