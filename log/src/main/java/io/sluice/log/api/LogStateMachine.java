package io.sluice.log.api;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What a shard does with committed entries. Every method but {@link #mayLead}, {@link #plainBytes} and
 * {@link Capture#write} is called on the shard's apply thread.
 *
 * <p>Obligations:
 *
 * <ol>
 *   <li>{@link #apply} is deterministic in the state and the entry; it never throws for bad content, only for bugs
 *   (which end the node).
 *   <li>{@link #capture} returns quickly (a few milliseconds): it fixes what the snapshot will contain;
 *   {@link Capture#write} runs later on another thread while {@code apply} goes on.
 *   <li>{@link #restore} replaces the whole state.
 *   <li>{@link #livePins} never under-reports: an index it does not report may be recycled.
 * </ol>
 */
public interface LogStateMachine {
    /**
     * Called once, before any other method and on any thread. The reader has each entry that was applied or that a
     * restored state refers to, as long as {@link #livePins} reports it.
     */
    default void readFrom(LogReader reader) {}

    /** Applies one committed entry; {@code entry} is read-only and stays valid as long as it is referenced. */
    void apply(long index, ByteBuffer entry);

    /**
     * Returns the size of an entry after the machine has decompressed it. The distance between snapshots and the tail
     * cache count this size. Called on any thread; must not block or throw.
     */
    default int plainBytes(ByteBuffer entry) {
        return entry.remaining();
    }

    /**
     * Everything committed before the election has been applied; effects may be performed from now on.
     * {@link ReplicatedLog#isLeader} turns true before this call, but can be false for a while within the term.
     */
    void onLeading(long term);

    /** This replica no longer leads; effects must not be performed. */
    void onFollowing(String leader);

    /**
     * While this is false the replica votes and follows, but does not stand for election, unless it is the only voter.
     * Called on any thread; must not block.
     */
    default boolean mayLead() {
        return true;
    }

    Capture capture();

    void restore(Path directory) throws IOException;

    /** Tells which entries the state still refers to. Called on the apply thread. */
    LivePins livePins();

    /** A consistent picture of the state at one index, written later into an empty directory. */
    interface Capture {
        /** Asks the pace before it writes each part. */
        void write(Path directory, WritePace pace) throws IOException;
    }

    /** Holds a writer back, so that a snapshot leaves the disk to others. */
    @FunctionalInterface
    interface WritePace {
        /** Returns when so many bytes may be written. */
        void await(long bytes) throws IOException;
    }

    /** Which log indexes the state refers to, and how densely. */
    interface LivePins {
        /**
         * Live message bytes whose entries lie in {@code [firstIndex, lastIndex]}; 0 means that nothing there is
         * referred to. May over-report.
         */
        long liveBytes(long firstIndex, long lastIndex);

        /** Estimates the bytes on disk for each of those live bytes. It is less than 1 if entries are compressed. */
        default double storedShare(long firstIndex, long lastIndex) {
            return 1;
        }
    }
}
