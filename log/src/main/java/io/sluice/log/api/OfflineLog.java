package io.sluice.log.api;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A working copy of a log, from which replicas for other members are made while no node runs. Made by {@code LogNodes}.
 * <em>Confined to:</em> one thread.
 */
public interface OfflineLog extends Closeable {
    long lastIndex();

    /** The term of the last entry. */
    long lastTerm();

    /** One entry; empty if the log does not hold it. */
    ByteBuffer entry(long index) throws IOException;

    /** Gives the machine the snapshot and all later entries. */
    void replay(LogStateMachine machine) throws IOException;

    /**
     * Makes each folder a replica that starts with a snapshot of the machine.
     *
     * @param index of that snapshot; positive, and at least {@link #lastIndex}
     * @param folders on the file system of the working copy
     */
    void writeReplicas(LogStateMachine machine, long index, LogMembers members, List<Path> folders) throws IOException;
}
