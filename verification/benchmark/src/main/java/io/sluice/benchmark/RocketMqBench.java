package io.sluice.benchmark;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
final class RocketMqBench implements Callable<Integer> {
    /** Each is the name of a load of {@code RocketMqLoad}, and of its topic. */
    private static final List<String> LOADS = List.of("single", "batches", "end-to-end");

    private static final int QUEUE_COUNT = 4;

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
    private final Deque<RocketMqProcess> started = new ArrayDeque<>();

    private record Rival(String name, ProcessHandle broker, RocketMqProcess client) {}

    @Override
    public Integer call() throws Exception {
        try (Server server = Server.start(options, List.of("--rocketmq-port=0"))) {
            List<Rival> rivals = List.of(
                    sluice(server),
                    rocketMq("RocketMQ with SYNC_FLUSH", "SYNC_FLUSH"),
                    rocketMq("RocketMQ's default", "ASYNC_FLUSH"));
            for (Rival rival : rivals) {
                warmup.run(seconds -> {
                    for (String load : LOADS) {
                        rival.client.ask(load + " " + Math.max(1, seconds / LOADS.size()), "moved");
                    }
                });
            }
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                for (String load : LOADS) {
                    compare(load, rivals, run);
                }
            }
        } finally {
            for (RocketMqProcess process : started) {
                process.close();
            }
        }
        Report.print(
                medians, "the client shares the machine with the broker; end to end, every confirmed message arrived");
        return 0;
    }

    private Rival sluice(Server server) throws IOException {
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
                        server.node().address("rocketmq"),
                        key.getJsonObject("signing").getString("accessKeyId"),
                        key.getString("key")));
    }

    /** It checks no signatures, but its client computes them too. */
    private Rival rocketMq(String name, String flush) throws IOException {
        RocketMqProcess broker = start("RocketMqNode", "flushDiskType=" + flush);
        String address = broker.await("ready");
        for (String topic : LOADS) {
            broker.ask(topic + " " + QUEUE_COUNT, "created");
        }
        return new Rival(name, broker.process(), client(address, "unchecked", "unchecked"));
    }

    private RocketMqProcess client(String address, String accessKey, String secret) throws IOException {
        return start("RocketMqLoad", address, accessKey, secret, "" + threadCount);
    }

    private RocketMqProcess start(String program, String... arguments) throws IOException {
        RocketMqProcess process = new RocketMqProcess(options, program, List.of(arguments));
        started.push(process);
        return process;
    }

    /** Each run begins with another broker, since the default of RocketMQ leaves writes for the next one. */
    private void compare(String load, List<Rival> rivals, int run) throws IOException {
        List<Rival> turns = new ArrayList<>(rivals);
        Collections.rotate(turns, run);
        for (Rival rival : turns) {
            measure(load, rival);
        }
        for (Rival rival : rivals.subList(1, rivals.size())) {
            medians.add(
                    load + ": Sluice ÷ " + rival.name,
                    medians.last(load + ": Sluice") / medians.last(load + ": " + rival.name),
                    Medians::plain);
        }
    }

    private void measure(String load, Rival rival) throws IOException {
        CpuWatch cpu = CpuWatch.start(rival.broker);
        long[] moved = Stream.of(rival.client
                        .ask(load + " " + options.seconds(), "moved")
                        .split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
        String figure = load + ": " + rival.name;
        double perSecond = moved[0] * 1e9 / moved[1];
        medians.add(figure, perSecond, Medians::rate);
        medians.add(figure + ", CPU time a message", cpu.spent().workNs() / moved[0], Medians::micros);
        medians.add(figure + ", failed sends", moved[2], count -> "" + (long) count);
        Report.progress(figure + " " + Medians.rate(perSecond));
    }
}
