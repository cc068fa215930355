package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.JvmOptions;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import io.sluice.nodes.EmbeddedNodes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What a node says that can't start, and that the one which runs isn't disturbed. */
@Timeout(180)
class StartRefusalIT {
    @TempDir
    Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode running = new TestNode(sluice);

    @Test
    void refusesADataFolderThatAnotherNodeHolds() throws Exception {
        assertRefused(
                NodeLauncher.CHILD, spec(running.local().data(), List.of()), "another node runs on the data directory");
        assertThat(running.local().admin("GET", "/v1/tenants", "")).contains("{");
    }

    @Test
    void refusesAPortThatIsTaken() {
        String taken = running.local().tcp().split(":")[1];

        assertRefused(
                dir.resolve("other"),
                List.of("--tcp-port", taken, "--cluster-name", "other"),
                "gateway.tcpPort " + taken,
                "in use; stop the process that uses the port");
    }

    @Test
    void refusesAWrongConfigurationWithEveryMistakeAndItsSource() {
        assertRefused(
                dir.resolve("wrong"),
                List.of("--log-shards", "99", "--log-level", "loud"),
                "log.shards = \"99\" (flag --log-shards): must be 1 to 64",
                "must be one of error, warn, info, debug");
    }

    @Test
    void endsWhereItsInstallationIsBroken() throws Exception {
        Path broken = dir.resolve("broken");
        Path needed = broken.resolve("io/sluice/gateway/Gateway.class");
        Files.createDirectories(needed.getParent());
        Files.createFile(needed);
        LocalNodeSpec whole = spec(dir.resolve("data"), List.of());

        assertRefused(
                NodeLauncher.CHILD,
                new LocalNodeSpec(
                        broken + File.pathSeparator + whole.classPath(),
                        whole.heap(),
                        whole.data(),
                        whole.jvmFlags(),
                        whole.flags()),
                "ClassFormatError");
    }

    private static void assertRefused(Path data, List<String> flags, String... messages) {
        assertRefused(EmbeddedNodes.LAUNCHER, spec(data, flags), messages);
    }

    private static void assertRefused(NodeLauncher launcher, LocalNodeSpec spec, String... messages) {
        assertThatThrownBy(() ->
                        LocalNode.start(spec, Duration.ofSeconds(90), launcher).kill())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(messages)
                .hasMessageStartingWith("the node ended before it was ready: ");
    }

    private static LocalNodeSpec spec(Path data, List<String> flags) {
        return LocalNodeSpec.of(data, "384m")
                .withJvmFlags(JvmOptions.BRIEF)
                .withFlags(List.of("--log-segment-bytes", "16MB"))
                .withFlags(flags);
    }
}
