package io.sluice.benchmark.messaging;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Messages that go round between two queues: each is taken, and published to the other queue with its ack, in one step.
 * So there is always something to do, and as many messages in the end as there were at first.
 */
@Command(
        name = "work",
        description = "Measure the rate at which clients receive messages and publish a result together with each ack.")
public final class WorkBench implements Callable<Integer> {
    private static final String TENANT = "bench";
    private static final List<String> QUEUES = List.of("there", "back");
    private static final long LONGEST_NS = 60_000_000_000L;

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body (default: ${DEFAULT-VALUE})")
    private int sizeBytes;

    @Option(names = "--clients", defaultValue = "100", description = "number of clients (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(
            names = "--at-once",
            defaultValue = "20",
            description = "number of messages that a client receives at once (default: ${DEFAULT-VALUE})")
    private int atOnce;

    private final List<CompletableFuture<Void>> working = new ArrayList<>();
    private volatile Histogram commits = histogram();
    private volatile boolean over;

    private static Histogram histogram() {
        return new ConcurrentHistogram(LONGEST_NS, 3);
    }

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(sizeBytes + " B, " + clients + " clients");
        List<SluiceClient> open = new ArrayList<>();
        try (Server server = Server.start(options)) {
            String key = server.onboard(TENANT, QUEUES, new JsonObject());
            for (int i = 0; i < clients; i++) {
                open.add(server.sharedClient(TENANT, key));
            }
            int messages = clients * 2 * atOnce;
            fill(open.get(0), messages);
            for (int i = 0; i < clients; i++) {
                working.add(work(open.get(i), QUEUES.get(i % 2), QUEUES.get(1 - i % 2)));
            }
            warmup.run(TimeUnit.SECONDS::sleep);
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                measure(server, medians);
            }
            over = true;
            CompletableFuture.allOf(working.toArray(new CompletableFuture<?>[0]))
                    .get(60, TimeUnit.SECONDS);
            check(server, messages);
            open.forEach(SluiceClient::close);
        }
        Report.print(medians, "as many messages in the end as at first");
        return 0;
    }

    private void fill(SluiceClient client, int messages) throws InterruptedException {
        try (Publisher publisher = client.publisher("bench")) {
            for (int i = 0; i < messages; i++) {
                var unused = publisher.publish(QUEUES.get(i % 2), Message.of(new byte[sizeBytes]));
            }
            if (!publisher.awaitOutcomes(60_000)) {
                throw new IllegalStateException("the first messages were not confirmed");
            }
        }
    }

    private CompletableFuture<Void> work(SluiceClient client, String from, String to) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        turn(client.receiver("bench/" + from), client.publisher("bench"), to, done);
        return done;
    }

    /** Takes some messages, passes each on, and begins again when all are confirmed. */
    private void turn(Receiver receiver, Publisher publisher, String to, CompletableFuture<Void> done) {
        if (over) {
            done.complete(null);
            return;
        }
        var unused = receiver.receiveAsync(atOnce, 1_000)
                .thenCompose(messages -> CompletableFuture.allOf(messages.stream()
                        .map(message -> pass(message, publisher, to))
                        .toArray(CompletableFuture<?>[]::new)))
                .whenComplete((all, failure) -> {
                    if (failure == null) {
                        turn(receiver, publisher, to, done);
                    } else {
                        done.completeExceptionally(failure);
                    }
                });
    }

    private CompletableFuture<?> pass(ReceivedMessage message, Publisher publisher, String to) {
        long startNs = System.nanoTime();
        return publisher
                .transaction()
                .ack(message.receipt())
                .publish(to, Message.of(message.body()))
                .commit()
                .thenAccept(confirmed -> commits.recordValue(System.nanoTime() - startNs));
    }

    private void measure(Server server, Medians medians) throws InterruptedException {
        Histogram times = histogram();
        commits = times;
        long cpuNs = server.cpuNs();
        long startNs = System.nanoTime();
        TimeUnit.SECONDS.sleep(options.seconds());
        commits = histogram();
        long count = times.getTotalCount();
        medians.add("received, acked and published", count * 1e9 / (System.nanoTime() - startNs), Medians::rate);
        medians.add("server CPU for each", (server.cpuNs() - cpuNs) / (double) count, Medians::micros);
        medians.add("from commit to confirm p50", (double) times.getValueAtPercentile(50), Medians::millis);
        medians.add("from commit to confirm p99", (double) times.getValueAtPercentile(99), Medians::millis);
    }

    private static void check(Server server, int messages) throws IOException {
        long held = 0;
        for (String name : QUEUES) {
            JsonObject queue = server.queue(TENANT, name);
            held += queue.getLong("depth") + queue.getLong("unacked");
        }
        if (held != messages) {
            throw new IOException("there were " + messages + " messages, and are " + held + " now");
        }
    }
}
