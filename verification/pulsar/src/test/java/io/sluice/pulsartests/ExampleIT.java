package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The manual's example for Pulsar, in a JVM of its own. */
@Isolated("compiling and starting the example takes much CPU time")
@ExtendWith(SluiceExtension.class)
class ExampleIT {
    private static final String TENANT = "example";

    @Test
    void theExampleRuns(LocalCluster cluster, @TempDir Path directory) throws Exception {
        PulsarAccess access = PulsarAccess.make(cluster, TENANT);
        Path output = directory.resolve("output");
        Process example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "../../examples/Pulsar.java",
                        cluster.node(0).address("pulsar"),
                        TENANT,
                        access.token().substring(TENANT.length() + 1))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(example.waitFor(90, SECONDS))
                    .as("the end of the example, which printed: %s", Files.readString(output))
                    .isTrue();
        } finally {
            example.destroyForcibly();
        }
        assertThat(output).content().contains("received order 4711");
        assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + TENANT + "/events?kind=setting-ignored", ""))
                .doesNotContain("has no effect");
    }
}
