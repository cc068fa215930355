package io.sluice.queuegroups.machine.store;

/** Keeps messages in the log for as long as something refers to them. */
public interface Storage {
    void hold(Run run);

    void release(Run run);

    /** Another queue of the group refers to the messages from now on, instead of the one that held them. */
    void handOver(Run run);

    /** Whether a newer message replaces these. They then count as outdated, and the caller must release them. */
    default boolean supersede(Run run) {
        return false;
    }
}
