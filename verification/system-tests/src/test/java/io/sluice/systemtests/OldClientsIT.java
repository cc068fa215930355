package io.sluice.systemtests;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.systemtests.ClientScript.Language;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The Java, Node.js and Python clients of the newest release and of formats 1, 3, 4 and 5, against a node of this
 * build.
 */
@Timeout(180)
class OldClientsIT {
    private static final int COUNT = 300;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static OldRelease release;

    @BeforeAll
    @Timeout(900)
    static void build() throws Exception {
        release = OldRelease.ofFormat(OldRelease.testedFormat());
    }

    private static String onboard(String tenant, JsonObject limits) throws IOException {
        String key = node.onboard(tenant, limits, "orders/keyed", "orders/created", "orders/dead");
        node.define(tenant, "orders/keyed", JsonObject.of("orderByKey", true));
        node.define(tenant, "orders/news", JsonObject.of("form", "topic"));
        return key;
    }

    @Test
    void aJavaProgramWorksWithTheNewestReleasedClient(@TempDir Path dir) throws Exception {
        runFormat1Program(dir, "java", release.clientClassPath(), "");
    }

    /** Compiling only its client is much cheaper than building the release. It has the libraries of format 0. */
    @Test
    @Timeout(900)
    void aJavaProgramWorksWithTheClientOfFormat1(@TempDir Path dir) throws Exception {
        runFormat1Program(dir, "java-1", libraries(OldRelease.ofFormat(0)), clientSources(1));
    }

    private static String libraries(OldRelease of) {
        return Stream.of(of.clientClassPath().split(File.pathSeparator))
                .filter(jar -> !new File(jar).getName().matches("(sluice|logback)-.*"))
                .collect(joining(File.pathSeparator));
    }

    private static String clientSources(int format) throws Exception {
        Path sources = OldRelease.sources(format);
        return Stream.of("client", "protocol", "vertx-access", "internal/vertx-access", "internal/local")
                .map(module -> sources.resolve(module + "/src/main/java").toString())
                .collect(joining(File.pathSeparator));
    }

    private static void runFormat1Program(Path dir, String tenant, String jars, String sourcePath) throws Exception {
        String key = onboard(tenant, new JsonObject());
        node.define(tenant, "orders/created", JsonObject.of("deadLetterQueue", "dead"));

        assertThat(runProgram("Format1Program", new Cli(dir, node, tenant, key), dir, jars, sourcePath))
                .containsExactly(
                        "received order {from=old}",
                        "consumed eu.paid 5000",
                        "peeked 1",
                        "dead bad DISCARDED",
                        "refused NOT_FOUND");
        node.awaitEmpty(tenant, "orders/created");
    }

    private static List<String> runProgram(String name, Cli shell, Path dir, String jars, String sourcePath)
            throws Exception {
        OldRelease.compile(ReleaseDataIT.ARCHIVES.resolve(name + ".java"), jars, sourcePath, dir);
        Cli.Ended ended = shell.run(OldRelease.java(dir + File.pathSeparator + jars) + name
                + " $SLUICE_TCP $SLUICE_SERVER $SLUICE_TENANT $SLUICE_KEY");
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.out().lines().toList();
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[12]")
    void aJavaProgramUsesTheFeaturesOfFormat3(@TempDir Path dir) throws Exception {
        runFormat3Program(dir, "java-forms", release.clientClassPath(), "");
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[12]")
    void aJavaProgramWorksWithTheClientOfFormat3(@TempDir Path dir) throws Exception {
        runFormat3Program(dir, "java-3", libraries(release), clientSources(3));
    }

    private static void runFormat3Program(Path dir, String tenant, String jars, String sourcePath) throws Exception {
        Cli shell = new Cli(dir, node, tenant, onboardWithForms(tenant));

        assertThat(runProgram("Format3Program", shell, dir, jars, sourcePath))
                .containsExactly("offset 2", "billed {total=4000}", "pong");
        node.awaitHeld(tenant, "g/work", 1);
        node.awaitHeld(tenant, "bills/open", 2);
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[123]")
    void aJavaProgramUsesThePartitionsOfFormat4(@TempDir Path dir) throws Exception {
        runFormat4Program(dir, "java-partitions", release.clientClassPath(), "");
    }

    /** The first program compiles the client, and the others reuse its classes. */
    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[123]")
    void javaProgramsWorkWithTheClientOfFormat4(@TempDir Path dir) throws Exception {
        String classPath = dir + File.pathSeparator + libraries(release);
        runFormat1Program(dir, "java-4-basics", classPath, clientSources(4));
        runFormat3Program(dir, "java-4-forms", classPath, clientSources(4));
        runFormat4Program(dir, "java-4-partitions", classPath, clientSources(4));
    }

    private static void runFormat4Program(Path dir, String tenant, String jars, String sourcePath) throws Exception {
        Cli shell = new Cli(dir, node, tenant, onboardWithPartitions(tenant));

        assertThat(runProgram("Format4Program", shell, dir, jars, sourcePath))
                .containsExactlyElementsOf(Stream.of("a", "b", "c", "d")
                        .map(name -> name + " in " + Partitions.ofKey(name, 4) + ": 12")
                        .toList());
        node.awaitEmpty(tenant, "parts/orders");
        node.awaitHeld(tenant, "bills/open", 8);
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[1234]")
    void aJavaProgramUsesTheVertxApiOfFormat5(@TempDir Path dir) throws Exception {
        runFormat5Program(dir, "java-vertx", release.clientClassPath(), "");
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[1234]")
    void javaProgramsWorkWithTheClientOfFormat5(@TempDir Path dir) throws Exception {
        String classPath = dir + File.pathSeparator + libraries(release);
        runFormat1Program(dir, "java-5-basics", classPath, clientSources(5));
        runFormat3Program(dir, "java-5-forms", classPath, clientSources(5));
        runFormat4Program(dir, "java-5-partitions", classPath, clientSources(5));
        runFormat5Program(dir, "java-5-vertx", classPath, clientSources(5));
    }

    private static void runFormat5Program(Path dir, String tenant, String jars, String sourcePath) throws Exception {
        Cli shell = new Cli(dir, node, tenant, onboardWithPartitions(tenant));

        assertThat(runProgram("Format5Program", shell, dir, jars, sourcePath))
                .containsExactly("billed {\"id\":4711} in delivery 2", "refused NOT_FOUND");
        node.awaitEmpty(tenant, "parts/orders");
        node.awaitHeld(tenant, "bills/open", 1);
    }

    @Test
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[12345]")
    void aJavaProgramUsesTheDeferralsAndModesOfFormat6(@TempDir Path dir) throws Exception {
        Cli shell = new Cli(dir, node, "java-6", onboardForFormat6("java-6"));

        assertThat(runProgram("Format6Program", shell, dir, release.clientClassPath(), ""))
                .containsExactly(
                        "active false",
                        "active true",
                        "scheduled 1",
                        "CANCELLED",
                        "copied due",
                        "COMMITTED",
                        "copied committed",
                        "copied checked");
        node.awaitHeld("java-6", "g/work", 3);
    }

    @ParameterizedTest
    @CsvSource({"NODE, clients/node/test", "PYTHON, clients/python/tests"})
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[12345]")
    void scriptsUseTheDeferralsAndModesOfFormat6(Language language, String folder) throws Exception {
        language.assumeInstalled();
        String tenant = "format-6-" + UUID.randomUUID();
        String key = onboardForFormat6(tenant);
        Path scripts = release.folder().resolve(folder);
        String url = "sluice://%s:%s@%s?http=%s"
                .formatted(tenant, key, node.local().tcp(), node.local().http().replaceFirst(".*:", ""));

        assertThat(runScript(language, scripts.resolve("deferred"), url, tenant, key))
                .containsExactly("closed");
        assertThat(runScript(language, scripts.resolve("modes"), tenant, key)).endsWith("closed");
    }

    private static String onboardForFormat6(String tenant) throws IOException {
        String key = node.onboard(tenant, new JsonObject(), "g/work");
        node.define(tenant, "g/split", JsonObject.of("partitions", 4));
        node.define(tenant, "g/log", JsonObject.of("form", "stream"));
        return key;
    }

    private static String onboardWithPartitions(String tenant) throws IOException {
        String key = node.onboard(tenant, new JsonObject(), "parts/other", "bills/open");
        node.define(tenant, "parts/orders", JsonObject.of("partitions", 4, "orderByKey", true));
        return key;
    }

    @ParameterizedTest
    @CsvSource({"NODE, clients/node/test", "PYTHON, clients/python/tests"})
    @DisabledIfSystemProperty(named = "sluice.old.format", matches = "[12]")
    void scriptsUseTheFeaturesOfFormat3(Language language, String folder) throws Exception {
        language.assumeInstalled();
        checkFormat3Scripts(language, release.folder().resolve(folder));
        checkFormat3Scripts(language, OldRelease.sources(5).resolve(folder));
        checkFormat3Scripts(language, OldRelease.sources(4).resolve(folder));
    }

    private static void checkFormat3Scripts(Language language, Path scripts) throws Exception {
        String tenant = "forms-" + UUID.randomUUID();
        String key = onboardWithForms(tenant);

        assertThat(runScript(language, scripts.resolve("stream"), tenant, key))
                .containsExactly("2", "3", "1", "2", "3");
        assertThat(runScript(language, scripts.resolve("where"), tenant, key)).endsWith("piano");
        for (String name : List.of("state", "replies", "transaction")) {
            assertThat(runScript(language, scripts.resolve(name), tenant, key)).endsWith("closed");
        }
        node.awaitHeld(tenant, "bills/open", 2);
    }

    private static String onboardWithForms(String tenant) throws Exception {
        String key = node.onboard(tenant, new JsonObject(), "orders/created", "bills/open", "g/work", "shop/jobs");
        node.define(tenant, "orders/history", JsonObject.of("form", "stream"));
        node.define(tenant, "shop/prices", JsonObject.of("form", "state"));
        node.define(tenant, "shop/news", JsonObject.of("form", "topic"));
        node.local().admin("PUT", "/v1/tenants/" + tenant + "/groups/live", "{\"form\": \"transient\"}");
        node.define(tenant, "live/ping", new JsonObject());
        try (SluiceClient client = node.connect(tenant, key)) {
            Message order = Message.of("order");
            StoredTenant.publish(client.publisher("orders"), "history", order, order, order);
            StoredTenant.publish(client.publisher("orders"), "created", order, order);
            StoredTenant.publish(
                    client.publisher("g"), "work", order, Message.of("piano").withHeader("total", "4000"));
        }
        return key;
    }

    /** The releases' own test scripts, which import the client beside them. */
    @ParameterizedTest
    @CsvSource({"NODE, clients/node/test", "PYTHON, clients/python/tests"})
    void scriptsPublishConsumeAndUnderstandRefusals(Language language, String folder) throws Exception {
        language.assumeInstalled();
        checkScripts(language, release.folder().resolve(folder));
        checkScripts(language, OldRelease.sources(5).resolve(folder));
        checkScripts(language, OldRelease.sources(4).resolve(folder));
        checkScripts(language, OldRelease.sources(3).resolve(folder));
        checkScripts(language, OldRelease.sources(1).resolve(folder));
    }

    private static void checkScripts(Language language, Path folder) throws Exception {
        List<String> traffic = run(language, folder, "traffic", 400);
        assertThat(traffic).endsWith("closed");
        assertThat(traffic.stream()
                        .filter(line -> line.endsWith(" done"))
                        .map(line -> Integer.valueOf(line.split(" ")[1])))
                .hasSameElementsAs(IntStream.range(0, COUNT).boxed().toList());
        assertThat(run(language, folder, "refusals", 20)).containsExactly("closed");
    }

    private static List<String> run(Language language, Path folder, String name, int publishRate) throws Exception {
        String tenant = name + "-" + UUID.randomUUID();
        JsonObject rate = JsonObject.of("rate", publishRate, "burst", 20);
        String key = onboard(tenant, JsonObject.of("publish.messagesPerSecond", rate));
        return runScript(language, folder.resolve(name), tenant, key);
    }

    private static List<String> runScript(Language language, Path path, String tenant, String key) throws Exception {
        return runScript(language, path, node.local().http(), tenant, key);
    }

    private static List<String> runScript(Language language, Path path, String url, String tenant, String key)
            throws Exception {
        Map<String, String> settings = Map.of(
                "SLUICE_URL",
                url,
                "SLUICE_TENANT",
                tenant,
                "SLUICE_KEY",
                key,
                "COUNT",
                String.valueOf(COUNT),
                "PYTHONDONTWRITEBYTECODE",
                "1");
        try (ClientScript script = new ClientScript(language, path.toString(), settings)) {
            List<String> lines = script.awaitEnd();
            assertThat(script.exitCode()).as("%s", lines).isZero();
            return lines;
        }
    }
}
