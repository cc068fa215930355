package io.sluice.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shell scripts stand in for the nodes of a cluster. */
@Timeout(60)
class NodeStartTest {
    private static final String SERVES = "echo 'ready {}'; exec cat";
    private static final String SILENT = "exec cat";

    @TempDir
    Path data;

    private final List<Process> processes = new ArrayList<>();

    private LocalCluster start(long patienceMs, String... scripts) throws IOException {
        return LocalCluster.start(
                LocalCluster.Spec.of(data, "64m", scripts.length), Duration.ofMillis(patienceMs), (spec, log) -> {
                    processes.add(new ProcessBuilder("sh", "-c", scripts[processes.size()])
                            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start());
                    return processes.get(processes.size() - 1);
                });
    }

    /** {@code ./sluice up} refuses a {@code data} that others can read, once the demo has put its files there. */
    @Test
    void theCreatedParentOfADataDirectoryIsPrivate() throws IOException {
        Path parent = data.resolve("data");
        data = parent.resolve("cluster");
        start(30_000, SERVES, SERVES, SERVES).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(parent)))
                .isEqualTo("rwx------");
    }

    @Test
    void allNodesWaitBeyondThePatienceWhileOneMakesProgress() throws IOException {
        String slow = "for step in a b c d e f g h; do echo $step >&2; sleep 0.25; done; " + SERVES;
        try (LocalCluster cluster = start(1_500, "sleep 2; " + SERVES, slow, SERVES)) {
            assertThat(cluster.nodes()).hasSize(3).allMatch(LocalNode::alive);
        }
    }

    @Test
    void aNodeThatLogsThatItIsStillWorkingHasNoLimit() throws IOException {
        String slow = "for n in $(seq 45); do echo still working after $n s >&2; sleep 0.1; done; " + SERVES;
        try (LocalCluster cluster = start(800, SERVES, slow, SERVES)) {
            assertThat(cluster.nodes()).hasSize(3).allMatch(LocalNode::alive);
        }
    }

    @Test
    void aNodeThatOnlyRepeatsItselfIsNamedWithItsLog() {
        String stuck = "n=0; while :; do n=$((n+1)); echo attempt $n >&2; sleep 0.2; done";
        assertThatThrownBy(() -> start(1_000, SERVES, stuck, SILENT))
                .hasMessageContainingAll(
                        "node n2, node n3 after", "without progress", "see the log " + data.resolve("n2.log"))
                .hasMessageContainingAll(" and " + data.resolve("n3.log"), "node n2:\nattempt 1");
        assertThat(processes).noneMatch(Process::isAlive);
    }

    @Test
    void useOfTheCpuIsProgressUpToALimit() {
        assertThatThrownBy(() -> start(500, "while :; do :; done"))
                .hasMessageStartingWith("gave up on node n1")
                .hasMessageNotContaining("without progress");
    }

    @Test
    void aNodeThatEndsAfterItsReadyLineIsNamedAtOnce() {
        assertThatThrownBy(() -> start(600_000, SILENT, "echo 'ready {}'; sleep 0.2; echo disk full >&2", SILENT))
                .hasMessageStartingWith(
                        "node n2 ended while others were starting: disk full; see the log " + data.resolve("n2.log"));
        assertThat(processes).noneMatch(Process::isAlive);
    }

    @Test
    void aNodeThatEndsStopsTheStartWithItsOwnLastWords() throws IOException {
        Files.writeString(data.resolve("n3.log"), "an earlier start\n");
        assertThatThrownBy(() -> start(600_000, SILENT, SILENT, "printf 'port in use\\n\\tat Main\\n' >&2"))
                .hasMessageStartingWith(
                        "node n3 ended before it was ready: port in use; see the log " + data.resolve("n3.log"))
                .hasMessageNotContaining("an earlier start");
        assertThat(processes).noneMatch(Process::isAlive);
    }
}
