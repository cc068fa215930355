package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.brokers.KafkaBroker;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.benchmark.tenants.BesideFloods;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads a stream from its start, again and again: alone, in turn with Kafka, and beside a steady tenant. */
final class StreamReplay implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final int WAIT_SECONDS = 120;
    private static final ConsumerOptions FROM_START = ConsumerOptions.DEFAULT
            .withPrefetch(50_000, 16 << 20)
            .withCallbacksOnEventLoop(true)
            .withStart(StartPosition.EARLIEST);

    private final int count;
    private final boolean oneByOne;
    private final @Nullable Path kafkaJars;

    /** @param oneByOne whether each message was published by itself, and has a key of its own */
    StreamReplay(int count, boolean oneByOne, @Nullable Path kafkaJars) {
        this.kafkaJars = kafkaJars;
        this.count = count;
        this.oneByOne = oneByOne;
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (KafkaBroker broker = kafkaJars == null ? null : new KafkaBroker(kafkaJars, options);
                KafkaHistory kafka = broker == null ? null : new KafkaHistory(broker);
                Server server = Server.start(options)) {
            String key = server.onboard("replay", List.of("q"), new JsonObject());
            server.define("replay", "history", new JsonObject().put("form", "stream"));
            String neighbour = server.onboard("victim", List.of("q"), new JsonObject());
            PublisherOptions publishing = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
            try (SluiceClient client = server.client("replay", key);
                    Pair victim = new Pair(server, "victim", neighbour, "q", SIZE_BYTES, publishing)) {
                fill(client, oneByOne ? publishing.withBatch(1, publishing.batchBytes()) : publishing);
                if (kafka != null) {
                    kafka.fill(count, new byte[SIZE_BYTES], oneByOne);
                    warmup.run(seconds -> replay(() -> kafka.replay(count), seconds));
                }
                warmup.run(seconds -> {
                    replay(() -> replayOnce(client), seconds);
                    beside(client, victim, seconds, new Medians(""));
                });
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    medians.add("replayed", replay(() -> replayOnce(client), options.seconds()), Medians::rate);
                    if (kafka != null) {
                        double rate = replay(() -> kafka.replay(count), options.seconds());
                        medians.add("replayed by Kafka", rate, Medians::rate);
                        medians.add("Sluice / Kafka", medians.last("replayed") / rate, Medians::plain);
                    }
                    BesideFloods.USUAL.measure(victim, "neighbour alone", options.seconds(), medians);
                    beside(client, victim, options.seconds(), medians);
                }
                victim.check();
            }
        }
    }

    private void fill(SluiceClient client, PublisherOptions publishing) throws InterruptedException {
        Message message = Message.of(new byte[SIZE_BYTES]);
        try (Publisher publisher = client.publisher("bench", publishing)) {
            for (int i = 0; i < count; i++) {
                publisher.publish(
                        "history", oneByOne ? message.withKey("k" + i) : message, (sequence, rejection) -> {});
            }
            if (!publisher.awaitOutcomes(WAIT_SECONDS * 1_000L)) {
                throw new IllegalStateException("the stream was not filled in time");
            }
        }
    }

    private void beside(SluiceClient client, Pair victim, int seconds, Medians medians) throws Exception {
        CompletableFuture<Double> rate = CompletableFuture.supplyAsync(() -> replay(() -> replayOnce(client), seconds));
        BesideFloods.USUAL.measure(victim, "neighbour beside it", seconds, medians);
        medians.add("replayed beside the neighbour", rate.get().doubleValue(), Medians::rate);
    }

    /** Whole replays for at least so long. @return messages a second */
    private double replay(Runnable once, int seconds) {
        long startNs = System.nanoTime();
        long replayed = 0;
        do {
            once.run();
            replayed += count;
        } while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds));
        return replayed * 1e9 / (System.nanoTime() - startNs);
    }

    private void replayOnce(SluiceClient client) {
        AtomicLong next = new AtomicLong(1);
        CompletableFuture<Long> done = new CompletableFuture<>();
        var consumer = client.batchConsumer("bench/history", FROM_START, batch -> {
            long offset = batch.iterator().next().offset();
            batch.ackAll();
            if (offset != next.getAndAdd(batch.count())) {
                done.completeExceptionally(new IllegalStateException("offset " + offset + " is out of order"));
            } else if (next.get() > count) {
                done.complete(offset);
            }
        });
        try (consumer) {
            done.orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
        }
    }
}
