package io.sluice.queuegroups.shard.leader;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which other nodes report a shortage of disk space, and so decides whether a shard may accept publishes.
 *
 * <p>Published messages must fit on a majority of the replicas. Otherwise the disks that the majority needs fill up,
 * and the shard stops with their nodes. A missing report proves nothing, since the channel for reports may fail while
 * consensus works. So a silent node counts against a shard only if another node reports a shortage.
 *
 * <p>Safe for any thread.
 */
public final class ReplicaDisks {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDisks.class);
    /** Nodes tell about once a second. */
    private static final long FRESH_MS = 5_000;

    private final LongSupplier steadyMs;
    private final Map<String, Heard> heard = new ConcurrentHashMap<>();

    private record Heard(boolean isShort, long atMs) {}

    public ReplicaDisks(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
    }

    /** What a node says of itself. */
    public void heard(String node, boolean isShort) {
        Heard before = heard.put(node, new Heard(isShort, steadyMs.getAsLong()));
        if (isShort && (before == null || !before.isShort())) {
            LOG.warn(
                    "node {} is short of disk space: free some space, or enlarge its disk"
                            + " (docs/operations/runbooks.md#a-disk-fills-up)",
                    node);
        } else if (!isShort && before != null && before.isShort()) {
            LOG.info("node {} has disk space again", node);
        }
    }

    /**
     * Returns whether another replica of the shard reports a shortage of disk space, and the replicas that report
     * enough space, together with this one, are not a majority.
     */
    public boolean areTooFewLeft(List<String> replicas, String self) {
        long nowMs = steadyMs.getAsLong();
        int shortCount = 0;
        int roomCount = 1;
        for (String node : replicas) {
            Heard last = node.equals(self) ? null : heard.get(node);
            if (last != null && nowMs - last.atMs() < FRESH_MS) {
                shortCount += last.isShort() ? 1 : 0;
                roomCount += last.isShort() ? 0 : 1;
            }
        }
        return shortCount > 0 && roomCount <= replicas.size() / 2;
    }
}
