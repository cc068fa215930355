package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Ten jobs at a time beside another customer's million, in a queue with {@code fairBy}: how long they wait for a
 * worker.
 */
final class FairTurns implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final int BACKLOG = 1_000_000;
    private static final int JOBS = 10;
    /** A customer's fair share is half of them: one for each of the ten jobs. */
    private static final int WORKERS = 2 * JOBS;

    private static final long JOB_MS = 20;

    private final Histogram waits = new ConcurrentHistogram(3);
    private final Semaphore done = new Semaphore(0);

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            String key = server.onboard("fair", List.of("q"), new JsonObject());
            server.define("fair", "q", new JsonObject().put("fairBy", "key"));
            Vertx timers = server.sharedVertx();
            try (SluiceClient client = server.client("fair", key);
                    Publisher publisher = client.publisher("bench")) {
                Message large = Message.of(new byte[SIZE_BYTES]).withKey("large");
                for (int i = 0; i < BACKLOG; i++) {
                    var unused = publisher.publish("q", large);
                }
                if (!publisher.awaitOutcomes(60_000)
                        || server.queue("fair", "q").getLong("depth") != BACKLOG) {
                    throw new IllegalStateException("the backlog was not stored");
                }
                for (int i = 0; i < WORKERS; i++) {
                    client.consumer(
                            "bench/q",
                            ConsumerOptions.DEFAULT.withPrefetch(1, 1 << 20).withCallbacksOnEventLoop(true),
                            job -> work(timers, job));
                }
                warmup.run(seconds -> submit(publisher, seconds));
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    waits.reset();
                    submit(publisher, options.seconds());
                    medians.addPercentiles("wait of a job of " + JOB_MS + " ms", waits);
                }
            }
        }
    }

    private void work(Vertx timers, Delivery job) {
        boolean small = "small".equals(job.key());
        if (small) {
            waits.recordValue(System.nanoTime() - Numbered.intendedNs(job.bodyView()));
        }
        timers.setTimer(JOB_MS, over -> {
            job.ack();
            done.release(small ? 1 : 0);
        });
    }

    private void submit(Publisher publisher, int seconds) throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < endNs) {
            // At any moment of the workers' jobs, and not only when they end.
            Thread.sleep(ThreadLocalRandom.current().nextLong(2 * JOB_MS));
            for (int i = 0; i < JOBS; i++) {
                var unused = publisher.publish(
                        "q", Numbered.message(SIZE_BYTES, i, System.nanoTime()).withKey("small"));
            }
            if (!done.tryAcquire(JOBS, 60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the ten jobs were not done within a minute");
            }
        }
    }
}
