package io.sluice.benchmark.adapters;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.sluice.benchmark.brokers.RabbitBroker;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node and one RabbitMQ in turn, with RabbitMQ's own clients. */
@Command(
        name = "rabbitmq",
        description = {
            "Compare AMQP 0-9-1 with RabbitMQ: the rate, the latency beside four noisy neighbours, and short-lived"
                    + " queues.",
            "First run build/tools.sh rabbitmq, and ./mvnw -f verification/benchmark/peers/perf-test.xml."
        })
public final class RabbitBench implements Callable<Integer> {
    private static final int FLOODS = 4;
    private static final int QUIET_PER_SECOND = 200;

    /** The first seconds of each PerfTest do not count. */
    private static final int STARTING_SECONDS = 2;

    @Mixin
    private Options options;

    @Option(
            names = "--perf-test",
            defaultValue = "target/perf-test",
            description = "directory with PerfTest's jars (default: ${DEFAULT-VALUE})")
    private Path jars;

    @Mixin
    private Warmup warmup;

    private final Medians medians = new Medians("256 B, persistent, confirmed and acked");
    private final List<String> ours = new ArrayList<>();
    private final List<String> theirs = new ArrayList<>();
    private final Map<String, ProcessHandle> processes = new HashMap<>();

    private interface Measurement {
        /** @param urls one for each tenant */
        double of(String broker, List<String> urls) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        if (!Files.isDirectory(jars)) {
            throw new IOException(
                    jars + " is not a directory: run ./mvnw -f verification/benchmark/peers/perf-test.xml");
        }
        try (RabbitBroker rabbit = new RabbitBroker(options, 1);
                Server server = Server.start(options, List.of("--amqp-port=0"))) {
            processes.put("Sluice", ProcessHandle.of(server.node().pid()).orElseThrow());
            processes.put("RabbitMQ", rabbit.process());
            for (int i = 0; i <= FLOODS; i++) {
                ours.add(onboard(server, "t" + i));
                theirs.add(rabbit.url(i));
            }
            for (String url : List.of(ours.get(0), theirs.get(0))) {
                warmup.run(seconds -> load(jars, options, url, 0, seconds));
            }
            for (int run = 1; run <= options.runs(); run++) {
                medians.beginRun();
                compare("one queue", Medians::rate, this::oneQueue);
                compare("p99 beside four floods", Medians::millis, this::besideFloods);
                compare("queues declared, bound and deleted", Medians::rate, (broker, urls) -> cycles(urls.get(0)));
            }
        }
        Report.print(medians, "RabbitMQ's queues under load are quorum queues; the p99 is that of the median second");
        return 0;
    }

    static String onboard(Server server, String tenant) throws IOException {
        return "amqp://" + tenant + ":" + server.onboardOnPlan(tenant, "unlimited") + "@"
                + server.node().address("amqp");
    }

    private void compare(String figure, DoubleFunction<String> format, Measurement measurement) throws Exception {
        double sluice = measurement.of("Sluice", ours);
        double rabbit = measurement.of("RabbitMQ", theirs);
        medians.add(figure + ": Sluice", sluice, format);
        medians.add(figure + ": RabbitMQ", rabbit, format);
        medians.add(figure + ": Sluice ÷ RabbitMQ", sluice / rabbit, Medians::plain);
        Report.progress(figure + ": " + format.apply(sluice) + " and " + format.apply(rabbit));
    }

    /** The CPU of both ends shows which of them limits the rate. */
    private double oneQueue(String broker, List<String> urls) throws Exception {
        try (PerfTestRun run = new PerfTestRun(jars, options.folder(), urls.get(0), 0)) {
            int started = run.await(STARTING_SECONDS).size();
            CpuWatch client = CpuWatch.startWithChildren(List.of(run.process()));
            CpuWatch server = CpuWatch.startWithChildren(List.of(Objects.requireNonNull(processes.get(broker))));
            long startNs = System.nanoTime();
            double rate = rate(run.await(started + options.seconds()).subList(started, started + options.seconds()));
            double count = rate * (System.nanoTime() - startNs) / 1e9;
            medians.add("CPU per message: " + broker, server.spent().workNs() / count, Medians::micros);
            medians.add(
                    "CPU per message: PerfTest with " + broker, client.spent().workNs() / count, Medians::micros);
            return rate;
        } finally {
            deleteQueue(urls.get(0));
        }
    }

    static List<PerfTestRun.Second> load(Path jars, Options options, String url, int perSecond, int seconds)
            throws Exception {
        try (PerfTestRun run = new PerfTestRun(jars, options.folder(), url, perSecond)) {
            return run.await(STARTING_SECONDS + seconds).subList(STARTING_SECONDS, STARTING_SECONDS + seconds);
        } finally {
            deleteQueue(url);
        }
    }

    private static void deleteQueue(String url) throws Exception {
        try (Connection connection = RabbitBroker.connect(url)) {
            connection.createChannel().queueDelete(PerfTestRun.QUEUE);
        }
    }

    static double rate(List<PerfTestRun.Second> seconds) {
        return seconds.stream()
                .mapToDouble(PerfTestRun.Second::receivedCount)
                .average()
                .orElseThrow();
    }

    private double besideFloods(String broker, List<String> urls) throws Exception {
        List<PerfTestRun> floods = new ArrayList<>();
        try {
            for (String url : urls.subList(1, urls.size())) {
                floods.add(new PerfTestRun(jars, options.folder(), url, 0));
            }
            for (PerfTestRun flood : floods) {
                flood.await(1);
            }
            List<PerfTestRun.Second> quiet = load(jars, options, urls.get(0), QUIET_PER_SECOND, options.seconds());
            double flooded = 0;
            for (PerfTestRun flood : floods) {
                flooded += rate(flood.await(1));
            }
            medians.add("four floods together: " + broker, flooded, Medians::rate);
            return quiet.stream()
                    .map(PerfTestRun.Second::p99Ns)
                    .sorted()
                    .toList()
                    .get(quiet.size() / 2);
        } finally {
            for (PerfTestRun flood : floods) {
                flood.close();
            }
            for (String url : urls.subList(1, urls.size())) {
                deleteQueue(url);
            }
        }
    }

    /** One client, with exclusive queues. */
    private double cycles(String url) throws Exception {
        try (Connection connection = RabbitBroker.connect(url)) {
            Channel channel = connection.createChannel();
            long startNs = System.nanoTime();
            long count = 0;
            for (; System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(options.seconds()); count++) {
                String queue = channel.queueDeclare().getQueue();
                channel.queueBind(queue, "amq.topic", "orders." + count);
                channel.queueDelete(queue);
            }
            return count * 1e9 / (System.nanoTime() - startNs);
        }
    }
}
