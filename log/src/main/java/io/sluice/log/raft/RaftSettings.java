package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import java.nio.file.Path;

/** Configures JRaft's timeouts, batching and storage for one log. */
final class RaftSettings {
    /** Limits the wait for a peer that responds but never finishes. A dead peer is detected by its connection. */
    private static final int INSTALL_TIMEOUT_MS = 3_600_000;

    /** A follower stands for election after this time without a heartbeat. */
    private static final int ELECTION_TIMEOUT_MS = 1_000;

    /** The heartbeats to each follower per election timeout. They are most of the work of an idle cluster. */
    private static final int HEARTBEATS = 5;

    private static final int MAX_ELECTION_DELAY_MS = 500;

    private RaftSettings() {}

    static NodeOptions of(
            RaftNodeOptions node,
            Path directory,
            Configuration initial,
            MachineAdapter machine,
            RaftServices services,
            SnapshotRateLimiter sending) {
        node.setServiceFactory(services);
        node.setFsm(machine);
        node.setInitialConf(initial);
        node.setLogUri("segments");
        node.setRaftMetaUri("vote");
        node.setSnapshotUri(directory.resolve("snapshots").toString());
        // Snapshots are taken by log bytes, not by time.
        node.setSnapshotIntervalSecs(0);
        node.setSnapshotThrottle(sending);
        node.setFilterBeforeCopyRemote(true);
        node.setRpcInstallSnapshotTimeout(INSTALL_TIMEOUT_MS);
        node.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
        // JRaft pings a peer under the node's lock before it requests its vote. An unreachable peer must not delay each
        // round of an election by a second. A connection that takes longer is open by the next round.
        node.setRpcConnectTimeoutMs(200);
        node.setDisableCli(true);
        node.setSharedTimerPool(true);
        node.setSharedElectionTimer(true);
        node.setSharedVoteTimer(true);
        node.setSharedStepDownTimer(true);
        node.setSharedSnapshotTimer(true);
        node.setRpcProcessorThreadPoolSize(RaftLogNode.RPC_THREADS);
        node.setRaftOptions(raftOptions());
        return node;
    }

    private static RaftOptions raftOptions() {
        RaftOptions raft = new RaftOptions();
        raft.setSync(true);
        raft.setSyncMeta(true);
        // Large enough that all entries which arrive during one fsync go into the next one together.
        raft.setMaxAppendBufferSize(8 << 20);
        raft.setApplyBatch(256);
        raft.setDisruptorBufferSize(4096);
        // Limits the data that is buffered for a slow peer. A request has up to 512 kB, plus one entry.
        raft.setMaxReplicatorInflightMsgs(8);
        // The transport keeps requests in order itself, and responses need no order.
        raft.setReplicatorPipeline(false);
        raft.setElectionHeartbeatFactor(HEARTBEATS);
        // A random delay up to this limit is added to each election timeout, so that candidates rarely collide.
        raft.setMaxElectionDelayMs(MAX_ELECTION_DELAY_MS);
        return raft;
    }
}
