package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Four consumers of one subscription read a stream's backlog, in the modes {@code shared} and {@code keyed}. The stream
 * has no {@code orderByKey}, so for {@code keyed} its leader reads the message keys from the log.
 */
final class ModeReplay implements Measurement {
    private static final int COUNT = 200_000;
    private static final int KEYS = 1_000;
    private static final int CONSUMERS = 4;
    private static final int SIZE_BYTES = 256;
    private static final int WAIT_SECONDS = 120;

    private int replayCount;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            String key = server.onboard("modes", List.of("q"), new JsonObject());
            server.define("modes", "history", new JsonObject().put("form", "stream"));
            try (SluiceClient client = server.client("modes", key)) {
                fill(client);
                warmup.run(seconds -> compare(client, seconds, new Medians("")));
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    compare(client, options.seconds(), medians);
                }
            }
        }
    }

    private static void fill(SluiceClient client) throws InterruptedException {
        Message message = Message.of(new byte[SIZE_BYTES]);
        try (Publisher publisher = client.publisher("bench", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true))) {
            for (int i = 0; i < COUNT; i++) {
                publisher.publish("history", message.withKey("k" + i % KEYS), (sequence, rejection) -> {});
            }
            if (!publisher.awaitOutcomes(WAIT_SECONDS * 1_000L)) {
                throw new IllegalStateException("the stream was not filled in time");
            }
        }
    }

    private void compare(SluiceClient client, int seconds, Medians medians) {
        double shared = replay(client, SubscriptionMode.SHARED, seconds);
        double keyed = replay(client, SubscriptionMode.KEYED, seconds);
        medians.add("shared", shared, Medians::rate);
        medians.add("keyed", keyed, Medians::rate);
        medians.add("keyed / shared", keyed / shared, Medians::plain);
    }

    /** Replays the whole stream until that time has been spent, and returns the messages per second. */
    private double replay(SluiceClient client, SubscriptionMode mode, int seconds) {
        long spentNs = 0;
        long replayed = 0;
        do {
            spentNs += replayOnce(client, mode);
            replayed += COUNT;
        } while (spentNs < TimeUnit.SECONDS.toNanos(seconds));
        return replayed * 1e9 / spentNs;
    }

    /** Returns the nanoseconds that it took. The last consumer seeks to the start, so that all get message keys. */
    private long replayOnce(SluiceClient client, SubscriptionMode mode) {
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withPrefetch(5_000, 4 << 20)
                .withCallbacksOnEventLoop(true)
                .withSubscription("replay-" + ++replayCount)
                .withMode(mode);
        AtomicLong left = new AtomicLong(COUNT);
        CompletableFuture<Long> done = new CompletableFuture<>();
        List<Consumer> consumers = new ArrayList<>();
        long startNs = 0;
        try {
            while (consumers.size() < CONSUMERS) {
                boolean last = consumers.size() == CONSUMERS - 1;
                startNs = System.nanoTime();
                consumers.add(client.batchConsumer(
                        "bench/history", last ? options.withSeek(StartPosition.EARLIEST) : options, batch -> {
                            batch.ackAll();
                            if (left.addAndGet(-batch.count()) <= 0) {
                                done.complete(System.nanoTime());
                            }
                        }));
            }
            return done.orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join() - startNs;
        } finally {
            consumers.forEach(Consumer::close);
        }
    }
}
