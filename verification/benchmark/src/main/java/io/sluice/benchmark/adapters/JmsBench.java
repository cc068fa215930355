package io.sluice.benchmark.adapters;

import io.sluice.benchmark.brokers.ArtemisBroker;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.ThreadFigures;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import jakarta.jms.ConnectionFactory;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.apache.qpid.jms.JmsConnectionFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node and one Artemis in turn, with Qpid JMS. */
@Command(
        name = "jms",
        description = {
            "Compare AMQP 1.0 with Artemis: asynchronous sends, synchronous sends and transactions.",
            "First run ./mvnw -f verification/benchmark/peers/artemis.xml."
        })
public final class JmsBench implements Callable<Integer> {
    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--journal-timeout-ns",
            defaultValue = "" + ArtemisBroker.JOURNAL_TIMEOUT_NS,
            description = "journal-buffer-timeout of Artemis (default: ${DEFAULT-VALUE})")
    private int journalTimeoutNs;

    private final Medians medians = new Medians("Qpid JMS, 256 B, persistent, confirmed and acked");

    private record Rival(String name, ConnectionFactory connections, ProcessHandle process) {
        long cpuNs() {
            return ThreadFigures.totalCpuNs(process);
        }
    }

    @Override
    public Integer call() throws Exception {
        try (ArtemisBroker artemis = new ArtemisBroker(options, journalTimeoutNs);
                Server server = Server.start(options, List.of("--amqp-port=0"))) {
            URI url = URI.create(RabbitBench.onboard(server, "jms"));
            Rival ours = new Rival(
                    "Sluice",
                    new JmsConnectionFactory(
                            "jms",
                            url.getUserInfo().split(":", 2)[1],
                            "amqp://" + server.node().address("amqp")),
                    ProcessHandle.of(server.node().pid()).orElseThrow());
            Rival theirs =
                    new Rival("Artemis", new JmsConnectionFactory("jms", "none", artemis.url()), artemis.process());
            for (Rival rival : List.of(theirs, ours)) {
                warmup.run(seconds -> {
                    for (JmsLoad.Sends sends : JmsLoad.Sends.values()) {
                        new JmsLoad(sends).run(rival.connections, seconds / JmsLoad.Sends.values().length);
                    }
                });
            }
            for (int run = 1; run <= options.runs(); run++) {
                medians.beginRun();
                for (JmsLoad.Sends sends : JmsLoad.Sends.values()) {
                    String figure = sends.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": ";
                    medians.add(
                            figure + "Sluice ÷ Artemis",
                            measure(figure, ours, sends) / measure(figure, theirs, sends),
                            Medians::plain);
                }
            }
        }
        Report.print(medians, "the clients share the machine with the broker");
        return 0;
    }

    private double measure(String figure, Rival rival, JmsLoad.Sends sends) throws Exception {
        long cpuNs = rival.cpuNs();
        long clientNs = ThreadFigures.totalCpuNs(ProcessHandle.current());
        JmsLoad.Moved moved = new JmsLoad(sends).run(rival.connections, options.seconds());
        medians.add(figure + rival.name, moved.perSecond(), Medians::rate);
        medians.add(
                figure + rival.name + ", µs of CPU per message",
                (rival.cpuNs() - cpuNs) / 1e3 / moved.count(),
                Medians::plain);
        medians.add(
                figure + rival.name + ", µs of CPU per message in the clients",
                (ThreadFigures.totalCpuNs(ProcessHandle.current()) - clientNs) / 1e3 / moved.count(),
                Medians::plain);
        Report.progress(figure + rival.name + " " + Medians.rate(moved.perSecond()));
        return moved.perSecond();
    }
}
