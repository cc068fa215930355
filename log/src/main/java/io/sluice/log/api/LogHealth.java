package io.sluice.log.api;

import io.sluice.log.api.health.Vitals;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The measurements and actions that a node's health check needs from its Raft logs: it detects a hung disk or state
 * machine, exchanges health reports ({@link Vitals}) with other nodes, and silences the replicas of a stalled node.
 * Safe for any thread. Only {@link #probeDisk} waits for the disk, and no method waits for Raft or a state machine.
 */
public interface LogHealth {
    /** Returns the age of the oldest running disk operation, or 0 if there is none. */
    long diskWaitMs();

    /** Returns the age of the oldest running call of a state machine, or 0. Loading a snapshot does not count. */
    long applyWaitMs();

    /** Writes, fsyncs and reads a small file, so that a slow disk shows in {@link #diskWaitMs}. */
    void probeDisk();

    /** Returns the id of the log's leader. It is empty if the leader is unknown, or the log is not open here. */
    String leader(String log);

    /**
     * Mutes these logs, and unmutes all others. A muted replica sends no entries, heartbeats or requests for votes, so
     * the other replicas elect a new leader.
     */
    void mute(Set<String> logs);

    /** Sends this node's health report to another node's Raft port, without a guarantee of delivery. */
    void tell(String node, Vitals vitals);

    /** @param listener gets the vitals of other nodes, and must not block */
    void onVitals(Consumer<Vitals> listener);

    /** @param listener gets the id of a node when the connection that carried its vitals closes; it must not block */
    void onDisconnect(Consumer<String> listener);
}
