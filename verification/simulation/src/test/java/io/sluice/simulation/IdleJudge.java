package io.sluice.simulation;

import io.sluice.config.HeapAccount;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.machine.entry.CommandReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Judges the work that nodes do by themselves. When clients are idle and nothing is due, the logs stop growing,
 * whatever waits. And no tenant's heap ever exceeds its limit and its overdraft.
 */
final class IdleJudge {
    /** Longer than the pause of any retry. */
    private static final long SILENCE_MS = 3_000;

    private static final long PATIENCE_MS = 60_000;
    private static final long LOOK_EVERY_MS = 250;

    private final Cluster cluster;
    private long largestHeapBytes;

    IdleJudge(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Lets time pass until the logs have not grown for a while. Call it when the clients are idle. */
    void awaitSilence() {
        for (long waitedMs = 0; waitedMs < PATIENCE_MS; waitedMs += SILENCE_MS) {
            long before = entryCount();
            cluster.world.runFor(SILENCE_MS);
            if (entryCount() == before) {
                return;
            }
        }
        cluster.world.violation("the logs keep growing although the clients are idle: " + lastCommands());
    }

    private List<CommandType> lastCommands() {
        List<CommandType> types = new ArrayList<>();
        for (SimRaft raft : cluster.rafts) {
            for (CommandReader command = new CommandReader(LeaderFaults.plain(raft.lastAppended)); command.next(); ) {
                types.add(command.type());
            }
        }
        return types;
    }

    private long entryCount() {
        return cluster.rafts.stream().mapToLong(raft -> raft.appendedCount).sum();
    }

    /** Checks the heap accounts from now on, against the highest limit that a tenant can have. */
    void watchHeap() {
        for (SimNode node : cluster.nodes()) {
            HeapAccount account = node.heap();
            long maxBytes = account.uncrowdedBytes() + account.overdraftBytes();
            for (long tenantId = 1; tenantId <= Cluster.TENANTS.size(); tenantId++) {
                long heldBytes = account.heldBytes(tenantId);
                largestHeapBytes = Math.max(largestHeapBytes, heldBytes);
                if (heldBytes > maxBytes) {
                    cluster.world.violation("tenant " + tenantId + " has " + heldBytes + " bytes of heap on " + node.id
                            + ", and may have " + maxBytes);
                    return;
                }
            }
        }
        cluster.world.after(LOOK_EVERY_MS * World.MILLI_NS, this::watchHeap);
    }

    /** Returns the most heap that a tenant had on a node. */
    long largestHeapBytes() {
        return largestHeapBytes;
    }
}
