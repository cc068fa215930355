package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A topic with 100,000 durable subscriptions without consumers: their heap, and the start after kill -9. */
final class IdleSubscriptions implements Measurement {
    private static final int COUNT = 100_000;
    private static final int THREADS = 100;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        // With a small cache of the log, what grows is the state.
        List<String> flags = List.of("--groups-max-subscriptions-per-tenant=" + COUNT, "--log-tail-cache-bytes=1MB");
        try (Server server = Server.start(options, flags)) {
            String key = server.onboard("idle", List.of("q"), new JsonObject());
            server.define("idle", "news", new JsonObject().put("form", "topic"));
            long beforeKb = server.liveKb();
            subscribe(server, key);
            medians.add("heap of 100,000, MB", (server.liveKb() - beforeKb) / 1024.0, Medians::plain);
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                server.node().kill();
                medians.add("ready after kill -9", server.restart(), Medians::millis);
            }
        }
    }

    private static void subscribe(Server server, String key) throws Exception {
        ConsumerOptions durable = ConsumerOptions.DEFAULT
                .withPrefetch(1, 1_024)
                .withCallbacksOnEventLoop(true)
                .withDurable(true);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (SluiceClient client = server.client("idle", key)) {
            List<Future<?>> made = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                ConsumerOptions named = durable.withSubscription("device-" + i);
                made.add(threads.submit(() ->
                        client.consumer("bench/news", named, Delivery::ack).close()));
            }
            for (Future<?> each : made) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
