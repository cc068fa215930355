package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.benchmark.chaos.ChaosFault;
import io.sluice.benchmark.chaos.ChaosOptions;
import io.sluice.benchmark.chaos.ChaosOptions.Load;
import io.sluice.benchmark.chaos.ChaosReport;
import io.sluice.benchmark.chaos.ChaosRun;
import io.sluice.local.JvmOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A few faults, each once, under the judge of {@code ./sluice chaos}, which does it for longer and with all of them.
 */
@Tag("alone")
@Timeout(900)
class ChaosIT {
    private static final Logger LOG = LoggerFactory.getLogger(ChaosIT.class);

    private static final Load LOAD = new Load(3, 2_000);

    /**
     * A node that starts after the switch finds encrypted and plain entries in its log. Little memory comes last, where
     * it needs one restart instead of two.
     */
    private static final List<ChaosFault> FAULTS = List.of(
            ChaosFault.CUT_CLIENTS,
            ChaosFault.REST,
            ChaosFault.ADD_PARTITION,
            ChaosFault.MOVE_PARTITIONS,
            ChaosFault.CUT_LEADER,
            ChaosFault.POWER_CUT,
            ChaosFault.KILL_MAJORITY,
            ChaosFault.SWITCH_ENCRYPTION,
            ChaosFault.DISK_FAILS,
            ChaosFault.DELAY,
            ChaosFault.DISK_SLOW,
            ChaosFault.CLOCK_JUMP,
            ChaosFault.LITTLE_MEMORY);

    /** Delays need the kernel's netem, and clock jumps a C compiler. The run says if it leaves them out. */
    @Test
    void nothingIsLostDoubledOrReorderedInAnyFormOrProtocol(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        long seed = Long.getLong("sluice.test.seed", 3);
        ChaosOptions options = new ChaosOptions(
                0, seed, 3, FAULTS, 200, LOAD, "256m", JvmOptions.forNodes(3), folder.resolve("run"), false, false);
        ChaosReport report = new ChaosRun(options, LOG::info).run();
        LOG.info("{}\n{}", report.table(), report.story());

        assertThat(report.passed()).as("%s%n%s", report.table(), report.story()).isTrue();
        assertThat(report.messages())
                .as("messages by kind of traffic")
                .containsKeys("java-producer", "json-producer", "json-consumer", "small-tenant", "backlog")
                .containsKeys("http", "sqs", "amqp-0-9-1", "amqp-1-0", "mqtt", "kafka-producer", "kafka-group")
                .containsKeys("work", "topic", "stream", "state", "transient")
                .containsKeys("partitions-direct", "partitions-forwarded", "partitions-pushed", "partitions-pulled")
                .doesNotContainValue(0L);
        assertThat(report.table())
                .contains("rest", "power-cut", "little-memory", "kill-majority")
                .contains("switch-encryption", "cut-clients", "disk-fails", "disk-slow");
        assumeTrue(
                report.table().contains(ChaosFault.CUT_LEADER.label()),
                "the partition needs network namespaces: run as root on Linux, with iproute2 installed");
    }
}
