package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What platforms do to the variables of a node. */
class VariablesTest {
    @TempDir
    Path dir;

    private LoadedConfig load(String yaml, Map<String, String> environment, String... flags) throws Exception {
        Path file = Files.writeString(dir.resolve("sluice.yaml"), yaml);
        return new ConfigLoader().load(file, environment, List.of(flags), ProcessResources.ofHeap(512L << 20));
    }

    private static Map<String, String> links(String service, String protocol, String host) {
        String name = service.toUpperCase(Locale.ROOT).replace('-', '_');
        String port = name + "_PORT_1883_" + protocol.toUpperCase(Locale.ROOT);
        String address = protocol + "://" + host + ":1883";
        Map<String, String> links = new HashMap<>();
        List.of(name + "_PORT", port, port + "_START", port + "_END").forEach(each -> links.put(each, address));
        List.of(name + "_SERVICE_HOST", port + "_ADDR").forEach(each -> links.put(each, host));
        List.of(name + "_SERVICE_PORT", name + "_SERVICE_PORT_ADMIN_TLS", port + "_PORT", port + "_PORT_START")
                .forEach(each -> links.put(each, "1883"));
        links.put(port + "_PROTO", protocol);
        links.put(name + "_NAME", "/web/" + service);
        links.put(name + "_ENV_SLUICE_HEAP", "1g");
        return links;
    }

    @Test
    void theLinksOfAnyServiceChangeNothing() throws Exception {
        LoadedConfig plain = load("", Map.of());
        List<String> services = List.of(
                "", "-mqtt", "-mqtt-tls", "-admin", "-gateway", "-gateway-tcp", "-cluster", "-cluster-raft", "-tcp");
        for (String service : services) {
            for (Map<String, String> links : List.of(
                    links("sluice" + service, "tcp", "192.0.2.1"), links("sluice" + service, "udp", "[2001:db8::1]"))) {
                assertThat(Variables.clean(links)).isEmpty();
                assertThat(load("", links)).isEqualTo(plain);
            }
        }
    }

    @Test
    void theFileAndFlagsApplyBesideALink() throws Exception {
        Map<String, String> links = links("sluice-mqtt", "tcp", "192.0.2.1");
        assertThat(load("mqtt: {port: 1884}", links).config().mqtt().port()).isEqualTo("1884");
        assertThat(load("", links, "--mqtt-port=1885").config().mqtt().port()).isEqualTo("1885");
    }

    @Test
    void mistakesAreReportedBesideLinks() {
        Map<String, String> environment = links("sluice-mqtt", "tcp", "192.0.2.1");
        environment.put("SLUICE_MQTT_PROT", "1883");
        environment.put("SLUICE_AMQP_PORT", "amqp://broker:5672");
        assertThatThrownBy(() -> load("", environment))
                .hasMessageContainingAll("2 mistakes", "did you mean SLUICE_MQTT_PORT?", "amqp.port");
    }

    @Test
    void lineEndsBlanksAndAByteOrderMarkAreNoPartOfAnyValue() throws Exception {
        Map<String, String> plain = new HashMap<>();
        Map<String, String> wrapped = new HashMap<>();
        for (SettingSpec spec : SettingSpec.all()) {
            String value = spec.rule().secret() ? "secret" : spec.rule().value();
            plain.put(spec.environmentVariable(), value);
            wrapped.put(spec.environmentVariable(), "\uFEFF " + value + " \r\n");
        }
        assertThat(load("", wrapped)).isEqualTo(load("", plain));
    }

    @Test
    void aSecretInTheFileLosesItsLineEndAndOneOfSeveralLinesIsRefusedWithoutItsText() throws Exception {
        assertThat(load("admin:\n  clientSecret: |\n    s3cret\n", Map.of())
                        .config()
                        .admin()
                        .clientSecret())
                .isEqualTo("s3cret");
        assertThatThrownBy(() -> load("", Map.of("SLUICE_ADMIN_CLIENT_SECRET", "s3cret\nmore")))
                .hasMessageContainingAll("admin.clientSecret", "several lines")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void anEmptyVariableIsIgnoredUnlessItClearsASettingOrIdentifiesTheNode() throws Exception {
        LoadedConfig loaded = load(
                "gateway: {tcpPort: 1001}\nnode: {zone: a}",
                Map.of("SLUICE_GATEWAY_TCP_PORT", "", "SLUICE_NODE_ZONE", ""));
        assertThat(loaded.config().gateway().tcpPort()).isEqualTo(1001);
        assertThat(loaded.config().node().zone()).isEmpty();
        assertThat(loaded.warnings()).containsExactly("SLUICE_GATEWAY_TCP_PORT is empty, and is ignored");
        assertThatThrownBy(() -> load(
                        "",
                        Map.of("SLUICE_NODE_ID", "", "SLUICE_NODE_DATA", "", "SLUICE_CLUSTER_HOLD_FORMAT_VERSION", "")))
                .hasMessageContaining("3 mistakes");
    }

    @Test
    void anUnexpandedReferenceIsRefusedAndOnlyWarnedOfInASecret() throws Exception {
        for (String reference : List.of("$(POD_NAME)", "${POD_NAME}")) {
            assertThatThrownBy(() -> load("", Map.of("SLUICE_GATEWAY_ADVERTISED_HOST", reference + ".example.org")))
                    .hasMessageContainingAll("SLUICE_GATEWAY_ADVERTISED_HOST", reference + " was not expanded");
        }
        LoadedConfig loaded = load("", Map.of("SLUICE_ADMIN_TOKEN", "$(HIDDEN)"));
        assertThat(loaded.config().admin().token()).isEqualTo("$(HIDDEN)");
        assertThat(loaded.warnings())
                .singleElement()
                .asString()
                .contains("unexpanded")
                .doesNotContain("HIDDEN");
    }

    @Test
    void aDataDirectoryThatExistsUnderAnOddNameStaysInUse() throws Exception {
        for (String name : List.of("data\r", "$(POD_NAME)")) {
            Path data = Files.createDirectory(dir.resolve(name));
            assertThat(load("", Map.of("SLUICE_NODE_DATA", data.toString()))
                            .config()
                            .node()
                            .data())
                    .isEqualTo(data);
        }
    }

    @Test
    void theTokenFileMayBeMissingOnlyIfTheNodeGeneratesIt() throws Exception {
        Path link = Files.createSymbolicLink(dir.resolve("link"), dir);
        Map<String, String> environment = Map.of("SLUICE_ADMIN_TOKEN_FILE", link + "/new/./admin.token");
        assertThat(load("", environment, "--data=" + dir.resolve("new")).warnings())
                .isEmpty();
        assertThatThrownBy(() -> load("", environment, "--data=" + dir.resolve("other")))
                .hasMessageContainingAll("admin.tokenFile", "is not a file");
    }

    @Test
    void onlyTheVariablesOfSluiceAndS3AreTrimmed() {
        assertThat(Variables.clean(
                        Map.of("AWS_SECRET_ACCESS_KEY", "\uFEFFa\r\n", "SLUICE_KEY", "\uFEFFb\n", "X", "c ")))
                .isEqualTo(Map.of("AWS_SECRET_ACCESS_KEY", "a", "SLUICE_KEY", "b", "X", "c "));
    }

    @Test
    void aPasswordKeepsItsBlanks() {
        assertThat(InputText.withoutLineEnd("\uFEFF pass word \r\n")).isEqualTo(" pass word ");
        assertThat(InputText.withoutLineEnd("\n")).isEqualTo("\n");
    }
}
