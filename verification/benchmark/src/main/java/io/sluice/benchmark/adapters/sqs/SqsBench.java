package io.sluice.benchmark.adapters.sqs;

import io.sluice.benchmark.brokers.ElasticMq;
import io.sluice.benchmark.drivers.SqsCaller;
import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What clients of Amazon SQS get of a node, and what those cost that only wait. */
@Command(
        name = "sqs",
        description = {
            "Measure how many messages per second SQS clients send, receive and delete, and the cost of idle long"
                    + " polls.",
            "The same client can measure ElasticMQ and the node alternately."
        })
public final class SqsBench implements Callable<Integer> {

    private static final int LONGEST_WAIT_SECONDS = 20;

    @Mixin
    private Options options;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body (default: ${DEFAULT-VALUE})")
    private int sizeBytes;

    @Option(
            names = "--requests",
            defaultValue = "32",
            description = "number of concurrent requests, each on its own connection; 0 for none (default:"
                    + " ${DEFAULT-VALUE})")
    private int requests;

    @Option(
            names = "--polls",
            defaultValue = "10000",
            description = "number of waiting long polls, which need 64 KiB of heap each; 0 for none (default:"
                    + " ${DEFAULT-VALUE})")
    private int polls;

    @Option(
            names = "--queues",
            defaultValue = "20",
            description = "number of queues at which the long polls wait (default: ${DEFAULT-VALUE})")
    private int queues;

    @Option(
            names = "--elasticmq",
            paramLabel = "FOLDER",
            description = "directory with ElasticMQ's jars; ./mvnw -f verification/benchmark/peers/elasticmq.xml"
                    + " creates target/elasticmq")
    private @Nullable Path elasticMq;

    @Option(names = "--sdk", description = "send the load through the AWS SDK for Java, which needs much CPU itself")
    private boolean sdk;

    @Option(
            names = "--warmup-runs",
            description = "number of warm-up runs of the load and of the polls (default: until the JIT compilers are"
                    + " idle)")
    private @Nullable Integer warmupRuns;

    private final Vertx vertx = Vertx.vertx();

    /** One of the servers that are measured in turn. */
    private record Contender(String name, SqsCredentials access, LongSupplier cpuNs, boolean hasHealth) {}

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(sizeBytes + " B, " + requests + " requests at a time");
        try {
            if (requests > 0) {
                load(medians);
            }
            if (polls > 0) {
                // On a node of its own: for minutes after a load, the collector runs more often than it has to.
                try (Server idle = Server.start(options)) {
                    wait(idle, onboard(idle), medians);
                }
            }
        } finally {
            SqsCaller.await(vertx.close());
        }
        Report.print(medians, "every message was received and deleted once");
        return 0;
    }

    private void load(Medians medians) throws Exception {
        try (Server server = Server.start(options);
                ElasticMq peer = elasticMq == null ? null : ElasticMq.start(elasticMq, options)) {
            List<Contender> contenders = new ArrayList<>();
            contenders.add(new Contender("Sluice", onboard(server), server::cpuNs, true));
            if (peer != null) {
                contenders.add(
                        new Contender("ElasticMQ", new SqsCredentials(peer.endpoint(), "x", "x"), peer::cpuNs, false));
            }
            Warmup.rounds(warmupRuns, () -> measureAll(contenders, new Medians("warm-up")));
            for (int run = 1; run <= options.runs(); run++) {
                measureAll(contenders, medians);
                Report.progress("run " + run + " of " + options.runs());
            }
        }
    }

    private void measureAll(List<Contender> contenders, Medians medians) throws Exception {
        for (Contender each : contenders) {
            medians.beginRun();
            if (sdk) {
                measureWithSdk(each, medians);
            } else {
                measure(each, medians);
            }
        }
    }

    private static SqsCredentials onboard(Server server) throws IOException {
        String unused = server.onboard("bench", List.of(), new JsonObject());
        JsonObject key = new JsonObject()
                .put("name", "sdk")
                .put("permissions", JsonArray.of("publish:*/*", "consume:*/*", "manage:*/*"))
                .put("signing", new JsonObject().put("group", "bench"));
        JsonObject made = new JsonObject(server.node().admin("POST", "/v1/tenants/bench/keys", key.encode()));
        return new SqsCredentials(
                URI.create(server.node().http()),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
    }

    private void measureWithSdk(Contender contender, Medians medians) throws Exception {
        long forNs = options.seconds() * 1_000_000_000L;
        String name = contender.name + ": ";
        try (SqsSdkLoad load = new SqsSdkLoad(contender.access, requests, sizeBytes)) {
            long cpuNs = contender.cpuNs.getAsLong();
            long startNs = System.nanoTime();
            double passed = (double) load.passBatches(forNs);
            medians.add(
                    name + "sent, received and deleted in tens",
                    passed * 1e9 / (System.nanoTime() - startNs),
                    Medians::rate);
            medians.add(
                    name + "server CPU per message", (contender.cpuNs.getAsLong() - cpuNs) / passed, Medians::micros);
            Histogram times = load.sendAlone(forNs / 3);
            medians.add(name + "single send, p50", (double) times.getValueAtPercentile(50), Medians::millis);
            medians.add(name + "single send, p99", (double) times.getValueAtPercentile(99), Medians::millis);
        }
    }

    private void measure(Contender contender, Medians medians) throws Exception {
        SqsCaller caller = new SqsCaller(vertx, contender.access, requests);
        SqsLoad load = new SqsLoad(caller, caller.createQueue("load"), requests, sizeBytes);
        long forNs = options.seconds() * 1_000_000_000L;
        String name = contender.name + ": ";
        long cpuNs = contender.cpuNs.getAsLong();
        long startNs = System.nanoTime();
        double sent = load.send(forNs);
        medians.add(name + "sent one by one", sent, Medians::rate);
        medians.add(
                name + "server CPU for each of these",
                (contender.cpuNs.getAsLong() - cpuNs) / (sent * (System.nanoTime() - startNs) / 1e9),
                Medians::micros);
        medians.add(name + "received and deleted in tens", load.drain(), Medians::rate);
        medians.add(name + "sent in tens", load.sendBatches(forNs), Medians::rate);
        double unused = load.drain();
        if (contender.hasHealth) {
            cpuNs = contender.cpuNs.getAsLong();
            double answered = (double) load.askHealth(forNs);
            medians.add(
                    name + "server CPU for a plain HTTP response",
                    (contender.cpuNs.getAsLong() - cpuNs) / answered,
                    Medians::micros);
        }
    }

    /** Long polls of empty queues, each begun again as soon as it ends. */
    private void wait(Server server, SqsCredentials access, Medians medians) throws Exception {
        SqsCaller caller = new SqsCaller(vertx, access, polls);
        List<JsonObject> wishes = new ArrayList<>();
        for (int i = 0; i < queues; i++) {
            wishes.add(new JsonObject()
                    .put("QueueUrl", caller.createQueue("idle-" + i))
                    .put("WaitTimeSeconds", LONGEST_WAIT_SECONDS));
        }
        long heapKb = server.liveKb();
        long residentKb = residentKb(server);
        AtomicBoolean over = new AtomicBoolean();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < polls; i++) {
            JsonObject wish = wishes.get(i % queues);
            Promise<Void> done = Promise.promise();
            done.future().onFailure(failure::set);
            SqsLoad.repeat(() -> caller.ask("ReceiveMessage", wish), over::get, done);
            if (i % 100 == 0) {
                // So they do not all end at once either.
                Thread.sleep(LONGEST_WAIT_SECONDS * 1_000L * 100 / polls);
            }
        }
        medians.add("heap of an idle long poll, kB", (server.liveKb() - heapKb) / (double) polls, Medians::plain);
        medians.add("its resident memory, kB", (residentKb(server) - residentKb) / (double) polls, Medians::plain);
        // In each round, every poll ends and begins again.
        Warmup.rounds(warmupRuns, () -> Thread.sleep(LONGEST_WAIT_SECONDS * 1_000L));
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            CpuWatch cpu = CpuWatch.start(server.node());
            Thread.sleep(options.seconds() * 1_000L);

            medians.add(
                    "CPU of the node for " + polls + " idle long polls, of one core",
                    cpu.spent().workNs() / (options.seconds() * 1e9),
                    Medians::percent);
        }
        over.set(true);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("a long poll failed", failed);
        }
    }

    private static long residentKb(Server server) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + server.node().pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
