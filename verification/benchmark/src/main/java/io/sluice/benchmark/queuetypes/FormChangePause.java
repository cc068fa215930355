package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** The longest confirm in another queue of the shard, while a queue with a million messages changes its form. */
final class FormChangePause implements Measurement {
    private static final String TENANT = "shop";
    private static final int MESSAGES = 1_000_000;
    private static final int KEYS = 100_000;
    private static final long FILL_MS = 120_000;
    private static final long QUIET_MS = 200;
    private static final Message MESSAGE = Message.of(new byte[256]);
    private static final List<String> FORMS = List.of("work", "topic", "stream", "work", "state", "work");

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options);
                SluiceClient client =
                        server.client(TENANT, server.onboard(TENANT, List.of("probe"), new JsonObject()));
                Publisher publisher = client.publisher("bench")) {
            warmup.run(seconds -> longestConfirmNs(publisher, idle(seconds * 1_000L)));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                String queue = "deep-" + run;
                server.define(TENANT, queue, new JsonObject());
                fill(server, publisher, queue);
                medians.add("no change", longestConfirmNs(publisher, idle(QUIET_MS)), Medians::millis);
                for (int i = 1; i < FORMS.size(); i++) {
                    String form = FORMS.get(i);
                    long pauseNs = longestConfirmNs(publisher, () -> change(server, queue, form));
                    medians.add(FORMS.get(i - 1) + " to " + form, pauseNs, Medians::millis);
                }
                server.node().admin("DELETE", path(queue) + "?purge=true", "");
            }
        }
    }

    private static void fill(Server server, Publisher publisher, String queue) throws Exception {
        for (int i = 0; i < MESSAGES; i++) {
            publisher.publish(queue, MESSAGE.withKey("k" + i % KEYS), (sequence, rejection) -> {});
        }
        if (!publisher.awaitOutcomes(FILL_MS) || server.queue(TENANT, queue).getLong("depth") != MESSAGES) {
            throw new IllegalStateException("not all messages were stored: " + server.queue(TENANT, queue));
        }
    }

    private static String path(String queue) {
        return "/v1/tenants/" + TENANT + "/groups/bench/queues/" + queue;
    }

    /** Returns when all messages are in the new form. */
    private static boolean change(Server server, String queue, String form) throws IOException, InterruptedException {
        server.node()
                .admin(
                        "PATCH",
                        path(queue) + "?force=true",
                        JsonObject.of("form", form).encode());
        do {
            Thread.sleep(QUIET_MS);
        } while (server.queue(TENANT, queue).containsKey("refilling"));
        return true;
    }

    private static Callable<Boolean> idle(long durationMs) {
        return () -> {
            Thread.sleep(durationMs);
            return true;
        };
    }

    private static long longestConfirmNs(Publisher publisher, Callable<Boolean> during) throws Exception {
        FutureTask<Boolean> task = new FutureTask<>(during);
        new Thread(task, "bench-change").start();
        long longestNs = 0;
        while (!task.isDone()) {
            long startNs = System.nanoTime();
            publisher.publish("probe", MESSAGE).get();
            longestNs = Math.max(longestNs, System.nanoTime() - startNs);
        }
        task.get();
        return longestNs;
    }
}
