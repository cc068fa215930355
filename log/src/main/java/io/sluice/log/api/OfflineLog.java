package io.sluice.log.api;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A working copy of a log, from which a restore or recovery writes new replicas while no node runs. Created by
 * {@code LogNodes}. <em>Confined to:</em> one thread.
 */
public interface OfflineLog extends Closeable {
    long lastIndex();

    /** Returns the term of the last entry. */
    long lastTerm();

    /** Returns an entry, or an empty buffer if the log does not have it. */
    ByteBuffer entry(long index) throws IOException;

    /** Restores the machine from the snapshot, and applies all later entries to it. */
    void replay(LogStateMachine machine) throws IOException;

    /**
     * Writes into each directory a replica that starts with a snapshot of the machine.
     *
     * @param index the index of that snapshot; positive, and at least {@link #lastIndex}
     * @param directories the replicas' directories, which must be on the file system of the working copy
     */
    void writeReplicas(LogStateMachine machine, long index, LogMembers members, List<Path> directories)
            throws IOException;
}
