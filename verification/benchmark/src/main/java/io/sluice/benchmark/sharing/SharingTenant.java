package io.sluice.benchmark.sharing;

import io.sluice.benchmark.load.Sender;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A tenant that offers streams or accepts offers. Its queues are in the group {@code bench}. */
record SharingTenant(Server server, String name, String key) {
    static final int SIZE_BYTES = 256;
    static final long WAIT_MS = 60_000;
    static final PublisherOptions BATCHED = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
    static final PublisherOptions SINGLY = BATCHED.withBatch(1, BATCHED.batchBytes());

    /** Creates a tenant without limits, which has the work queue {@code q}. */
    static SharingTenant create(Server server, String name) throws IOException {
        return new SharingTenant(server, name, server.onboard(name, List.of("q"), new JsonObject()));
    }

    SharingTenant onStandardPlan() throws IOException {
        admin("PATCH", "", JsonObject.of("plan", "standard").encode());
        return this;
    }

    SluiceClient connect() {
        return server.client(name, key);
    }

    /** Creates a stream, and publishes so many numbered messages to it. */
    void fill(String stream, int count, PublisherOptions publishing) throws IOException, InterruptedException {
        server.define(name, stream, JsonObject.of("form", "stream"));
        try (SluiceClient client = connect();
                Publisher publisher = client.publisher("bench", publishing)) {
            Sender sender = new Sender(publisher, stream, SIZE_BYTES);
            sender.floodCount(count);
            sender.await(WAIT_MS);
            expect("rejected messages of " + stream, sender.rejected(), 0);
        }
    }

    void offer(String stream, SharingTenant reader, boolean history) throws IOException {
        admin(
                "PUT",
                "/offers/bench/" + stream + "/" + reader.name,
                JsonObject.of("history", history).encode());
    }

    void accept(SharingTenant owner, String stream, String into) throws IOException {
        admin(
                "PUT",
                linkPath(owner, stream),
                JsonObject.of("into", "bench/" + into).encode());
    }

    void removeLink(SharingTenant owner, String stream) throws IOException {
        admin("DELETE", linkPath(owner, stream), "");
    }

    private static String linkPath(SharingTenant owner, String stream) {
        return "/links/" + owner.name + "/bench/" + stream;
    }

    /** Returns how many of the tenant's offers have a link in this state. */
    long offerCount(String state) throws IOException {
        return list("/offers", "offers").stream()
                .filter(offer -> state.equals(offer.getString("state")))
                .count();
    }

    /** Returns the sum of a field of the tenant's usage records. */
    long usage(String field) throws IOException {
        return list("/usage-records", "records").stream()
                .mapToLong(record -> record.getLong(field))
                .sum();
    }

    private List<JsonObject> list(String path, String field) throws IOException {
        return new JsonObject(admin("GET", path, ""))
                .getJsonArray(field).stream().map(JsonObject.class::cast).toList();
    }

    private String admin(String method, String path, String body) throws IOException {
        return server.node().admin(method, "/v1/tenants/" + name + path, body);
    }

    /** Waits until a count has reached the wanted value, and fails if it is higher. */
    static void await(String subject, Callable<Long> count, long wanted, long everyMs) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        long found = count.call();
        while (found < wanted && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(everyMs);
            found = count.call();
        }
        expect(subject, found, wanted);
    }

    static void expect(String subject, long found, long wanted) {
        if (found != wanted) {
            throw new IllegalStateException(subject + ": " + found + " instead of " + wanted);
        }
    }
}
