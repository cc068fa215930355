package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.ChaosFault;
import io.sluice.benchmark.chaos.ChaosOptions;
import io.sluice.benchmark.chaos.ChaosOptions.Load;
import io.sluice.benchmark.chaos.ChaosReport;
import io.sluice.benchmark.chaos.ChaosRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A few faults, each once, under the judge of {@code ./sluice chaos}, which does it for longer and with all of them.
 */
@Tag("alone")
@Timeout(600)
class ChaosIT {
    private static final Logger LOG = LoggerFactory.getLogger(ChaosIT.class);

    private static final Load LOAD = new Load(3, 2_000);

    @TempDir
    Path folder;

    @Test
    void nothingIsLostDoubledOrReorderedWhateverHappensToTheNodes() throws Exception {
        ChaosReport report = suffer(List.of(ChaosFault.CUT_CLIENTS, ChaosFault.REST, ChaosFault.POWER_CUT), true);
        assertThat(report.messages())
                .as("messages by kind of client")
                .containsKeys("json-producer", "json-consumer", "small-tenant", "backlog")
                .doesNotContainValue(0L);
    }

    /** Late packets only where network namespaces can be made. */
    @Test
    @Tag("long")
    @Timeout(900)
    void norWithFaultsOfDiskMemoryNetworkAndClockAndAMajorityKilled() throws Exception {
        List<ChaosFault> faults = List.of(
                ChaosFault.DISK_FAILS,
                ChaosFault.LITTLE_MEMORY,
                ChaosFault.DELAY,
                ChaosFault.DISK_SLOW,
                ChaosFault.CLOCK_JUMP,
                ChaosFault.KILL_MAJORITY);
        assertThat(suffer(faults, false).table())
                .contains(ChaosFault.DISK_FAILS.label(), ChaosFault.LITTLE_MEMORY.label())
                .contains(ChaosFault.DISK_SLOW.label(), ChaosFault.KILL_MAJORITY.label());
    }

    private ChaosReport suffer(List<ChaosFault> faults, boolean loopback) throws Exception {
        long seed = Long.getLong("sluice.test.seed", 3);
        ChaosOptions options =
                new ChaosOptions(0, seed, 3, faults, 200, LOAD, "256m", folder.resolve("run"), false, loopback);
        ChaosReport report = new ChaosRun(options, LOG::info).run();
        LOG.info("{}\n{}", report.table(), report.story());
        assertThat(report.passed()).as("%s%n%s", report.table(), report.story()).isTrue();
        return report;
    }
}
