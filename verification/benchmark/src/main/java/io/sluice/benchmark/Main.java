package io.sluice.benchmark;

import io.sluice.benchmark.adapters.AdaptersBench;
import io.sluice.benchmark.adapters.JmsBench;
import io.sluice.benchmark.adapters.MqttBench;
import io.sluice.benchmark.adapters.PulsarBench;
import io.sluice.benchmark.adapters.RabbitBench;
import io.sluice.benchmark.adapters.RocketMqBench;
import io.sluice.benchmark.adapters.kafka.KafkaBench;
import io.sluice.benchmark.adapters.sqs.SqsBench;
import io.sluice.benchmark.age.AgeBench;
import io.sluice.benchmark.heap.HeapBench;
import io.sluice.benchmark.isolation.IsolationBench;
import io.sluice.benchmark.limits.LimitsBench;
import io.sluice.benchmark.messaging.LatencyBench;
import io.sluice.benchmark.messaging.PartitionsBench;
import io.sluice.benchmark.messaging.RoundTripBench;
import io.sluice.benchmark.messaging.ScheduledBench;
import io.sluice.benchmark.messaging.ThroughputBench;
import io.sluice.benchmark.messaging.TransactionBench;
import io.sluice.benchmark.messaging.WorkBench;
import io.sluice.benchmark.peers.PeersBench;
import io.sluice.benchmark.platform.ConsoleBench;
import io.sluice.benchmark.platform.IdleBench;
import io.sluice.benchmark.platform.PlatformBench;
import io.sluice.benchmark.queuetypes.FormsBench;
import io.sluice.benchmark.recovery.CrashBench;
import io.sluice.benchmark.recovery.FailoverBench;
import io.sluice.benchmark.sharing.SharingBench;
import io.sluice.benchmark.singlemessages.SingleMessagesBench;
import io.sluice.benchmark.storage.BacklogBench;
import io.sluice.benchmark.storage.CompressionBench;
import io.sluice.benchmark.storage.EncryptionBench;
import io.sluice.benchmark.storage.HistoryBench;
import io.sluice.benchmark.storage.LongStreamBench;
import io.sluice.benchmark.tenants.NeighbourBench;
import io.sluice.benchmark.tenants.TenantsBench;
import io.sluice.protocol.ReleaseVersion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./sluice bench}: the benchmarks whose results stand in docs/reference/performance.md. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        version = ReleaseVersion.LINE,
        description = "Measure a node or a cluster, with each node in its own JVM. The output shows medians beside the"
                + " limits of the machine itself.",
        subcommands = {
            SingleMessagesBench.class,
            ThroughputBench.class,
            LatencyBench.class,
            EncryptionBench.class,
            CompressionBench.class,
            BacklogBench.class,
            LongStreamBench.class,
            PartitionsBench.class,
            TenantsBench.class,
            CrashBench.class,
            FailoverBench.class,
            IdleBench.class,
            PlatformBench.class,
            ConsoleBench.class,
            SqsBench.class,
            RabbitBench.class,
            KafkaBench.class,
            RocketMqBench.class,
            PulsarBench.class,
            MqttBench.class,
            AdaptersBench.class,
            JmsBench.class,
            PeersBench.class,
            WorkBench.class,
            TransactionBench.class,
            FormsBench.class,
            SharingBench.class,
            ScheduledBench.class,
            RoundTripBench.class,
            LimitsBench.class,
            IsolationBench.class,
            HeapBench.class,
            AgeBench.class,
            HistoryBench.class,
            NeighbourBench.class,
            CommandLine.HelpCommand.class
        })
public final class Main implements Runnable {
    @Spec
    private CommandSpec spec;

    public static void main(String[] args) {
        System.getProperties().putIfAbsent("logback.configurationFile", "io/sluice/benchmark/chaos/logback.xml");
        System.exit(new CommandLine(new Main())
                .setExecutionExceptionHandler((failure, line, parsed) -> {
                    line.getErr().println("bench: " + failure);
                    failure.printStackTrace(line.getErr());
                    return 1;
                })
                .execute(args));
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "name a benchmark; --help lists them");
    }
}
