package io.sluice.log.api;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The state machine to which a Raft log applies its committed entries. Message bodies stay in the log, and the state
 * only refers to their entries. Such a reference is a <em>pin</em>, and keeps the entry on disk even after a snapshot.
 *
 * <p>Every method but {@link #readFrom}, {@link #mayLead}, {@link #plainBytes} and {@link Capture#write} is called on
 * the shard's apply thread.
 *
 * <p>Obligations of an implementation:
 *
 * <ol>
 *   <li>{@link #apply} depends only on the state and the entry. It never throws for bad content. It throws only for a
 *       bug, which ends the node.
 *   <li>{@link #capture} returns within a few milliseconds. It determines what the snapshot will contain.
 *       {@link Capture#write} runs later on another thread, while {@code apply} continues.
 *   <li>{@link #restore} replaces the whole state.
 *   <li>{@link #livePins} reports every entry that is still needed. The log may recycle any other entry.
 * </ol>
 */
public interface LogStateMachine {
    /**
     * Passes the log's reader to the machine. Called once, before any other method and on any thread. The reader can
     * read each entry that was applied or that a restored state refers to, as long as {@link #livePins} reports it.
     */
    default void readFrom(LogReader reader) {}

    /** Applies one committed entry; {@code entry} is read-only and stays valid as long as it is referenced. */
    void apply(long index, ByteBuffer entry);

    /**
     * Returns the size of an entry after the state machine has decompressed it. The log counts this size when it
     * decides on the next snapshot, and when it limits its cache of recent entries. Called on any thread; must not
     * block or throw.
     */
    default int plainBytes(ByteBuffer entry) {
        return entry.remaining();
    }

    /**
     * Called when this replica leads, and has applied all entries that were committed before its election. The state
     * machine may perform effects, such as deliveries and confirms, from now on. {@link ReplicatedLog#isLeader} becomes
     * true before this call, but can be false for a while within the term.
     */
    void onLeading(long term);

    /**
     * Called when this replica stops leading, or its leader changes. The machine must not perform effects.
     *
     * @param leader the id of the leader's node, or empty if it is unknown
     */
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

    /** Returns which entries the state still refers to. Called on the apply thread. */
    LivePins livePins();

    /** A consistent view of the state at one index, which is later written into an empty directory. */
    interface Capture {
        /** Writes the state, and calls the throttle before it writes each part. */
        void write(Path directory, WriteThrottle throttle) throws IOException;
    }

    /** Throttles the writer of a snapshot, so that the disk remains available for appends. */
    @FunctionalInterface
    interface WriteThrottle {
        /** Blocks until the given number of bytes may be written. */
        void await(long bytes) throws IOException;
    }

    /** Reports which log indexes the state refers to, and how many of their bytes are live. */
    interface LivePins {
        /**
         * Returns the bytes of the live messages in the entries {@code [firstIndex, lastIndex]}. The result may be too
         * high. 0 means that the state refers to none of these entries.
         */
        long liveBytes(long firstIndex, long lastIndex);

        /** Estimates the bytes on disk for each of those live bytes. It is less than 1 if entries are compressed. */
        default double storedShare(long firstIndex, long lastIndex) {
            return 1;
        }
    }
}
