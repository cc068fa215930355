package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs that are sealed: encoded once, never altered, shared between the state and its snapshots.
 *
 * @param data runs as {@link RunCodec#writeAll} writes them
 * @param minExpiryMs of all its runs; {@link Run#NEVER} if none expires
 * @param minTtlFromMs of all its runs, see {@link Run#ttlFromMs}
 * @param hasVersion1 whether a run is of format version 1
 * @param startPosition of its first run
 * @param endPosition of its last run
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
        long endPosition) {

    static Chunk seal(Collection<Run> runs) {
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
                endPosition);
    }

    /** The earliest expiry of a run, if those of version 1 keep theirs. */
    public long firstExpiryMs(Ttl ttl) {
        return Math.min(ttl.ownEndMs(minExpiryMs), ttl.endMs(minTtlFromMs));
    }

    /** About what it takes in memory. */
    long heapBytes() {
        return RunDeque.RUN_HEAP_BYTES + (long) data.length;
    }

    void forEach(Consumer<Run> visitor) {
        RunCodec.readAll(new StateReader(ByteBuffer.wrap(data)), visitor);
    }

    /** Decodes each run as it is asked for. */
    Iterator<Run> iterator() {
        return RunCodec.iterator(new StateReader(ByteBuffer.wrap(data)));
    }

    List<Run> runList() {
        List<Run> list = new ArrayList<>(runs);
        forEach(list::add);
        return list;
    }

    Run first() {
        StateReader in = new StateReader(ByteBuffer.wrap(data));
        in.count();
        return new RunCodec().read(in);
    }

    void write(StateWriter out) {
        out.varint(data.length);
        out.shared(data, crc);
    }

    static Chunk read(StateReader in) {
        byte[] data = in.bytes(in.count());
        ArrayList<Run> runs = new ArrayList<>();
        RunCodec.readAll(in.nested(data), runs::add);
        return in.isImport() ? seal(runs) : of(data, runs);
    }
}
