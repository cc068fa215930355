package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster as Helm and Compose make it, in namespaces of its own. Needs root. */
class NamedClusterIT {
    private static final String UNSHARE = "unshare --net --mount --pid --fork --kill-child --mount-proc";

    @TempDir
    Path dir;

    @Test
    @Timeout(480)
    void nodesWithNamesOnIpv6FormOneClusterAlsoAfterAddressesChanged() throws Exception {
        int probe = run(List.of("sh", "-c", UNSHARE + " ip link && curl --version"));
        assumeTrue(probe == 0, "needs root on Linux, with iproute2 and curl installed: " + output());
        List<String> command = new ArrayList<>(List.of(UNSHARE.split(" ")));
        command.addAll(List.of("bash", "src/test/resources/named-cluster.sh", dir.toString()));
        command.addAll(NodeProcess.jvm("256m"));
        command.add("io.sluice.app.Main");

        assertThat(run(command)).as("%s", output()).isZero();
    }

    private int run(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
        try {
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }

    private String output() throws Exception {
        return Files.readString(dir.resolve("output"));
    }
}
