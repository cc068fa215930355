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

/** Starts the replicated logs of a node. */
public final class LogNodes {
    private LogNodes() {}

    /** Begins a log without a node. @param folders one for each replica: a node's data folder, then the log's name */
    public static LogSeed seed(List<Path> folders, LogMembers members, int segmentBytes) throws IOException {
        return new SeededLog(folders, members, segmentBytes);
    }

    /**
     * Binds the RPC endpoint and takes the data folder. Blocks: never call it on an event loop.
     *
     * @throws IOException when the folder is in use or the port cannot be bound
     */
    public static LogNode start(LogNodeOptions options, Meters meters, FatalLogError fatal) throws IOException {
        return RaftLogNode.start(options, meters, fatal);
    }

    /** On a full disk, gives up spare files or held space. Call it with the data folder locked, before any write. */
    public static void makeRoomToStart(Path dataFolder) {
        StartupSpace.make(dataFolder);
    }

    /** Takes over a scratch folder that has the files of a {@link io.sluice.log.api.LogBackup.Image}. */
    public static OfflineLog openImage(Path folder, long snapshotIndex, long lastIndex, long term) throws IOException {
        return WorkingLog.ofImage(folder, snapshotIndex, lastIndex, term);
    }

    /** Copies a stopped replica into an empty scratch folder. All its entries count, committed or not. */
    public static OfflineLog copyReplica(Path replica, Path scratch) throws IOException {
        return WorkingLog.ofReplica(replica, scratch);
    }
}
