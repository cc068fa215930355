package io.sluice.gateway.session;

import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Deliver;
import java.util.List;

/** A connected client, and steps for tests in which something between gateway and shard gets lost. */
abstract class ClientOfLossyShard {
    static final int SHARD = 0;

    final Harness harness = new Harness();
    final Client client = harness.connected("acme");

    /** Lets time pass with the client alive and the shard's leader saying twice a second where the log stands. */
    void pass(int ms) {
        for (int at = 0; at < ms; at += 500) {
            client.connection.received(1);
            harness.shards.tellStates();
            harness.time.pass(500);
        }
    }

    /** Closes the client's connection, and opens another with its resume token. */
    Client reconnect() {
        byte[] token = client.link.last(Connected.class).resumeToken();
        client.connection.closed();
        harness.time.run();
        return harness.new Client(new FakeLink("10.0.0.2")).send(TestClient.connect("acme", "key-of-acme", token));
    }

    List<Long> tags() {
        return client.link.all(Deliver.class).stream().map(Deliver::firstTag).toList();
    }

    int consumerWithFour(int prefetch) {
        int producer = client.openProducer("");
        int consumer = client.subscribe(prefetch);
        client.send(TestClient.publish(producer, 1, "created", "a", "b", "c", "d"));
        return consumer;
    }
}
