package io.sluice.benchmark.singlemessages;

import io.sluice.benchmark.brokers.NatsBroker;
import io.sluice.benchmark.brokers.RabbitBroker;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.RateSearch;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.local.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Many tenants that send single messages, on Sluice and on its peers in turn. */
@Command(
        name = "single-messages",
        description = {
            "Find the highest total rate at which many tenants, each with a producer and a consumer of single messages,"
                    + " have a p99 under 25 ms. Compare it with NATS, RabbitMQ and a plain echo with fsync.",
            "First install Debian's nats-server, and run build/tools.sh rabbitmq."
        })
public final class SingleMessagesBench implements Callable<Integer> {
    private static final List<String> PEERS = List.of("nats", "rabbitmq", "echo", "none");
    private static final List<String> PARTS = List.of("rates", "highest", "restart");
    private static final double MAX_P99_NS = 25e6;
    private static final int MAX_TENANTS = 2_000;

    /** The ends of the periods after a restart, in seconds. */
    private static final List<Integer> PERIOD_ENDS = List.of(5, 15, 30, 60);

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Spec
    private CommandSpec spec;

    @Option(names = "--tenants", defaultValue = "200", description = "number of tenants (default: ${DEFAULT-VALUE})")
    private int tenantCount;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "nodes of each broker: 1, or 3 with three replicas (default: ${DEFAULT-VALUE})")
    private int nodeCount;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "nats,rabbitmq,echo",
            description = "any of nats, rabbitmq, echo and none (default: ${DEFAULT-VALUE})")
    private Set<String> peers;

    @Option(names = "--before", paramLabel = "CLASSPATH", description = "compare with the nodes of another build too")
    private String before = "";

    @Option(
            names = "--only",
            split = ",",
            defaultValue = "rates,highest",
            description = "any of rates (latency and CPU at --rates), highest, and restart (Sluice's first minute at"
                    + " the first of --rates) (default: ${DEFAULT-VALUE})")
    private Set<String> parts;

    @Option(
            names = "--rates",
            split = ",",
            defaultValue = "2000,10000",
            description = "total messages per second; the warm-up uses them too (default: ${DEFAULT-VALUE})")
    private List<Integer> rates;

    @Option(
            names = "--nats",
            defaultValue = "/usr/sbin/nats-server",
            description = "NATS's program (default: ${DEFAULT-VALUE})")
    private Path natsProgram;

    private final Medians medians = new Medians("single messages of 256 B, confirmed and acked");

    /** Sluice is the first. */
    private final List<Side> sides = new ArrayList<>();

    private final Map<Side, Integer> highestRates = new HashMap<>();

    private final List<String> overloads = new ArrayList<>();

    private record Side(String name, TenantBroker broker, TenantLoad load) {}

    /** Starts a broker with its clients. */
    private interface Starter {
        TenantBroker start(TenantLoad load) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        check();
        try {
            startAll();
            if (parts.contains("rates") || parts.contains("highest")) {
                warmUp();
            }
            for (int run = 0; run < options.runs(); run++) {
                measure(run);
            }
        } finally {
            for (Side side : sides) {
                side.broker.close();
            }
        }
        Report.print(
                medians,
                Bed.title(nodeCount) + tenantCount + " tenants; each message arrived once and in order.\n"
                        + overloads.stream().map(line -> line + "\n").collect(Collectors.joining())
                        + sides.stream()
                                .map(side -> "- " + side.name + ": " + side.broker.terms())
                                .collect(Collectors.joining("\n")));
        return 0;
    }

    private void check() {
        require(nodeCount == 1 || nodeCount == 3, "--nodes is " + nodeCount + ": give 1 or 3");
        require(tenantCount > 0 && tenantCount <= MAX_TENANTS, "--tenants must be 1 to " + MAX_TENANTS);
        require(PEERS.containsAll(peers), "--peers is " + peers + ": choose among " + PEERS);
        require(PARTS.containsAll(parts), "--only is " + parts + ": choose among " + PARTS);
        require(nodeCount == 1 || !parts.contains("restart"), "--only restart needs --nodes 1");
        require(options.runs() > 0 && options.seconds() > 0, "--runs and --seconds must be 1 or more");
        require(!rates.isEmpty() && rates.stream().allMatch(rate -> rate > 0), "each of --rates must be 1 or more");
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    private void startAll() throws Exception {
        startSluice("Sluice", "");
        if (!before.isEmpty()) {
            startSluice("before", before);
        }
        if (peers.contains("nats")) {
            start("NATS", load -> new NatsTenants(new NatsBroker(natsProgram, options, nodeCount, tenantCount), load));
        }
        if (peers.contains("rabbitmq")) {
            start("RabbitMQ", load -> new RabbitTenants(new RabbitBroker(options, nodeCount), load));
        }
        if (peers.contains("echo")) {
            start("echo", load -> new EchoTenants(options, load));
        }
    }

    private void startSluice(String name, String classPath) throws Exception {
        LocalCluster.Spec nodes = new LocalCluster.Spec(Cluster.node(options, name, classPath), nodeCount, 0);
        start(name, load -> new SluiceTenants(Cluster.start(nodes), load));
    }

    private void start(String name, Starter starter) throws Exception {
        Report.progress("starting " + name + " with " + tenantCount + " tenants");
        TenantLoad load = new TenantLoad(tenantCount);
        sides.add(new Side(name, starter.start(load), load));
    }

    /** The peers have no optimising compiler to wait for, but their clients do. */
    private void warmUp() throws Exception {
        for (Side side : sides) {
            Warmup.Load round = seconds -> {
                long endNs = System.nanoTime() + seconds * 1_000_000_000L;
                for (int step = 0; System.nanoTime() < endNs; step++) {
                    trial("warm-up, ", side, rates.get(step % rates.size()), 2);
                }
            };
            if (side.broker instanceof SluiceTenants) {
                warmup.run(round);
            } else {
                round.run(2 * options.seconds());
            }
        }
    }

    private void measure(int run) throws Exception {
        List<Side> order = new ArrayList<>(sides);
        if (run % 2 == 1) {
            Collections.reverse(order);
        }
        for (int rate : parts.contains("rates") ? rates : List.<Integer>of()) {
            compareAt(rate, order);
        }
        if (parts.contains("highest")) {
            medians.beginRun();
            for (Side side : order) {
                int first = highestRates.getOrDefault(side, Collections.max(rates));
                highestRates.put(side, RateSearch.highest(first, rate -> passes(side, rate)));
            }
            add("highest rate with a p99 under 25 ms", side -> highestRates.getOrDefault(side, 0), Medians::rate);
        }
        for (Side side : parts.contains("restart") ? order : List.<Side>of()) {
            if (side.broker instanceof SluiceTenants sluice) {
                firstMinute(side, sluice);
            }
        }
    }

    /** One stall of the machine can spoil a trial, so a rate gets a second one unless it is far too high. */
    private boolean passes(Side side, int rate) throws Exception {
        TenantLoad.Result first = trial("", side, rate, options.seconds());
        boolean isClose = first.keptUp() && first.p50Ns() < MAX_P99_NS / 2;
        return meetsLimit(first) || isClose && meetsLimit(trial("again, ", side, rate, options.seconds()));
    }

    private static boolean meetsLimit(TenantLoad.Result result) {
        return result.keptUp() && result.p99Ns() < MAX_P99_NS;
    }

    private static TenantLoad.Result trial(String phase, Side side, int rate, int seconds) throws Exception {
        return shown(phase, side, rate, side.load.run(side.broker, rate, seconds));
    }

    private static TenantLoad.Result shown(String phase, Side side, int rate, TenantLoad.Result result) {
        Report.progress(phase + side.name + " at " + Medians.rate(rate) + ": p50 " + Medians.millis(result.p50Ns())
                + ", p99 " + Medians.millis(result.p99Ns()) + ", server " + Medians.micros(result.serverNs())
                + ", clients " + Medians.micros(result.clientNs()) + ", compilers "
                + Medians.percent(result.compilerPart()) + (result.keptUp() ? "" : ", overloaded"));
        return result;
    }

    private void compareAt(int rate, List<Side> order) throws Exception {
        medians.beginRun();
        Map<Side, TenantLoad.Result> results = new HashMap<>();
        for (Side side : order) {
            results.put(side, shown("", side, rate, side.load.runCounted(side.broker, rate, options.seconds())));
        }
        String at = "at " + Medians.rate(rate) + ", ";
        add(at + "p50", of(results, TenantLoad.Result::p50Ns), Medians::millis);
        add(at + "p99", of(results, TenantLoad.Result::p99Ns), Medians::millis);
        add(at + "server CPU per message", of(results, TenantLoad.Result::serverNs), Medians::micros);
        add(at + "server's JIT compilers beside that", of(results, TenantLoad.Result::compilerPart), Medians::percent);
        add(at + "clients' CPU per message", of(results, TenantLoad.Result::clientNs), Medians::micros);
        add(at + "server's wake-ups per message", of(results, TenantLoad.Result::wakeUps), Medians::plain);
        for (Side side : sides) {
            if (!Objects.requireNonNull(results.get(side)).keptUp()) {
                overloads.add(
                        side.name + " could not sustain " + Medians.rate(rate) + ", so that trial has no results.");
            }
        }
        results.forEach((side, result) -> result.counts()
                .forEach(
                        (name, count) -> medians.add(at + name + " per message: " + side.name, count, Medians::plain)));
    }

    private static ToDoubleFunction<Side> of(
            Map<Side, TenantLoad.Result> results, ToDoubleFunction<TenantLoad.Result> figure) {
        return side -> {
            TenantLoad.Result result = Objects.requireNonNull(results.get(side));
            return result.keptUp() ? figure.applyAsDouble(result) : Double.NaN;
        };
    }

    /** Adds each side's figure, and Sluice's ratio to each other side whose figure is above 0. NaN is no figure. */
    private void add(String name, ToDoubleFunction<Side> figure, DoubleFunction<String> format) {
        for (int i = 0; i < sides.size(); i++) {
            double value = figure.applyAsDouble(sides.get(i));
            if (!Double.isNaN(value)) {
                medians.add(name + ": " + sides.get(i).name, value, format);
            }
            double ratio = figure.applyAsDouble(sides.get(0)) / value;
            if (i > 0 && Double.isFinite(ratio)) {
                medians.add(name + ": Sluice ÷ " + sides.get(i).name, ratio, Medians::plain);
            }
        }
    }

    /** The load before the restart warms the clients, and is what a node can learn from for its next start. */
    private void firstMinute(Side side, SluiceTenants sluice) throws Exception {
        int rate = rates.get(0);
        trial("before the restart, ", side, rate, options.seconds());
        medians.beginRun();
        medians.add("start, until ready: " + side.name, sluice.restart(), Medians::millis);
        int begin = 0;
        for (int end : PERIOD_ENDS) {
            String period = "seconds " + begin + " to " + end + " after a restart, ";
            TenantLoad.Result result = trial(period, side, rate, end - begin);
            if (!result.keptUp()) {
                overloads.add(period + side.name + " fell a second behind, so the later periods began early.");
            }
            medians.add(period + "p50: " + side.name, result.p50Ns(), Medians::millis);
            medians.add(period + "p99: " + side.name, result.p99Ns(), Medians::millis);
            medians.add(period + "server CPU per message: " + side.name, result.serverNs(), Medians::micros);
            medians.add(period + "compilers, of one core: " + side.name, result.compilerPart(), Medians::percent);
            begin = end;
        }
    }
}
