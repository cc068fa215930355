package io.sluice.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.StartPosition;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/** A tenant of the demonstration with one key for everything. */
record DemoTenant(String name, String key, LocalNode node) {
    static final String GROUP = "orders";
    static final String QUEUE = "created";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Onboards it in one call; a second demonstration on the same data folder makes a new key. */
    static DemoTenant onboard(LocalNode node, String name) throws IOException {
        String keyName = "demo-" + Long.toString(System.currentTimeMillis(), 36);
        String body = """
                {"displayName":"Demo tenant %1$s","plan":"unlimited",
                 "groups":[{"name":"orders","form":"work","queues":[{"name":"created"},{"name":"web"}]}],
                 "keys":[{"name":"%2$s","permissions":["publish:orders/*","consume:orders/*"]}]}
                """.formatted(name, keyName);
        JsonNode answer = JSON.readTree(node.admin("PUT", "/v1/tenants/" + name, body));
        for (JsonNode each : answer.path("keys")) {
            if (each.path("name").asText().equals(keyName) && each.hasNonNull("key")) {
                return new DemoTenant(name, each.get("key").asText(), node);
            }
        }
        throw new IOException("the response to onboarding " + name + " contains no API key: " + answer);
    }

    SluiceClient connect() {
        return connect(ClientListener.NONE);
    }

    SluiceClient connect(ClientListener listener) {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(node.tcp())
                .tenant(name)
                .key(key)
                .name("demo")
                .listener(listener)
                .build());
    }

    long depth() throws IOException {
        return figure("depth");
    }

    /** A figure of its queue, as the admin interface shows it. */
    long figure(String figure) throws IOException {
        return JSON.readTree(node.admin("GET", "/v1/tenants/" + name + "/groups/orders/queues/created", ""))
                .path(figure)
                .asLong();
    }

    /** Deletes what a queue holds. */
    void purge() throws IOException {
        node.admin("POST", "/v1/tenants/" + name + "/groups/orders/queues/created/purge", "");
    }

    /** Changes options of its queue. */
    JsonNode change(String query, String options) throws IOException {
        return JSON.readTree(
                node.admin("PATCH", "/v1/tenants/" + name + "/groups/orders/queues/created" + query, options));
    }

    /** Whether a new consumer gets so many messages from the beginning of its stream, the first at that offset. */
    boolean replays(long firstOffset, int count) throws InterruptedException {
        CountDownLatch missing = new CountDownLatch(count);
        try (SluiceClient client = connect()) {
            client.consumer(
                    GROUP + "/" + QUEUE,
                    ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST).withAutoAck(true),
                    delivery -> {
                        if (delivery.offset() < firstOffset + count) {
                            missing.countDown();
                        }
                    });
            return DemoChecks.drains(missing::getCount);
        }
    }

    void limit(String limits) throws IOException {
        node.admin("PATCH", "/v1/tenants/" + name, "{\"limits\":" + limits + "}");
    }

    @Override
    public String toString() {
        return name;
    }
}
