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
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The same keyed messages through a work queue and through a state queue, each with one consumer. */
final class StateUpdates implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final long DRAIN_MS = 60_000;

    /** The work queue's consumer stays within so many messages of the publisher. */
    private static final long MOST_BEHIND = 100_000;

    private final int keyCount;

    StateUpdates(int keyCount) {
        this.keyCount = keyCount;
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            String key = server.onboard("prices", List.of("work"), new JsonObject());
            server.define("prices", "state", new JsonObject().put("form", "state"));
            try (SluiceClient producing = server.client("prices", key);
                    SluiceClient consuming = server.client("prices", key);
                    Publisher publisher =
                            producing.publisher("bench", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true))) {
                Flow work = new Flow("work", MOST_BEHIND, publisher, consuming);
                Flow state = new Flow("state", Long.MAX_VALUE, publisher, consuming);
                warmup.run(seconds -> {
                    work.rate(seconds * 500L);
                    state.rate(seconds * 500L);
                });
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    medians.add("work, messages", work.rate(options.seconds() * 500L), Medians::rate);
                    medians.add("state, updates", state.rate(options.seconds() * 500L), Medians::rate);
                    medians.add(
                            "state / work",
                            medians.last("state, updates") / medians.last("work, messages"),
                            Medians::percent);
                    medians.add("updates delivered", (double) state.received.get() / state.published, Medians::percent);
                }
            }
        }
    }

    /** One queue. Messages are numbered from 1, and the number gives the key. */
    private final class Flow {
        private final String queue;
        private final long mostBehind;
        private final Publisher publisher;
        private final AtomicLongArray lastOfKey = new AtomicLongArray(keyCount);
        private final AtomicLong received = new AtomicLong();
        private final AtomicLong rejected = new AtomicLong();
        private long published;

        Flow(String queue, long mostBehind, Publisher publisher, SluiceClient consuming) {
            this.queue = queue;
            this.mostBehind = mostBehind;
            this.publisher = publisher;
            consuming.batchConsumer("bench/" + queue, ConsumerOptions.DEFAULT.withCallbacksOnEventLoop(true), batch -> {
                for (Delivery delivery : batch) {
                    long number = delivery.bodyView().getLong();
                    lastOfKey.lazySet((int) (number % keyCount), number);
                }
                batch.ackAll();
                received.addAndGet(batch.count());
            });
        }

        /** Messages a second, until the consumer has the last one of each key. */
        double rate(long durationMs) throws InterruptedException {
            long before = published;
            long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < durationMs * 1_000_000) {
                if (published - received.get() > mostBehind) {
                    Thread.sleep(1);
                } else {
                    publish(++published);
                }
            }
            awaitLastValues();
            return (published - before) / ((System.nanoTime() - startNs) / 1e9);
        }

        private void publish(long number) {
            byte[] body = ByteBuffer.allocate(SIZE_BYTES).putLong(number).array();
            publisher.publish(queue, Message.of(body).withKey("k" + number % keyCount), (sequence, rejection) -> {
                if (rejection != null) {
                    rejected.incrementAndGet();
                }
            });
        }

        private void awaitLastValues() throws InterruptedException {
            long endNs = System.nanoTime() + DRAIN_MS * 1_000_000;
            if (!publisher.awaitOutcomes(DRAIN_MS) || rejected.get() > 0) {
                throw new IllegalStateException(queue + ": not all messages were confirmed; rejected: " + rejected);
            }
            for (long number = Math.max(1, published - keyCount + 1); number <= published; number++) {
                while (lastOfKey.get((int) (number % keyCount)) != number) {
                    if (System.nanoTime() > endNs) {
                        throw new IllegalStateException(queue + ": message " + number + " did not come");
                    }
                    Thread.sleep(1);
                }
            }
        }
    }
}
