package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of encoded runs, with sums that can be read without decoding the runs. To <em>seal</em> runs is
 * to encode them into a chunk. The state shares its chunks with its snapshots, so a snapshot does not copy them.
 *
 * <p>The runs of a <em>paged</em> chunk are in an index page in the log instead of the heap, in one or more {@linkplain
 * IndexPage.Part parts}. Decoding them may read the log; see {@link PagedRuns}.
 *
 * @param data the runs as {@link RunCodec#writeAll} writes them; for a paged chunk, what {@link PagedRuns#toChunk}
 *     writes
 * @param crc the CRC32C of {@code data}
 * @param runs the number of runs
 * @param overheadBytes the part of {@code bytes} that is known not to belong to bodies
 * @param minExpiryMs the earliest {@link Run#expiryMs} of the runs; {@link Run#NEVER} if none has its own expiry
 * @param minTtlFromMs the earliest {@link Run#ttlFromMs} of the runs
 * @param hasVersion1 whether any run is of format version 1
 * @param minIndex the lowest log index that the chunk refers to, including those of its index page and of reasons
 * @param maxIndex the highest such index
 * @param startPosition the position of the first message; the positions that follow may have gaps
 * @param endPosition the position after the last message
 * @param pages reads the index page of a paged chunk; null for any other chunk
 */
public record Chunk(
        byte[] data,
        int crc,
        int runs,
        long messages,
        long bytes,
        long overheadBytes,
        long minExpiryMs,
        long minTtlFromMs,
        boolean hasVersion1,
        long minIndex,
        long maxIndex,
        long startPosition,
        long endPosition,
        @Nullable IndexPages pages) {

    /** The heap of a paged chunk without its data. Includes its entry in the map of a {@link ListRuns}. */
    private static final int PAGED_HEAP_BYTES = 190;

    /** Marks a paged chunk in a snapshot. It is written where other chunks have their data length, which is never 0. */
    private static final int PAGED_MARKER = 0;

    public static Chunk seal(Collection<Run> runs) {
        StateWriter out = new StateWriter();
        RunCodec.writeAll(runs, runs.size(), out);
        return of(out.toByteArray(), runs);
    }

    private static Chunk of(byte[] data, Collection<Run> runs) {
        long messages = 0;
        long bytes = 0;
        long overheadBytes = 0;
        long minExpiryMs = Run.NEVER;
        long minTtlFromMs = Run.NEVER;
        boolean hasVersion1 = false;
        long minIndex = Long.MAX_VALUE;
        long maxIndex = 0;
        long startPosition = 0;
        long endPosition = 0;
        for (Run run : runs) {
            messages += run.count();
            bytes += run.bytes();
            overheadBytes += run.overheadBytes();
            minExpiryMs = Math.min(minExpiryMs, run.expiryMs());
            minTtlFromMs = Math.min(minTtlFromMs, run.ttlFromMs());
            hasVersion1 |= run.isOfVersion1();
            minIndex = Math.min(minIndex, run.index());
            maxIndex = Math.max(maxIndex, run.index());
            if (run.failure() != null) {
                minIndex = Math.min(minIndex, run.failure().index());
                maxIndex = Math.max(maxIndex, run.failure().index());
            }
            startPosition = endPosition == 0 ? run.position() : startPosition;
            endPosition = run.endPosition();
        }
        return new Chunk(
                data,
                StateWriter.crc(data),
                runs.size(),
                messages,
                bytes,
                overheadBytes,
                minExpiryMs,
                minTtlFromMs,
                hasVersion1,
                minIndex,
                maxIndex,
                startPosition,
                endPosition,
                null);
    }

    public boolean isPaged() {
        return pages != null;
    }

    /** Returns the cost of decoding this chunk, where an ordinary chunk costs 1. Scans use it to limit their work. */
    public int decodeCost() {
        return isPaged() ? 1 + runs / RunDeque.CHUNK_RUNS : 1;
    }

    /** Returns the log locations of the messages of a paged chunk; see {@link Extents}. */
    public List<Run> extents() {
        return PagedRuns.of(this).extents();
    }

    /**
     * Returns when the earliest stored expiry or TTL of the runs ends, assuming that runs of format version 1 keep
     * their expiry. After a lockout, another run may expire sooner; see {@link ExpiryPause#postponeDeadline}. Returns
     * {@link Run#NEVER} while expiry is paused.
     */
    public long firstExpiryMs(Ttl ttl) {
        return Math.min(ttl.ownExpiryMs(minExpiryMs), ttl.queueExpiryMs(minTtlFromMs));
    }

    /** Estimates the heap that the chunks take. */
    static long heapBytes(Iterable<Chunk> chunks) {
        long sum = 0;
        for (Chunk chunk : chunks) {
            sum += (chunk.isPaged() ? PAGED_HEAP_BYTES : RunDeque.RUN_HEAP_BYTES) + (long) chunk.data.length;
        }
        return sum;
    }

    /** Passes each run to the visitor, in order. Reads the index page of a paged chunk. */
    public void forEach(Consumer<Run> visitor) {
        if (isPaged()) {
            PagedRuns.of(this).parts().forEach(part -> part.runs().forEach(visitor));
        } else {
            RunCodec.readAll(new StateReader(ByteBuffer.wrap(data)), visitor);
        }
    }

    /**
     * Passes each run to the visitor if the filter accepts this chunk. If the filter is a {@link LocationVisit}, a
     * paged chunk passes its extents and the location of its index page instead.
     */
    void forEach(Predicate<Chunk> chunkFilter, Consumer<Run> visitor) {
        if (!chunkFilter.test(this)) {
            return;
        }
        if (isPaged() && chunkFilter instanceof LocationVisit locationVisit) {
            PagedRuns paged = PagedRuns.of(this);
            paged.extents().forEach(visitor);
            Objects.requireNonNullElse(locationVisit.pageVisitor(), visitor)
                    .accept(paged.page().message());
        } else {
            forEach(visitor);
        }
    }

    /** Passes the runs to the visitor until it returns false. Returns whether it returned true for all runs. */
    boolean visit(Predicate<Run> visitor) {
        return isPaged()
                ? PagedRuns.of(this).parts().stream()
                        .allMatch(part -> part.runs().stream().allMatch(visitor))
                : runList().stream().allMatch(visitor);
    }

    /**
     * Returns an iterator that decodes one run at a time. For a paged chunk, it covers only the part that has the first
     * message at or after the position, and it keeps no index page in memory. Other chunks ignore the position.
     */
    Iterator<Run> iterator(long position) {
        Chunk decodable = isPaged() ? seal(PagedRuns.of(this).partAt(position).runs()) : this;
        return RunCodec.iterator(new StateReader(ByteBuffer.wrap(decodable.data)));
    }

    public List<Run> runList() {
        List<Run> list = new ArrayList<>(runs);
        forEach(list::add);
        return list;
    }

    /** Returns the first run, without reading an index page. */
    public Run first() {
        StateReader in = new StateReader(ByteBuffer.wrap(data));
        in.count();
        return new RunCodec().read(in);
    }

    void write(StateWriter out) {
        if (isPaged()) {
            out.varint(PAGED_MARKER);
            ChunkSums.of(this).write(out);
        }
        out.varint(data.length);
        out.shared(data, crc);
    }

    /**
     * Reads a chunk from a snapshot. A paged chunk pins its index page. An import encodes an ordinary chunk again,
     * since the queue ids in its dead letters change.
     *
     * @param pages null if the chunk cannot be paged
     */
    static Chunk read(StateReader in, @Nullable IndexPages pages) {
        int length = in.count();
        if (length == PAGED_MARKER && pages != null) {
            return PagedRuns.read(in, pages);
        }
        byte[] data = in.bytes(length);
        ArrayList<Run> runs = new ArrayList<>();
        RunCodec.readAll(in.nested(data), runs::add);
        return in.isImport() ? seal(runs) : of(data, runs);
    }
}
