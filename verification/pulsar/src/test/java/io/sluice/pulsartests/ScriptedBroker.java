package io.sluice.pulsartests;

import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;

/** One of the two brokers that are compared. All scripts share its client, since each client has many threads. */
record ScriptedBroker(PulsarClient client, AdminCalls admin) implements AutoCloseable {
    @Override
    public void close() throws PulsarClientException {
        client.close();
    }
}
