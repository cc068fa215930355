package io.sluice.nodes;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a busy machine from causing elections among the nodes of this JVM. While a leader and its followers run, their
 * election timeout is long. When a test ends a node, the replicas that miss it get their own timeout back, so a
 * failover is as quick as in production. Heartbeats keep their period.
 *
 * <p>Confined to: its own thread.
 */
final class ElectionTimeouts {
    private static final int LONG_TIMEOUT_MS = 15_000;
    private static final int PERIOD_MS = 100;

    /** The timeout that each replica was opened with. */
    private final Map<Node, Integer> ownTimeoutsMs = new WeakHashMap<>();

    private ElectionTimeouts() {}

    /** Watches all replicas of this JVM until it ends. */
    // The task runs for ever, and has no result.
    @SuppressWarnings("FutureReturnValueIgnored")
    static void watch() {
        Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, "election-timeouts");
                    thread.setDaemon(true);
                    return thread;
                })
                .scheduleWithFixedDelay(new ElectionTimeouts()::adjustAll, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void adjustAll() {
        for (Node replica : NodeManager.getInstance().getAllNodes()) {
            try {
                adjust(replica);
            } catch (RuntimeException e) {
                // The executor would end this task in silence.
                System.getLogger(ElectionTimeouts.class.getName())
                        .log(System.Logger.Level.WARNING, "cannot set the election timeout of " + replica, e);
            }
        }
    }

    private void adjust(Node replica) {
        int currentMs = replica.getOptions().getElectionTimeoutMs();
        int ownMs = ownTimeoutsMs.computeIfAbsent(replica, opened -> currentMs);
        if (leaderRuns(replica) || followersRun(replica)) {
            // The timers keep their periods, and compare the silence with this value.
            replica.getOptions().setElectionTimeoutMs(LONG_TIMEOUT_MS);
        } else if (currentMs != ownMs) {
            replica.resetElectionTimeoutMs(ownMs);
        }
    }

    private static boolean leaderRuns(Node follower) {
        PeerId id = follower.getLeaderId();
        Node leader = id == null ? null : NodeManager.getInstance().get(follower.getGroupId(), id);
        return leader != null && leader.isLeader(false) && !follower.isLeader(false);
    }

    /** A leader also uses the timeout to tell which followers are alive, so all of them have to run. */
    private static boolean followersRun(Node leader) {
        try {
            return leader.isLeader(false)
                    && leader.listPeers().stream()
                            .allMatch(peer -> NodeManager.getInstance().get(leader.getGroupId(), peer) != null);
        } catch (IllegalStateException steppedDown) {
            return false;
        }
    }
}
