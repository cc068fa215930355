package io.sluice.log.api;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes the first entries of a new log into the directories of all its replicas, while no node runs. The log commits
 * and applies them when it first has a leader. Created by {@code LogNodes.seed}. <em>Confined to:</em> one thread.
 */
public interface LogSeed extends Closeable {
    /** Returns the index that the next entry will get. */
    long nextIndex();

    /** Appends the buffer's remaining bytes as an entry. They must not be changed afterwards. */
    void append(ByteBuffer entry) throws IOException;

    /** Fsyncs all entries, and makes each directory a voting replica. The directories are unusable until then. */
    void finish() throws IOException;
}
