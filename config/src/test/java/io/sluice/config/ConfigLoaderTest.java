package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigLoaderTest {
    private static final long HEAP_BYTES = 512L << 20;

    @TempDir
    Path dir;

    @Test
    void defaultsFitEachOtherAndAHeapOf512MB() throws Exception {
        LoadedConfig loaded = load("", Map.of());

        assertThat(loaded.config().log().segmentBytes()).isEqualTo(32 << 20);
        assertThat(loaded.config().gateway().heartbeatMs()).isEqualTo(15_000);
        assertThat(loaded.config().cluster().nodes()).isEmpty();
        assertThat(loaded.sources()).containsEntry("gateway.tcpPort", "default");
    }

    @Test
    void refusesAPublicUrlWithoutASchemeOrWithAPath() {
        for (String url : List.of("sqs.example.com", "https://example.com/sqs")) {
            assertThat(refused("", Map.of("SLUICE_SQS_PUBLIC_URL", url))).hasMessageContaining("must match");
        }
    }

    @Test
    void laterSourcesWinAndAreNamed() throws Exception {
        String yaml = "gateway:\n  tcpPort: 1001\n  httpPort: 1002\nlogging:\n  level: warn\n";
        LoadedConfig loaded = load(
                yaml,
                Map.of("SLUICE_GATEWAY_TCP_PORT", "2001", "SLUICE_GATEWAY_HTTP_PORT", "2002"),
                "--tcp-port",
                "3001");

        assertThat(loaded.config().gateway().tcpPort()).isEqualTo(3001);
        assertThat(loaded.config().gateway().httpPort()).isEqualTo(2002);
        assertThat(loaded.sources())
                .containsEntry("gateway.tcpPort", "flag --tcp-port")
                .containsEntry("gateway.httpPort", "environment variable SLUICE_GATEWAY_HTTP_PORT")
                .containsEntry("logging.level", file() + ":5");
    }

    @Test
    void takesUnitsListsAndBothFormsOfFlags() throws Exception {
        String yaml = """
            node: {id: a}
            cluster:
              nodes: ["b=10.0.0.2:7612", "a=127.0.0.1:7612", "c=10.0.0.3:7612:7777:8888"]
            log:
              segmentBytes: 128 MiB
            groups:
              producerExpiryMs: 2h
            """;
        SluiceConfig config = load(yaml, Map.of("SLUICE_GATEWAY_HEARTBEAT_MS", "2_500"), "--log-snapshot-log-bytes=2GB")
                .config();

        assertThat(config.cluster().members())
                .containsExactly(
                        new SluiceConfig.Member("a", "127.0.0.1", 7612, 7614, 7613),
                        new SluiceConfig.Member("b", "10.0.0.2", 7612, 7614, 7613),
                        new SluiceConfig.Member("c", "10.0.0.3", 7612, 7777, 8888));
        assertThat(config.log().segmentBytes()).isEqualTo(128 << 20);
        assertThat(config.groups().producerExpiryMs()).isEqualTo(7_200_000);
        assertThat(config.gateway().heartbeatMs()).isEqualTo(2_500);
        assertThat(config.log().snapshotLogBytes()).isEqualTo(2L << 30);
    }

    @Test
    void reportsEveryMistakeAtOnceWithItsPlaceAndWhatIsAllowed() {
        String yaml = """
            gateway:
              tcpPrt: 1
              maxFrameBytes: 4 parsecs
            log:
              shards: 65
              batchBytes: {a: b}
            logging: loud
            """;
        ConfigException e = refused(yaml, Map.of("SLUICE_LOGGING_FORMAT", "xml"), "--htp-port", "1", "--raft-port");

        assertThat(e.getMessage().lines().skip(1))
                .containsExactlyInAnyOrder(
                        "  - gateway.tcpPrt (" + file() + ":2): is not a setting; did you mean tcpPort?",
                        "  - gateway.maxFrameBytes = \"4 parsecs\" (" + file()
                                + ":3): must be a size such as 512, 64KB, 64MB or 1GB (1KB is 1,024 bytes), 64KB to"
                                + " 128MB",
                        "  - log.shards = \"65\" (" + file() + ":5): must be 1 to 64",
                        "  - log.batchBytes (" + file() + ":6): must be a plain value",
                        "  - logging (" + file() + ":7): must contain keys and values",
                        "  - logging.format = \"xml\" (environment variable SLUICE_LOGGING_FORMAT): must be one of"
                                + " text, json",
                        "  - --htp-port (flag): is not a flag; did you mean --http-port?",
                        "  - --raft-port (flag): needs a value");
    }

    @Test
    void neverPrintsASecretInAMessage() {
        ConfigException e = refused("admin:\n  token: [s3cret, b]\n", Map.of());

        assertThat(e).hasMessageContaining("admin.token").hasMessageNotContaining("s3cret");
    }

    @Test
    void checksRelationsBetweenLimits() {
        ConfigException e = refused(
                "log: {maxEntryBytes: 4MB, segmentBytes: 6MB, batchBytes: 8MB}\n"
                        + "gateway: {maxFrameBytes: 4MB, maxPrefetchBytes: 1MB}",
                Map.of());

        assertThat(e)
                .hasMessageContaining("log.maxEntryBytes")
                .hasMessageContaining("must be at least 4160KB (gateway.maxFrameBytes + 64KB");
        assertThat(e.problems())
                .extracting(ConfigProblem::path)
                .containsExactlyInAnyOrder(
                        "log.maxEntryBytes", "log.segmentBytes", "log.maxEntryBytes", "gateway.maxPrefetchBytes");
    }

    @Test
    void refusesPortsThatMeetUnlessAnyIsTaken() throws Exception {
        ConfigException e = refused("gateway: {tcpPort: 9000, host: 0.0.0.0}\ncluster: {raftPort: 9000}", Map.of());
        assertThat(e).hasMessageContaining("cluster.raftPort").hasMessageContaining("taken by gateway.tcpPort");

        load("gateway: {tcpPort: 0, httpPort: 0}\ncluster: {raftPort: 0, busPort: 0, gridPort: 0}", Map.of());
    }

    @Test
    void refusesHalfATlsSettingAndUnreadableFiles() {
        assertThat(refused("gateway: {tls: {cert: nowhere.pem}}", Map.of()).problems())
                .extracting(ConfigProblem::path)
                .containsExactlyInAnyOrder("gateway.tls.key", "gateway.tls.cert");
    }

    @Test
    void namesEachFileThatTlsBetweenNodesMisses() {
        assertThat(refused("cluster: {tls: {cert: nowhere.pem}}", Map.of()).problems())
                .extracting(ConfigProblem::path)
                .containsExactlyInAnyOrder("cluster.tls.key", "cluster.tls.ca", "cluster.tls.cert");
    }

    @Test
    void refusesAnOpenClusterHostWithoutTlsUnlessToldSo() throws Exception {
        assertThat(refused("cluster: {host: 10.0.0.5}", Map.of()))
                .hasMessageContaining("cluster.host")
                .hasMessageContaining("cluster.tls.cert")
                .hasMessageContaining("cluster.insecure: true");
        assertThat(load("cluster: {host: 10.0.0.5, insecure: true}", Map.of())
                        .config()
                        .cluster()
                        .allowsInsecure())
                .isTrue();
        assertThat(load("cluster: {host: 127.0.1.9}", Map.of())
                        .config()
                        .cluster()
                        .allowsInsecure())
                .isFalse();
    }

    @Test
    void comparesCachesWithTheHeapAndShowsTheNumbers() {
        ConfigException e = refused("log: {tailCacheBytes: 128MB}", Map.of());

        assertThat(e).hasMessageContaining("heap of 512MB").hasMessageContaining("= 384MB");
    }

    @Test
    void connectionsFollowTheHeapAndTheLimitOfOpenFilesUnlessTheyAreSet() throws Exception {
        LoadedConfig plain = load("", Map.of());
        assertThat(plain.config().gateway().maxConnections()).isEqualTo(8_192);
        assertThat(plain.sources().get("gateway.maxConnections")).contains("heap of 512 MB");
        LoadedConfig small = withOpenFiles(4_000);
        assertThat(small.config().gateway().maxConnections()).isEqualTo(3_000);
        assertThat(small.sources().get("gateway.maxConnections")).contains("limit of 4000 open files");
        assertThat(withOpenFiles(4_000, "--gateway-max-connections", "3000")
                        .sources()
                        .get("gateway.maxConnections"))
                .contains("flag");
    }

    @Test
    void lowersConnectionsThatTheLimitOfOpenFilesDoesNotAllow() throws Exception {
        LoadedConfig lowered = withOpenFiles(20_000, "--gateway-max-connections", "20000");

        assertThat(lowered.config().gateway().maxConnections()).isEqualTo(17_000);
        assertThat(lowered.warnings()).singleElement().asString().contains("from 20000 to 17000", "ulimit -n");
        assertThat(withOpenFiles(20_000, "--gateway-max-connections", "17000").warnings())
                .isEmpty();
    }

    @Test
    void warnsOfSettingsThatHaveNoEffectAnyMore() throws Exception {
        LoadedConfig loaded = load(
                "gateway:\n  maxInFlightBytesPerConnection: 4MB\n",
                Map.of("SLUICE_GATEWAY_MAX_IN_FLIGHT_BYTES_PER_TENANT", "16MB"));

        assertThat(loaded.config()).isEqualTo(load("", Map.of()).config());
        assertThat(loaded.warnings())
                .hasSize(2)
                .allSatisfy(warning -> assertThat(warning).contains("no effect", "gateway.clientMemoryPercent"));
    }

    @Test
    void warnsThatACapitalMMeansMinutes() throws Exception {
        LoadedConfig loaded = load("groups: {producerExpiryMs: 6M}", Map.of());

        assertThat(loaded.config())
                .isEqualTo(load("groups: {producerExpiryMs: 6m}", Map.of()).config());
        assertThat(loaded.warnings())
                .singleElement()
                .asString()
                .contains("groups.producerExpiryMs", "6M is read as minutes");
    }

    private static LoadedConfig withOpenFiles(long most, String... flags) throws ConfigException {
        return new ConfigLoader()
                .load(null, Map.of(), List.of(flags), new ProcessResources(HEAP_BYTES, HEAP_BYTES, most));
    }

    @Test
    void refusesProxiesThatAreNoAddresses() throws Exception {
        assertThat(load("gateway: {proxies: [10.0.0.0/8, '2001:db8::/32', 192.0.2.1]}", Map.of())
                        .config()
                        .gateway()
                        .proxies())
                .hasSize(3);
        assertThat(refused("gateway: {proxies: [10.0.0.0/33]}", Map.of())).hasMessageContaining("32 bits");
        assertThat(refused("gateway: {proxies: [10.0.0.300]}", Map.of())).hasMessageContaining("neither an address");
        assertThat(refused("gateway: {proxies: [balancer]}", Map.of())).hasMessageContaining("must match");
    }

    @Test
    void takesOriginsAsBrowsersSendThem() throws Exception {
        assertThat(load("", Map.of()).config().gateway().allowedOrigins()).isEmpty();
        for (String origins : List.of("*", "https://shop.example.org,http://[::1]:5173,capacitor://localhost")) {
            assertThat(load("", Map.of("SLUICE_GATEWAY_ALLOWED_ORIGINS", origins))
                            .config()
                            .gateway()
                            .allowedOrigins())
                    .containsExactly(origins.split(","));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://shop.example/          | write https://shop.example
            https://Shop.example:443/cart  | write https://shop.example
            shop.example                   | is not an origin
            null                           | is not an origin
            https://a.example https://b.io | is not an origin
            http://localhost:99999         | is not an origin
            htps://shop.example            | unknown scheme
            https://*.example.org          | has a wildcard
            https://shop.example,*         | has a wildcard
            """)
    void refusesAMistypedOrigin(String origins, String remedy) {
        assertThat(refused("", Map.of("SLUICE_GATEWAY_ALLOWED_ORIGINS", origins)))
                .hasMessageContainingAll("gateway.allowedOrigins", remedy);
    }

    @Test
    void refusesANodeListWithoutThisNode() {
        assertThat(refused("cluster: {nodes: ['b=h:1', 'b=h:2', 'c=h:3']}", Map.of())
                        .problems())
                .hasSize(2);
        assertThat(refused("cluster: {nodes: ['n1:7612']}", Map.of())).hasMessageContaining("each item must match");
    }

    @Test
    void refusesTwoNodesAndAListThatSaysAnotherPortForThisOne() {
        assertThat(refused("cluster: {nodes: ['n1=h:7612', 'n2=h:7612']}", Map.of()))
                .hasMessageContaining("names two nodes");
        assertThat(refused("cluster: {nodes: ['n1=h:1', 'n2=h:2', 'n3=h:3']}", Map.of()))
                .hasMessageContaining("cluster.raftPort is 7612");
    }

    @Test
    void defaultsFitAHeapOf320Megabytes() throws Exception {
        ProcessResources small = ProcessResources.ofHeap(320L << 20);
        assertThat(new ConfigLoader().load(null, Map.of(), List.of(), small).config())
                .isNotNull();
    }

    @Test
    void refusesClientMemoryThatHoldsTooFewLargeFramesOrMoreThanTheDirectMemory() {
        assertThat(refused("gateway: {clientMemoryPercent: 5}", Map.of()))
                .hasMessageContaining("gateway.clientMemoryPercent")
                .hasMessageContaining("half of it is 12MB")
                .hasMessageContaining("gateway.maxFrameBytes = 16MB");
        ProcessResources littleDirect = new ProcessResources(HEAP_BYTES, 64L << 20, Long.MAX_VALUE);
        ConfigException e = catchThrowableOfType(
                ConfigException.class, () -> new ConfigLoader().load(null, Map.of(), List.of(), littleDirect));
        assertThat(e).hasMessageContaining("direct memory of 64MB").hasMessageContaining("MaxDirectMemorySize");
    }

    @Test
    void refusesBrokenYamlAndMissingFiles() {
        assertThat(refused("gateway: [", Map.of())).hasMessageContaining("is not valid YAML");
        assertThat(refused("gateway: !!java.net.URL {a: b}", Map.of())).hasMessageContaining("gateway.a");
        ConfigException e = catchThrowableOfType(
                ConfigException.class,
                () -> new ConfigLoader()
                        .load(dir.resolve("none.yaml"), Map.of(), List.of(), ProcessResources.ofHeap(HEAP_BYTES)));
        assertThat(e).hasMessageContaining("can't be read: there is no such file");
    }

    @Test
    void refusesMisspeltEnvironmentVariablesAndLeavesThoseOfOthersAlone() throws Exception {
        assertThat(refused(
                        "", Map.of("SLUICE_GATEWAY_TCP_PROT", "1", "SLUICE_TCP_PORT", "1", "SLUICE_LOG_NONSENSE", "1")))
                .hasMessageContaining("3 mistakes")
                .hasMessageContaining("SLUICE_GATEWAY_TCP_PROT (environment variable): is not a setting; did you mean"
                        + " SLUICE_GATEWAY_TCP_PORT?")
                .hasMessageContaining("SLUICE_TCP_PORT (environment variable): is not a setting; did you mean"
                        + " SLUICE_GATEWAY_TCP_PORT?")
                .hasMessageContaining("SLUICE_LOG_NONSENSE (environment variable): is not a setting");
        var unused = load(
                "",
                Map.of(
                        "SLUICE_GATEWAY_SERVICE_HOST", "10.0.0.1",
                        "SLUICE_GATEWAY_SERVICE_PORT_TCP", "7610",
                        "SLUICE_GATEWAY_PORT", "tcp://10.0.0.1:7610",
                        "SLUICE_GATEWAY_PORT_7610_TCP_ADDR", "10.0.0.1",
                        "SLUICE_HEAP", "1g",
                        "SLUICE_VERSION", "7"));
    }

    @Test
    void refusesAKeyThatStandsTwice() {
        assertThat(refused("gateway: {tcpPort: 1}\nnode:\n  id: a\n  id: b\ngateway: {tcpPort: 2}", Map.of()))
                .hasMessageContaining("2 mistakes")
                .hasMessageMatching("(?s).*node.id \\(\\S+:4\\): is set at \\S+:3 already: keep one.*")
                .hasMessageMatching("(?s).*gateway \\(\\S+:5\\): is set at \\S+:1 already.*");
    }

    @Test
    void printsWhatIsInForceAndReadsItBack() throws Exception {
        LoadedConfig loaded = load(
                "cluster:\n  nodes: [\"n1=127.0.0.1:7612\"]\nnode: {data: \"a b\"}",
                Map.of("SLUICE_ADMIN_TOKEN", "s3cret"));
        String printed = new ConfigPrinter(loaded).print();

        assertThat(printed)
                .contains("  tcpPort: 7610 ")
                .contains("    cert: \"\"")
                .contains("  maxEntryBytes: 5MB ")
                .contains("  token: \"***\"")
                .contains("# environment variable SLUICE_ADMIN_TOKEN")
                .doesNotContain("s3cret");
        SluiceConfig again =
                load(printed, Map.of("SLUICE_ADMIN_TOKEN", "s3cret")).config();
        assertThat(again).isEqualTo(loaded.config());
    }

    private LoadedConfig load(String yaml, Map<String, String> environment, String... flags)
            throws ConfigException, IOException {
        Files.writeString(file(), yaml);
        return new ConfigLoader().load(file(), environment, List.of(flags), ProcessResources.ofHeap(HEAP_BYTES));
    }

    private ConfigException refused(String yaml, Map<String, String> environment, String... flags) {
        ConfigException e = catchThrowableOfType(ConfigException.class, () -> load(yaml, environment, flags));
        assertThat(e).isNotNull();
        return e;
    }

    private Path file() {
        return dir.resolve("sluice.yaml");
    }
}
