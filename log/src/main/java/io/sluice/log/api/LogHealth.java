package io.sluice.log.api;

import io.sluice.log.api.health.Vitals;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What the judgement of a node's health needs of its logs. Safe for any thread. Only {@link #probeDisk} waits for the
 * disk, and nothing waits for consensus or a machine.
 */
public interface LogHealth {
    /** Age of the oldest disk operation under way, 0 if there is none. */
    long diskWaitMs();

    /** Age of the oldest call of a machine under way, 0 if there is none. Loading a snapshot does not count. */
    long applyWaitMs();

    /** Writes, forces and reads a small file. */
    void probeDisk();

    /** Empty if none is known, or the log is not open here. */
    String leader(String log);

    /** From now on exactly these logs send no entries, heartbeats or requests for votes, so other replicas elect. */
    void mute(Set<String> logs);

    /** Sends vitals to a node's Raft port. They may get lost. */
    void tell(String node, Vitals vitals);

    /** @param listener gets the vitals of other nodes, and must not block */
    void onVitals(Consumer<Vitals> listener);

    /** @param listener gets the id of a node when the connection that carried its vitals closes; it must not block */
    void onDisconnect(Consumer<String> listener);
}
