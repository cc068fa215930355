package io.sluice.benchmark.adapters;

import io.sluice.benchmark.adapters.ClientComparison.Rival;
import io.sluice.benchmark.brokers.PeerProgram;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node, a RocketMQ that fsyncs before it confirms, and one that does not, in turn, with RocketMQ's Java client. */
@Command(
        name = "rocketmq",
        description = {
            "Compare with RocketMQ, with SYNC_FLUSH and with its default: single sends, batches, and end to end.",
            "First run ./mvnw -f verification/benchmark/peers/rocketmq.xml."
        })
public final class RocketMqBench implements Callable<Integer> {
    /** Each is the name of a load of {@code RocketMqLoad}, and of its topic. */
    private static final List<String> LOADS = List.of("single", "batches", "end-to-end");

    private static final int QUEUE_COUNT = 4;
    private static final PeerProgram.Peer ROCKETMQ = new PeerProgram.Peer("rocketmq", List.of());

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--threads",
            defaultValue = "64",
            description = "number of threads that send single messages (default: ${DEFAULT-VALUE})")
    private int threadCount;

    private final Medians medians = new Medians("RocketMQ's Java client, 256 B, synchronous sends");

    @Override
    public Integer call() throws Exception {
        try (Server server = Server.start(options, List.of("--rocketmq-port=0"));
                ClientComparison comparison = new ClientComparison(options, medians, ROCKETMQ)) {
            List<Rival> rivals = List.of(
                    sluice(comparison, server),
                    rocketMq(comparison, "RocketMQ with SYNC_FLUSH", "SYNC_FLUSH"),
                    rocketMq(comparison, "RocketMQ's default", "ASYNC_FLUSH"));
            for (Rival rival : rivals) {
                warmup.run(seconds -> ClientComparison.warmUp(rival, LOADS, seconds));
            }
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                for (String load : LOADS) {
                    comparison.compare(load, rivals, run);
                }
            }
        }
        Report.print(
                medians, "the client shares the machine with the broker; end to end, every confirmed message arrived");
        return 0;
    }

    private Rival sluice(ClientComparison comparison, Server server) throws IOException {
        List<JsonObject> topics = LOADS.stream()
                .map(name -> JsonObject.of("name", name, "form", "stream", "partitions", QUEUE_COUNT))
                .toList();
        JsonObject tenant =
                JsonObject.of("plan", "unlimited", "groups", List.of(JsonObject.of("name", "bench", "queues", topics)));
        server.node().admin("PUT", "/v1/tenants/rocketmq", tenant.encode());
        JsonObject wanted = JsonObject.of(
                        "name", "bench", "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"))
                .put("signing", JsonObject.of("group", "bench"));
        JsonObject key = new JsonObject(server.node().admin("POST", "/v1/tenants/rocketmq/keys", wanted.encode()));
        return new Rival(
                "Sluice",
                ProcessHandle.of(server.node().pid()).orElseThrow(),
                client(
                        comparison,
                        server.node().address("rocketmq"),
                        key.getJsonObject("signing").getString("accessKeyId"),
                        key.getString("key")));
    }

    /** It checks no signatures, but its client computes them too. */
    private Rival rocketMq(ClientComparison comparison, String name, String flush) throws IOException {
        PeerProgram broker = comparison.start("RocketMqNode", "flushDiskType=" + flush);
        String address = broker.await("ready");
        for (String topic : LOADS) {
            broker.ask(topic + " " + QUEUE_COUNT, "created");
        }
        return new Rival(name, broker.process(), client(comparison, address, "unchecked", "unchecked"));
    }

    private PeerProgram client(ClientComparison comparison, String address, String accessKey, String secret)
            throws IOException {
        return comparison.start("RocketMqLoad", address, accessKey, secret, "" + threadCount);
    }
}
