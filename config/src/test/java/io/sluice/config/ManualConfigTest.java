package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each node configuration in the manual loads, and passes the checks that a node makes of its settings at the start.
 * Such an example is a block that is fenced as {@code yaml sluice.yaml}. {@link ExampleConfigTest} loads the
 * configuration that comes with the distribution.
 */
class ManualConfigTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^ *```yaml sluice\\.yaml\n(.*?)^ *```");
    private static final Pattern NAMED_FILE = Pattern.compile("/etc/sluice/([\\w.-]+)");

    /** A YAML key and the first key below it, in block style or in flow style. */
    private static final Pattern NESTED_KEY = Pattern.compile("(?m)^ *(\\w+):(?=(?:\\s|#.*)++\\{?(\\w+):)");

    @TempDir
    private Path dir;

    static List<Named<String>> examples() throws IOException {
        List<Named<String>> examples = new ArrayList<>();
        for (Path page : pages()) {
            EXAMPLE.matcher(Files.readString(page))
                    .results()
                    .forEach(
                            block -> examples.add(Named.of(ROOT.relativize(page).toString(), block.group(1))));
        }
        return examples;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("examples")
    void anExampleLoadsWithoutWarnings(String yaml) throws Exception {
        assertThat(load(yaml).warnings()).isEmpty();
    }

    @Test
    void everyNodeConfigurationIsMarkedAsOne() throws IOException {
        for (Path page : pages()) {
            assertThat(unmarkedSettings(Files.readString(page)))
                    .as("settings in %s: put them into a block that begins with ```yaml sluice.yaml", page)
                    .isEmpty();
        }
    }

    @Test
    void findsAClusterOnSeveralMachinesWithoutTls() {
        String yaml = """
                cluster:
                  host: 10.0.0.1
                  nodes: [n1=10.0.0.1:7612, n2=10.0.0.2:7612, n3=10.0.0.3:7612]
                  secretKey: /etc/sluice/cluster.secret
                node:
                  id: n1
                """;

        assertThatThrownBy(() -> load(yaml))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("a mistake", "cluster.host", "without TLS");
    }

    @Test
    void findsSettingsOutsideAMarkedBlock() {
        assertThat(unmarkedSettings("""
                ```yaml
                gateway:        # for clients
                  tls: {cert: a.pem}
                amqp: {port: 5672}
                ```

                    cluster:
                      host: 10.0.0.1

                ```yaml sluice.yaml
                node:
                  id: n1
                ```

                ```yaml
                tenant: acme
                groups:
                  - name: orders
                ```
                """)).containsExactly("gateway.tls", "amqp.port", "cluster.host");
    }

    private static List<Path> pages() throws IOException {
        Path docs = ROOT.resolve("docs");
        try (Stream<Path> files = Files.walk(docs)) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), files.sorted())
                    .filter(file -> file.toString().endsWith(".md") && !file.startsWith(docs.resolve("adr")))
                    .toList();
        }
    }

    /** Returns the settings that a page shows as YAML outside its marked examples. */
    private static List<String> unmarkedSettings(String page) {
        return NESTED_KEY
                .matcher(EXAMPLE.matcher(page).replaceAll(""))
                .results()
                .map(keys -> keys.group(1) + "." + keys.group(2))
                .filter(path -> SettingSpec.all().stream().anyMatch(spec -> (spec.path() + ".").startsWith(path + ".")))
                .toList();
    }

    /** Loads an example, with empty files in place of those that it names in {@code /etc/sluice}. */
    private LoadedConfig load(String yaml) throws IOException, ConfigException {
        for (MatchResult file : NAMED_FILE.matcher(yaml).results().toList()) {
            Files.writeString(dir.resolve(file.group(1)), "");
        }
        Path file = Files.writeString(dir.resolve("sluice.yaml"), yaml.replace("/etc/sluice", dir.toString()));
        return new ConfigLoader().load(file, Map.of(), List.of(), ProcessResources.ofHeap(512 << 20));
    }
}
