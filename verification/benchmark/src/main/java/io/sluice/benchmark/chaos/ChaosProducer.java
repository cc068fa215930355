package io.sluice.benchmark.chaos;

/** Publishes to one queue for the whole run. */
interface ChaosProducer extends Runnable {
    /** No more messages; those under way get their outcomes. */
    void stop();

    /** Goes on with a new connection, by choice to its own node: those that moved to others would never come back. */
    void goHome();
}
