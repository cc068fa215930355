package io.sluice.benchmark.messaging;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Messages go round between two queue groups: a transaction acks each delivery, and publishes it to the other group.
 */
@Command(
        name = "transactions",
        description = "Measure the rate of transactions that ack a pushed delivery and publish to another queue group.")
public final class TransactionBench implements Callable<Integer> {

    private static final String TENANT = "bench";
    private static final List<String> GROUPS = List.of("bench", "other");
    private static final int BODY_BYTES = 256;
    private static final long PATIENCE_S = 60;

    @Mixin
    private Options options;

    @Option(names = "--across-shards", description = "put the two groups into different shards")
    private boolean acrossShards;

    @Option(
            names = "--clients",
            defaultValue = "100",
            description = "number of clients, at least 2 (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(
            names = "--messages",
            defaultValue = "2000",
            description = "number of messages that circulate between the groups (default: ${DEFAULT-VALUE})")
    private int messageCount;

    private final Recorder commits = new Recorder(3);
    private final Recorder arrivals = new Recorder(3);
    private final Semaphore ended = new Semaphore(0);
    private volatile boolean over;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(clients + " clients, " + (acrossShards ? "two shards" : "one shard"));
        try (Server server = Server.start(options, List.of("--log-shards", "2"))) {
            String key = onboard(server);
            List<SluiceClient> open = new ArrayList<>();
            for (int i = 0; i < Math.max(2, clients); i++) {
                open.add(server.sharedClient(TENANT, key));
                work(open.get(i), GROUPS.get(i % 2), GROUPS.get(1 - i % 2) + "/ring");
            }
            try (Publisher first = open.get(0).publisher(GROUPS.get(0))) {
                for (int i = 0; i < messageCount; i++) {
                    var unused = first.publish("ring", stamped(System.nanoTime()));
                }
            }
            Warmup.untilRest(() -> measure(server, new Medians("warm-up")));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                measure(server, medians);
            }
            over = true;
            boolean complete = ended.tryAcquire(messageCount, PATIENCE_S, TimeUnit.SECONDS);
            open.forEach(SluiceClient::close);
            if (!complete || ended.availablePermits() > 0) {
                throw new IOException("not exactly " + messageCount + " messages were left in the end");
            }
        }
        Report.print(medians, "as many messages in the end as at first");
        return 0;
    }

    private String onboard(Server server) throws IOException, InterruptedException {
        String key = server.onboard(TENANT, List.of("ring"), new JsonObject());
        String group = "/v1/tenants/" + TENANT + "/groups/" + GROUPS.get(1);
        server.node().admin("PUT", group, JsonObject.of("form", "work").encode());
        server.node().admin("PUT", group + "/queues/ring", "{}");
        if (acrossShards) {
            int other = 1 - shardOf(server, group);
            server.node()
                    .admin(
                            "POST",
                            group + "/move",
                            JsonObject.of("shard", other).encode());
            for (int waited = 0; shardOf(server, group) != other; waited++) {
                if (waited == PATIENCE_S) {
                    throw new IOException(group + " did not move to shard " + other);
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
        return key;
    }

    private static int shardOf(Server server, String group) throws IOException {
        return new JsonObject(server.node().admin("GET", group, "")).getInteger("shard");
    }

    private static Message stamped(long nowNs) {
        return Message.of(ByteBuffer.allocate(BODY_BYTES).putLong(nowNs).array());
    }

    private void work(SluiceClient client, String group, String to) {
        Publisher publisher = client.publisher(group, PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
        client.consumer(group + "/ring", ConsumerOptions.DEFAULT.withCallbacksOnEventLoop(true), delivery -> {
            long nowNs = System.nanoTime();
            arrivals.recordValue(nowNs - delivery.bodyView().getLong());
            Transaction transaction = publisher.transaction().ack(delivery);
            var unused = over
                    ? transaction.commit().thenRun(ended::release)
                    : transaction
                            .publish(to, stamped(nowNs))
                            .commit()
                            .thenRun(() -> commits.recordValue(System.nanoTime() - nowNs));
        });
    }

    private void measure(Server server, Medians medians) throws InterruptedException {
        commits.reset();
        arrivals.reset();
        long cpuNs = server.cpuNs();
        long startNs = System.nanoTime();
        TimeUnit.SECONDS.sleep(options.seconds());
        Histogram confirmed = commits.getIntervalHistogram();
        Histogram delivered = arrivals.getIntervalHistogram();
        long count = confirmed.getTotalCount();
        medians.add("transactions", count * 1e9 / (System.nanoTime() - startNs), Medians::rate);
        medians.add("server CPU for each", (server.cpuNs() - cpuNs) / (double) count, Medians::micros);
        medians.add("from commit to confirm p50", (double) confirmed.getValueAtPercentile(50), Medians::millis);
        medians.add("from commit to delivery p50", (double) delivered.getValueAtPercentile(50), Medians::millis);
        medians.add("from commit to delivery p99", (double) delivered.getValueAtPercentile(99), Medians::millis);
    }
}
