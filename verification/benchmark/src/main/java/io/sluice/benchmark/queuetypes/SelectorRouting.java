package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a publish costs in a topic with 10,000 subscriptions {@code customer = …}, beside a topic with one. Each message
 * matches one subscription and has a PUBLISH of its own, or shares it with others.
 */
final class SelectorRouting implements Measurement {
    private static final int COUNT = 10_000;
    private static final int THREADS = 50;
    private static final String TENANT = "select";

    /** @param customers for how many different ones messages are published */
    private record Shape(String label, String topic, int customers) {}

    private static final List<Shape> SHAPES = List.of(
            new Shape("1 subscription", "one", 1),
            new Shape("10,000, same messages", "many", 1),
            new Shape("10,000, messages for all", "many", COUNT));

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options, List.of("--groups-max-subscriptions-per-tenant=" + 2 * COUNT))) {
            String key = server.onboard(TENANT, List.of("q"), new JsonObject());
            PublisherOptions batched = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
            try (SluiceClient client = server.client(TENANT, key);
                    Publisher inBatches = client.publisher("bench", batched);
                    Publisher singly = client.publisher("bench", batched.withBatch(1, batched.batchBytes()))) {
                subscribe(server, client, "one", 1);
                subscribe(server, client, "many", COUNT);
                warmup.run(seconds -> measureBoth(server, singly, inBatches, seconds, new Medians("")));
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    measureBoth(server, singly, inBatches, options.seconds(), medians);
                }
            }
        }
    }

    private void measureBoth(Server server, Publisher singly, Publisher inBatches, int seconds, Medians medians)
            throws Exception {
        long eachNs = TimeUnit.SECONDS.toNanos(seconds) / (2L * SHAPES.size());
        measure(server, singly, "singly, ", eachNs, medians);
        measure(server, inBatches, "batches, ", eachNs, medians);
    }

    private static void subscribe(Server server, SluiceClient client, String topic, int count) throws Exception {
        // Nobody consumes, so each line drops its oldest messages.
        server.define(TENANT, topic, new JsonObject().put("form", "topic").put("maxMessages", 10));
        ConsumerOptions durable = ConsumerOptions.DEFAULT
                .withPrefetch(1, 1_024)
                .withCallbacksOnEventLoop(true)
                .withDurable(true);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> made = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                ConsumerOptions own = durable.withSubscription("c" + i).withWhere("customer = 'c" + i + "'");
                made.add(threads.submit(() ->
                        client.consumer("bench/" + topic, own, Delivery::ack).close()));
            }
            for (Future<?> each : made) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void measure(Server server, Publisher publisher, String way, long eachNs, Medians medians)
            throws InterruptedException {
        String first = way + SHAPES.get(0).label + ": server CPU per message, ns";
        for (Shape shape : SHAPES) {
            long cpuNs = server.cpuNs();
            long startNs = System.nanoTime();
            double count = (double) flood(publisher, shape, startNs + eachNs);
            double costNs = (server.cpuNs() - cpuNs) / count;
            medians.add(way + shape.label, count * 1e9 / (System.nanoTime() - startNs), Medians::rate);
            medians.add(way + shape.label + ": server CPU per message, ns", costNs, Medians::plain);
            medians.add(way + shape.label + ": of that with 1", costNs / medians.last(first), Medians::percent);
        }
    }

    private static long flood(Publisher publisher, Shape shape, long endNs) throws InterruptedException {
        Message message = Message.of(new byte[256]);
        AtomicLong rejected = new AtomicLong();
        long count = 0;
        do {
            Message addressed = message.withHeaders(Map.of("customer", "c" + count++ * 7_919 % shape.customers));
            publisher.publish(
                    shape.topic, addressed, (sequence, rejection) -> rejected.addAndGet(rejection == null ? 0 : 1));
        } while (System.nanoTime() - endNs < 0);
        if (!publisher.awaitOutcomes(60_000) || rejected.get() > 0) {
            throw new IllegalStateException("not all of " + count + " messages were confirmed; rejected: " + rejected);
        }
        return count;
    }
}
