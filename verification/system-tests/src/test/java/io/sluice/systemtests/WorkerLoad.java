package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Traffic that uses many features at once: numbered jobs are published twice with one dedupe id, wait in lanes, and are
 * leased. Some leases expire. A job ends as a dead letter, or a transaction turns it into a message of a topic. Beside
 * them, a consumer is sent messages that are ordered by key.
 *
 * <p>Safe for the test's thread; {@link #finish} checks that each job has exactly one result.
 */
final class WorkerLoad implements AutoCloseable {
    private static final String QUEUES = """
            {"dead": {}, "created": {"orderByKey": true},
             "jobs": {"dedupeHeader": "id", "dedupeWindowMs": 3600000, "fairBy": "key", "ttlMs": 3600000,
                      "deadLetterQueue": "dead", "maxDeliveries": 1000},
             "results": {"form": "topic", "subscriptions": {"all": "#", "even": "0"}},
             "brief": {"ttlMs": 50}}
            """;
    private static final int JOBS_PER_ROUND = 5;
    private static final int ORDERED_PER_JOB = 10;
    private static final int DISCARD_EVERY = 5;
    private static final int ABANDON_EVERY = 7;
    private static final long SLOW_PAUSE_NS = 200_000_000;

    private final History history = new History();
    private final TestCluster cluster;
    private final String tenant;
    private final SluiceClient client;
    private final FutureTask<Integer> running = new FutureTask<>(this::run);
    private volatile int confirmedCount;
    private volatile boolean publishing = true;
    private volatile boolean slow;

    /** Starts at once, in the tenant's group {@code orders}. Takes over the client. */
    WorkerLoad(TestCluster cluster, String tenant, SluiceClient client) throws IOException {
        this.cluster = cluster;
        this.tenant = tenant;
        this.client = client;
        for (Map.Entry<String, Object> queue : new JsonObject(QUEUES)) {
            cluster.define(0, tenant, "orders/" + queue.getKey(), (JsonObject) queue.getValue());
        }
        Traffic.consume(history, client, "orders/created");
        new Thread(running, "worker-load").start();
    }

    private int run() throws IOException {
        Receiver jobs = client.receiver("orders/jobs").withLeaseMs(1_000);
        try (Publisher publisher = client.publisher("orders", PublisherOptions.DEFAULT.withOutcomeTimeoutMs(90_000))) {
            while (!running.isCancelled()
                    && (publishing || TestNode.held(cluster.queue(0, tenant, "orders/jobs")) > 0)) {
                for (int i = 0; publishing && i < JOBS_PER_ROUND; i++) {
                    publishNext(publisher);
                    Sleep.ns(slow ? SLOW_PAUSE_NS : 0, "the pace of the load");
                }
                try {
                    jobs.receive(2 * JOBS_PER_ROUND, 100).forEach(job -> work(publisher, job));
                } catch (SluiceException | CompletionException e) {
                    rethrowUnlessRetried(e);
                }
            }
        }
        return confirmedCount;
    }

    /** In these cases the job returns when its lease ends, or has ended already. */
    private static void rethrowUnlessRetried(RuntimeException failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean late = cause instanceof PublishRejectedException rejected && rejected.code() == ErrorCode.CONFLICT;
        boolean leaderless = cause instanceof SluiceException refused && refused.code() == ErrorCode.UNAVAILABLE;
        if (!late && !leaderless) {
            throw failure;
        }
    }

    private void publishNext(Publisher publisher) {
        for (int i = 0; i < ORDERED_PER_JOB; i++) {
            Traffic.publish(history, publisher, 300, 64, () -> {});
        }
        int number = confirmedCount;
        Message job = Message.of("" + number).withKey("" + number % 3).withHeader("id", "" + number);
        var unused = publisher.publish("jobs", job.withDelayMs(number % 2 * 20L));
        unused = publisher.publish("brief", job);
        publisher.publish("jobs", job).join();
        confirmedCount = number + 1;
    }

    private static void work(Publisher publisher, ReceivedMessage job) {
        int number = number(job);
        if (number % DISCARD_EVERY == 0) {
            job.receipt().nack(false, 0).join();
        } else if (number % ABANDON_EVERY != 0 || job.deliveryCount() > 1) {
            publisher
                    .transaction()
                    .ack(job.receipt())
                    .publish("results", Message.of(job.body()).withKey("" + number % 2))
                    .commit()
                    .join();
        }
    }

    private static int number(ReceivedMessage message) {
        return Integer.parseInt(new String(message.body(), StandardCharsets.UTF_8));
    }

    /** Slow traffic leaves most of the CPU to a node that starts. */
    void setSlow(boolean slow) {
        this.slow = slow;
    }

    /** Waits until so many further jobs were confirmed. */
    void passes(int count) throws Exception {
        int wanted = confirmedCount + count;
        Eventually.holds(() -> confirmedCount >= wanted || running.isDone(), () -> "no jobs are confirmed");
        if (running.isDone()) {
            running.get();
        }
    }

    void finish() throws Exception {
        publishing = false;
        List<Integer> all =
                IntStream.range(0, running.get(120, TimeUnit.SECONDS)).boxed().toList();
        List<Integer> done =
                all.stream().filter(job -> job % DISCARD_EVERY != 0).toList();
        Receiver results = client.receiver("orders/results");
        assertThat(drain(results.withSubscription("all"))).isEqualTo(done);
        assertThat(drain(results.withSubscription("even")))
                .isEqualTo(done.stream().filter(job -> job % 2 == 0).toList());
        assertThat(drain(client.receiver("orders/dead")))
                .isEqualTo(all.stream().filter(job -> job % DISCARD_EVERY == 0).toList());
        cluster.awaitEmpty(0, tenant, "orders/brief");
        Eventually.holds(history::isSettled, () -> "not everything came: " + history);
        assertThat(history.faults()).as("%s", history).isEqualTo(History.Faults.NONE);
        assertThat(history.confirmedCount()).isEqualTo(history.publishedCount());
    }

    /** Sorted. */
    private static List<Integer> drain(Receiver receiver) {
        List<Integer> numbers = new ArrayList<>();
        List<ReceivedMessage> some;
        do {
            some = Eventually.answered(() -> receiver.withLeaseMs(600_000).receive(1_000, 0));
            some.forEach(message -> numbers.add(number(message)));
        } while (!some.isEmpty());
        return numbers.stream().sorted().toList();
    }

    @Override
    public void close() {
        running.cancel(true);
        client.close();
    }
}
