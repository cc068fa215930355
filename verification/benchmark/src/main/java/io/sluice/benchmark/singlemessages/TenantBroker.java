package io.sluice.benchmark.singlemessages;

import java.util.List;
import java.util.Map;

/**
 * A running broker of {@link SingleMessagesBench} with its clients. Each tenant has a queue, a producer and a consumer,
 * and each client has its own connection. All connections share one thread. The clients report confirms, deliveries
 * and failures to the {@link TenantLoad} that they were created with.
 */
interface TenantBroker extends AutoCloseable {
    /** Says what a confirm of this broker means, and how its clients are configured. */
    String terms();

    /** Returns the processes of all nodes. Their children count too. */
    List<ProcessHandle> processes();

    /** Publishes without waiting for the confirm. */
    void send(int tenant, byte[] body) throws Exception;

    /** Returns the totals that the broker has counted so far, by the name of their row. */
    default Map<String, Double> counts() throws Exception {
        return Map.of();
    }
}
