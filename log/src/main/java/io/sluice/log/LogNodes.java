package io.sluice.log;

import io.sluice.log.api.FatalLogError;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.LogSeed;
import io.sluice.log.api.OfflineLog;
import io.sluice.log.raft.RaftLogNode;
import io.sluice.log.raft.SeededLog;
import io.sluice.log.raft.StartupSpace;
import io.sluice.log.raft.WorkingLog;
import io.sluice.metrics.Meters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The entry point of this module. A <em>log</em> is the Raft log of one shard, and a node has one replica of each of
 * its logs. This class starts the logs of a running node, and opens or creates logs for tools that run while the node
 * is stopped, such as a restore.
 */
public final class LogNodes {
    private LogNodes() {}

    /**
     * Creates a new log while no node runs.
     *
     * @param directories one for each replica: a node's data directory, followed by the log's name
     */
    public static LogSeed seed(List<Path> directories, LogMembers members, int segmentBytes) throws IOException {
        return new SeededLog(directories, members, segmentBytes);
    }

    /**
     * Binds the Raft port and locks the data directory. Blocks, so it must not be called on an event loop.
     *
     * @throws IOException if the directory is in use or the port cannot be bound
     */
    public static LogNode start(LogNodeOptions options, Meters meters, FatalLogError fatal) throws IOException {
        return RaftLogNode.start(options, meters, fatal);
    }

    /**
     * Frees some space if the disk is full, so that the node can start. Call it with the data directory locked, before
     * any write.
     */
    public static void freeSpaceToStart(Path dataFolder) {
        StartupSpace.free(dataFolder);
    }

    /**
     * Opens a scratch directory that contains the files of a {@link io.sluice.log.api.LogBackup.Image}. The files are
     * modified.
     */
    public static OfflineLog openImage(Path directory, long snapshotIndex, long lastIndex, long term)
            throws IOException {
        return WorkingLog.ofImage(directory, snapshotIndex, lastIndex, term);
    }

    /** Copies a stopped replica into an empty scratch directory. All its entries are treated as committed. */
    public static OfflineLog copyReplica(Path replica, Path scratch) throws IOException {
        return WorkingLog.ofReplica(replica, scratch);
    }
}
