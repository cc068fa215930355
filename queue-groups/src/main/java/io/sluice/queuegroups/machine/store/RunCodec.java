package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Encodes a sequence of runs, each as its difference from the previous one, for chunks, index pages and snapshots. A
 * run of one message takes four to six bytes in a queue with steady traffic. An instance stores the previous run, so it
 * serves only one sequence.
 *
 * <p>Layout of a run: a varint with one flag for each field that differs from its expected value; the difference in
 * bytes; then the flagged fields. The common flags are in the first byte of the varint.
 */
public final class RunCodec {
    private static final int POSITION = 1;
    private static final int INDEX = 2;
    private static final int ORDINAL = 4;
    private static final int COUNT = 8;
    private static final int EXPIRY = 16;
    private static final int PUBLISHED = 32;
    private static final int KEY = 64;
    private static final int DEAD_LETTER = 128;
    private static final int LANE = 256;
    private static final int ORIGIN = 512;

    /** The time between publishing and becoming ready differs. Never set for runs of format version 1. */
    private static final int WAIT = 1024;

    /**
     * From this run on, key hashes belong to the other one of {@link Run#key} and {@link Run#inactiveKey}. Never set
     * for runs of format version 1.
     */
    private static final int KEY_MODE = 2048;

    /** Never set for runs of format version 1. */
    private static final int PRIORITY = 4096;
    /** Never set before format version 4. */
    private static final int OVERHEAD = 8192;
    /** The run has the reason of a failure. Never set before format version 7. */
    private static final int FAILURE = 16_384;

    /** Whether key hashes currently belong to {@link Run#inactiveKey}. */
    private boolean keysInactive;

    private Run previous = new Run(
            /* position= */ 0,
            /* index= */ 0,
            /* ordinal= */ 0,
            /* count= */ 0,
            /* bytes= */ 0,
            Run.NEVER,
            /* publishedMs= */ 0,
            Run.VERSION_1,
            /* key= */ 0,
            /* inactiveKey= */ 0,
            /* lane= */ 0,
            /* priorityLane= */ 0,
            null,
            /* overheadEach= */ 0);

    /** Returns the flags of the fields that must be written for the run. */
    private int fields(Run run, int key) {
        int ordinal = expectedOrdinal(run.index());
        return (run.position() != previous.endPosition() ? POSITION : 0)
                | (run.index() != previous.index() ? INDEX : 0)
                | (run.ordinal() != ordinal ? ORDINAL : 0)
                | (run.count() != 1 ? COUNT : 0)
                | (run.expiryMs() != Run.NEVER ? EXPIRY : 0)
                | (run.publishedMs() != previous.publishedMs() ? PUBLISHED : 0)
                | (key != 0 ? KEY : 0)
                | (key != 0 && keysInactive != (run.key() == 0) ? KEY_MODE : 0)
                | (run.isDeadLetter() ? DEAD_LETTER : 0)
                | (run.lane() != previous.lane() ? LANE : 0)
                | (run.origin() != null && !run.origin().equals(previous.origin()) ? ORIGIN : 0)
                | (waitMs(run) != waitMs(previous) ? WAIT : 0)
                | (run.priorityLane() != previous.priorityLane() ? PRIORITY : 0)
                | (run.overheadEach() != previous.overheadEach() ? OVERHEAD : 0)
                | (run.failure() != null ? FAILURE : 0);
    }

    public void write(Run run, StateWriter out) {
        int key = run.key() | run.inactiveKey();
        int fields = fields(run, key);
        out.varint(fields);
        out.zigzag(run.bytes() - previous.bytes());
        if ((fields & POSITION) != 0) {
            out.zigzag(run.position() - previous.endPosition());
        }
        if ((fields & INDEX) != 0) {
            out.zigzag(run.index() - previous.index());
        }
        if ((fields & ORDINAL) != 0) {
            out.varint(run.ordinal());
        }
        if ((fields & COUNT) != 0) {
            out.varint(run.count());
        }
        if ((fields & EXPIRY) != 0) {
            out.zigzag(run.expiryMs() - run.publishedMs());
        }
        if ((fields & PUBLISHED) != 0) {
            out.zigzag(run.publishedMs() - previous.publishedMs());
        }
        if ((fields & KEY) != 0) {
            out.i32(key);
        }
        if ((fields & LANE) != 0) {
            out.i32(run.lane());
        }
        if ((fields & ORIGIN) != 0) {
            Objects.requireNonNull(run.origin()).write(out);
        }
        if ((fields & WAIT) != 0) {
            out.zigzag(waitMs(run) - waitMs(previous));
        }
        if ((fields & PRIORITY) != 0) {
            out.zigzag(run.priorityLane());
        }
        if ((fields & OVERHEAD) != 0) {
            out.varint(run.overheadEach());
        }
        if (run.failure() != null) {
            writeFailure(run.failure(), run, out);
        }
        keysInactive ^= (fields & KEY_MODE) != 0;
        previous = run;
    }

    private static void writeFailure(FailureRef failure, Run run, StateWriter out) {
        out.zigzag(failure.index() - run.index());
        out.varint(failure.ordinal());
        out.varint(failure.bytes());
        out.zigzag(failure.atMs() - run.publishedMs());
    }

    private static FailureRef readFailure(StateReader in, long index, long publishedMs) {
        return new FailureRef(index + in.zigzag(), (int) in.varint(), (int) in.varint(), publishedMs + in.zigzag());
    }

    /**
     * Returns the encoded time from publishing until the run is ready. The value 0 stands for format version 1, so
     * times of 0 and more are increased by one.
     */
    private static long waitMs(Run run) {
        long waitMs = run.readyMs() - run.publishedMs();
        return run.isOfVersion1() ? 0 : waitMs < 0 ? waitMs : waitMs + 1;
    }

    public Run read(StateReader in) {
        int fields = (int) in.varint();
        long bytes = previous.bytes() + in.zigzag();
        long position = previous.endPosition() + ((fields & POSITION) != 0 ? in.zigzag() : 0);
        long index = previous.index() + ((fields & INDEX) != 0 ? in.zigzag() : 0);
        int ordinal = (fields & ORDINAL) != 0 ? (int) in.varint() : expectedOrdinal(index);
        int count = (fields & COUNT) != 0 ? (int) in.varint() : 1;
        long ttlMs = (fields & EXPIRY) != 0 ? in.zigzag() : 0;
        long published = previous.publishedMs() + ((fields & PUBLISHED) != 0 ? in.zigzag() : 0);
        int key = (fields & KEY) != 0 ? in.i32() : 0;
        int lane = (fields & LANE) != 0 ? in.i32() : previous.lane();
        DeadLetterOrigin origin = (fields & ORIGIN) != 0 ? DeadLetterOrigin.read(in) : previous.origin();
        long waitMs = waitMs(previous) + ((fields & WAIT) != 0 ? in.zigzag() : 0);
        long ready = waitMs == 0 ? Run.VERSION_1 : published + (waitMs < 0 ? waitMs : waitMs - 1);
        keysInactive ^= (fields & KEY_MODE) != 0;
        int priorityLane = (fields & PRIORITY) != 0 ? (int) in.zigzag() : previous.priorityLane();
        int overheadEach = (fields & OVERHEAD) != 0 ? (int) in.varint() : previous.overheadEach();
        long expiry = (fields & EXPIRY) != 0 ? published + ttlMs : Run.NEVER;
        previous = new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiry,
                published,
                ready,
                keysInactive ? 0 : key,
                keysInactive ? key : 0,
                lane,
                priorityLane,
                (fields & DEAD_LETTER) != 0 ? origin : null,
                overheadEach,
                (fields & FAILURE) != 0 ? readFailure(in, index, published) : null);
        return previous;
    }

    private int expectedOrdinal(long index) {
        return index == previous.index() ? previous.ordinal() + previous.count() : 0;
    }

    static void writeAll(Iterable<Run> runs, int count, StateWriter out) {
        out.varint(count);
        RunCodec codec = new RunCodec();
        for (Run run : runs) {
            codec.write(run, out);
        }
    }

    static void readAll(StateReader in, Consumer<Run> into) {
        iterator(in).forEachRemaining(into);
    }

    /** Returns an iterator that decodes what {@link #writeAll} wrote, one run at a time. */
    static Iterator<Run> iterator(StateReader in) {
        RunCodec codec = new RunCodec();
        int count = in.count();
        return new Iterator<>() {
            private int left = count;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public Run next() {
                if (left == 0) {
                    throw new NoSuchElementException();
                }
                left--;
                return codec.read(in);
            }
        };
    }
}
