package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.isolation.IsolationOptions;
import io.sluice.benchmark.isolation.IsolationReport;
import io.sluice.benchmark.isolation.IsolationRun;
import io.sluice.benchmark.isolation.attack.AttackKind;
import io.sluice.local.JvmOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code ./sluice bench isolation} works: attacks get through, a node that ends is noticed and started again. Says
 * nothing about times.
 */
@Timeout(240)
class IsolationIT {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationIT.class);

    @TempDir
    Path folder;

    private final List<ProcessHandle> ofOtherTests =
            ProcessHandle.current().children().toList();

    @Test
    void anAttackThatEndsTheNodeFailsTheRunAndTheOthersAreMeasured() throws Exception {
        IsolationOptions.Server server = new IsolationOptions.Server("512m", folder, JvmOptions.BRIEF, List.of());
        List<List<AttackKind>> rounds = List.of(List.of(AttackKind.PUBLISH_FLOOD), List.of(AttackKind.PRODUCER_CHURN));
        IsolationOptions options = new IsolationOptions(rounds, 1, 1, 1, server);
        IsolationReport report = new IsolationRun(options, this::follow).run();
        LOG.info("{}", String.join("\n", report.table()));
        assertThat(report.passed()).isFalse();
        assertThat(row(report, "publish-flood")).contains("| lived |").contains("messages confirmed");
        assertThat(row(report, "producer-churn")).contains("| **1 ended** |");
        assertThat(row(report, "nobody, afterwards")).contains("| lived |");
        assertThat(report.table()).last().asString().contains("lost 0,");
    }

    /** Ends the node, which was started before the attackers, while the second attack is measured. */
    private void follow(String line) {
        LOG.info(line);
        if (line.startsWith("producer-churn: measuring")) {
            ProcessHandle node = ProcessHandle.current()
                    .children()
                    .filter(child -> !ofOtherTests.contains(child))
                    .min(Comparator.comparing(
                            child -> child.info().startInstant().orElse(Instant.MAX)))
                    .orElseThrow();
            assertThat(node.destroyForcibly()).isTrue();
            node.onExit().join();
        }
    }

    private static String row(IsolationReport report, String name) {
        return report.table().stream()
                .filter(line -> line.startsWith("| " + name + " |"))
                .findFirst()
                .orElse("no row " + name);
    }
}
