package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java, Node.js and Python clients of an earlier release, against a node of this build. */
@Tag("long")
@Timeout(180)
class OldClientsIT {
    private static final int COUNT = 300;

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static OldRelease release;

    @BeforeAll
    static void build() throws Exception {
        release = OldRelease.ofFormat(Integer.getInteger("sluice.old.format", 1));
    }

    private static String onboard(String tenant, JsonObject limits) throws IOException {
        String key = node.onboard(tenant, limits, "orders/keyed", "orders/created", "orders/dead");
        node.define(tenant, "orders/keyed", JsonObject.of("orderByKey", true));
        node.define(tenant, "orders/news", JsonObject.of("form", "topic"));
        return key;
    }

    @Test
    void aJavaProgramWorks(@TempDir Path dir) throws Exception {
        String key = onboard("java", new JsonObject());
        node.define("java", "orders/created", JsonObject.of("deadLetterQueue", "dead"));
        String line = "'%s' -XX:TieredStopAtLevel=1 -cp '%s' %s $SLUICE_TCP $SLUICE_SERVER $SLUICE_TENANT $SLUICE_KEY"
                .formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        release.clientClassPath(),
                        ReleaseDataIT.ARCHIVES.resolve("Format1Program.java"));

        Cli.Ended ended = new Cli(dir, node, "java", key).run(line);

        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertThat(ended.out().lines())
                .containsExactly(
                        "received order {from=old}",
                        "consumed eu.paid 5000",
                        "peeked 1",
                        "dead bad DISCARDED",
                        "refused NOT_FOUND");
        node.awaitEmpty("java", "orders/created");
    }

    /** That release's own test scripts, which import the client beside them. */
    @ParameterizedTest
    @CsvSource({"NODE, clients/node/test", "PYTHON, clients/python/tests"})
    void scriptsPublishConsumeAndUnderstandRefusals(Language language, String folder) throws Exception {
        language.assumeInstalled();
        List<String> traffic = run(language, folder, "traffic", 400);
        assertThat(traffic).endsWith("closed");
        assertThat(traffic.stream()
                        .filter(line -> line.endsWith(" done"))
                        .map(line -> Integer.valueOf(line.split(" ")[1])))
                .hasSameElementsAs(IntStream.range(0, COUNT).boxed().toList());
        assertThat(run(language, folder, "refusals", 20)).containsExactly("closed");
    }

    private static List<String> run(Language language, String folder, String name, int publishRate) throws Exception {
        String tenant = name + "-" + language.name().toLowerCase(Locale.ROOT);
        JsonObject rate = JsonObject.of("rate", publishRate, "burst", 20);
        String key = onboard(tenant, JsonObject.of("publish.messagesPerSecond", rate));
        Map<String, String> settings = Map.of(
                "SLUICE_URL",
                node.local().http(),
                "SLUICE_TENANT",
                tenant,
                "SLUICE_KEY",
                key,
                "COUNT",
                String.valueOf(COUNT),
                "PYTHONDONTWRITEBYTECODE",
                "1");
        String path = release.folder().resolve(folder).resolve(name).toString();
        try (ClientScript script = new ClientScript(language, path, settings)) {
            List<String> lines = script.awaitEnd();
            assertThat(script.exitCode()).as("%s", lines).isZero();
            return lines;
        }
    }
}
