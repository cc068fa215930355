package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.benchmark.tenants.BesideFloods;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** A topic that gives each message to all its subscriptions, as fast as it goes, beside a tenant at a steady rate. */
final class FanOut implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final int CONSUMERS_PER_CLIENT = 1_000;
    private static final int ALONE_SECONDS = 3;
    /** Deliveries that are due and not received yet. */
    private static final long MOST_BEHIND = 200_000;

    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(60);

    private final AtomicLong confirmed = new AtomicLong();
    private final LongAdder received = new LongAdder();
    private final int subscriptions;
    private final boolean oneByOne;
    private volatile boolean stopped;
    private long published;

    /** @param oneByOne whether each message has a PUBLISH and an ack of its own */
    FanOut(int subscriptions, boolean oneByOne) {
        this.subscriptions = subscriptions;
        this.oneByOne = oneByOne;
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            String key = server.onboard("fan", List.of("q"), new JsonObject());
            server.define("fan", "news", new JsonObject().put("form", "topic").put("overflow", "reject"));
            String neighbour = server.onboard("victim", List.of("q"), new JsonObject());
            PublisherOptions publishing = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
            try (SluiceClient producing = server.client("fan", key);
                    Publisher publisher = producing.publisher(
                            "bench", oneByOne ? publishing.withBatch(1, publishing.batchBytes()) : publishing);
                    Pair victim = new Pair(server, "victim", neighbour, "q", SIZE_BYTES, publishing)) {
                List<SluiceClient> consuming = subscribe(server, key);
                warmup.run(seconds -> measure(server, publisher, victim, seconds, new Medians("")));
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    BesideFloods.USUAL.measure(victim, "neighbour alone", ALONE_SECONDS, medians);
                    measure(server, publisher, victim, options.seconds(), medians);
                    Report.progress("run " + (run + 1) + " of " + options.runs() + ": "
                            + Medians.rate(medians.last("delivered")));
                }
                victim.check();
                consuming.forEach(SluiceClient::close);
            }
        }
    }

    private List<SluiceClient> subscribe(Server server, String key) {
        List<SluiceClient> clients = new ArrayList<>();
        ConsumerOptions durable = ConsumerOptions.DEFAULT
                .withPrefetch(100_000 / subscriptions, (80 << 20) / subscriptions)
                .withCallbacksOnEventLoop(true)
                .withDurable(true);
        for (int i = 0; i < subscriptions; i++) {
            if (i % CONSUMERS_PER_CLIENT == 0) {
                clients.add(server.sharedClient("fan", key));
            }
            clients.get(clients.size() - 1).batchConsumer("bench/news", durable.withSubscription("s" + i), batch -> {
                if (oneByOne) {
                    batch.forEach(Delivery::ack);
                } else {
                    batch.ackAll();
                }
                received.add(batch.count());
            });
        }
        return clients;
    }

    private void measure(Server server, Publisher publisher, Pair victim, int seconds, Medians medians)
            throws Exception {
        stopped = false;
        long before = received.sum();
        CpuFigures cpu = CpuFigures.start(server.node());
        long startNs = System.nanoTime();
        Thread flood = new Thread(() -> flood(publisher), "publishing");
        flood.start();
        BesideFloods.USUAL.measure(victim, "neighbour beside it", seconds, medians);
        stopped = true;
        flood.join();
        settle(publisher);
        long count = received.sum() - before;
        medians.add("delivered", count / ((System.nanoTime() - startNs) / 1e9), Medians::rate);
        cpu.add(medians, "a delivery: ", count);
    }

    private void flood(Publisher publisher) {
        while (!stopped) {
            if (published * subscriptions - received.sum() > MOST_BEHIND) {
                LockSupport.parkNanos(1_000_000);
                continue;
            }
            published++;
            publisher.publish("news", Message.of(new byte[SIZE_BYTES]), (sequence, rejection) -> {
                if (rejection == null) {
                    confirmed.incrementAndGet();
                }
            });
        }
    }

    /** Returns when every subscription has had every message. */
    private void settle(Publisher publisher) throws InterruptedException {
        publisher.awaitOutcomes(DRAIN_NS / 1_000_000);
        long endNs = System.nanoTime() + DRAIN_NS;
        while (received.sum() != confirmed.get() * subscriptions) {
            if (System.nanoTime() > endNs) {
                throw new IllegalStateException("confirmed " + confirmed.get() + ", delivered " + received.sum());
            }
            Thread.sleep(1);
        }
    }
}
