package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.JvmOptions;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Faults that need real processes. All cases share one cluster of child JVMs, which is healed before each. */
class ProcessFaultsIT {
    /** Less than the heap, which is the default, so that a smaller flood exceeds a node's memory. */
    static final int DIRECT_MB = 96;

    @RegisterExtension
    static final SluiceExtension sluice = nodes();

    static final TestCluster CLUSTER = new TestCluster(sluice);

    static SluiceExtension nodes() {
        return SluiceExtension.nodes(
                3,
                spec -> spec.withFlags(List.of(TestCluster.LEADERS_STAY))
                        .withJvmFlags(List.of("-XX:MaxDirectMemorySize=" + DIRECT_MB + "m")));
    }

    @BeforeEach
    void heal() throws Exception {
        CLUSTER.heal();
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.launcher", matches = ".+")
    void nodesRunWithTheOptionsOfTheLauncher() throws Exception {
        String[] arguments = ProcessHandle.of(CLUSTER.node(0).pid())
                .flatMap(node -> node.info().commandLine())
                .orElseThrow()
                .split(" ");
        assertThat(arguments)
                .containsSequence(JvmOptions.ofLauncher().toArray(String[]::new))
                .contains("-XX:+ExitOnOutOfMemoryError")
                .doesNotContain("-XX:+UseSerialGC");
    }

    /** Such a line would have another format than the log, and break a pipeline that reads the log as JSON. */
    @Test
    void noLibraryWritesAWarningOutsideTheLogFormat() throws Exception {
        for (LocalNode node : CLUSTER.local().nodes()) {
            assertThat(Files.readAllLines(node.logFile())).noneMatch(line -> line.startsWith("WARNING: "));
        }
    }

    @Nested
    class Kills extends KillCases {}

    @Nested
    class Freezes extends FreezeCases {}
}
