package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration that comes with the distribution. */
class ExampleConfigTest {
    @TempDir
    private Path dir;

    @Test
    void exampleLoadsAsItStands() throws Exception {
        SluiceConfig config = load(example());

        assertThat(config.node().data()).isEqualTo(Path.of("/var/lib/sluice/data"));
        assertThat(config.cluster().nodes()).isEmpty();
    }

    @Test
    void everySettingThatIsOffLoadsWhenItIsSet() throws Exception {
        for (String file : List.of("cluster.secret", "n1.pem", "n1.key", "ca.pem")) {
            Files.createFile(dir.resolve(file));
        }
        String all = example().replaceAll("(?m)^( *)#(?=[a-zA-Z]+:)", "$1").replace("/etc/sluice", dir.toString());

        SluiceConfig config = load(all);

        assertThat(all).doesNotContainPattern("(?m)^ *#[^ \n]");
        assertThat(config.cluster().nodes()).hasSize(3);
        assertThat(config.admin().host()).isEqualTo("127.0.0.1");
    }

    private static String example() throws IOException {
        return Files.readString(Path.of("..", "deploy", "sluice.yaml"));
    }

    private SluiceConfig load(String yaml) throws Exception {
        Path file = Files.writeString(dir.resolve("sluice.yaml"), yaml);
        return new ConfigLoader()
                .load(file, Map.of(), List.of(), ProcessResources.ofHeap(512 << 20))
                .config();
    }
}
