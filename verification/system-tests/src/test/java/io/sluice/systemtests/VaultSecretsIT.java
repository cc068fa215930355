package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.cli.Main;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command line takes secrets from files and variables, and prints none of them. */
@Timeout(120)
class VaultSecretsIT {
    private static final String FIRST = secret(1);
    private static final String SECOND = secret(2);
    private static final String THIRD = secret(3);

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1);

    @TempDir
    Path folder;

    private final TestNode node = new TestNode(sluice);

    /** Of the greatest length. */
    private static String secret(int seed) {
        byte[] bytes = new byte[96];
        new Random(seed).nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    private String run(int exitCode, String line) throws IOException {
        Map<String, String> environment = Map.of(
                "SLUICE_SERVER", node.local().http(),
                "SLUICE_ADMIN_TOKEN", node.local().adminToken(),
                "SLUICE_CONTEXTS", folder.resolve("contexts.json").toString(),
                "FIRST", FIRST,
                "SECOND", SECOND);
        StringWriter said = new StringWriter();
        int found = Main.execute(environment, new PrintWriter(said), new PrintWriter(said), line.split(" "));
        assertThat(found).as(said.toString()).isEqualTo(exitCode);
        assertThat(said.toString()).doesNotContain(FIRST, SECOND, THIRD);
        return said.toString();
    }

    private JsonArray connections(String query) throws IOException {
        return new JsonObject(node.local().admin("GET", "/v1/connections" + query, "")).getJsonArray("connections");
    }

    @Test
    void everyCommandThatMakesKeysCanBeRepeated() throws IOException {
        Path third = Files.writeString(folder.resolve("third"), THIRD + "\n");
        Path names = Files.writeString(folder.resolve("names"), "d1," + THIRD + "\n");
        Path file = Files.writeString(folder.resolve("beta.yaml"), """
                tenant: beta
                groups: [{name: g}]
                keys:
                  - {name: app, permissions: ["publish:*/*"], secretEnv: FIRST}
                  - {name: sqs, permissions: ["publish:*/*"], secretFile: third, signing: {group: g}}
                """);
        for (int i = 0; i < 2; i++) {
            run(0, "tenant put acme --key app=publish:*/* --secret-env app=FIRST");
            run(0, "key create acme other -p publish:*/* --secret-env SECOND");
            assertThat(run(0, "key create-devices acme -p publish:*/* --names " + names))
                    .contains(i + " existed");
            assertThat(run(0, "apply -f " + file)).contains(i == 0 ? "signing key sqs" : "nothing to change");
        }
        for (String secret : List.of(FIRST, SECOND, THIRD)) {
            node.connect("acme", secret).close();
        }
        node.connect("beta", FIRST).close();
        node.connect("beta", THIRD).close();

        assertThat(run(1, "tenant put acme --key app=publish:*/* --secret-file app=" + third))
                .contains("another secret");
        assertThat(run(2, "tenant put acme --secret-env app=FIRST")).contains("add --key");
        assertThat(run(2, "key rotate acme app --secret-env=" + FIRST)).contains("is not set");
        Files.writeString(third, SECOND);
        assertThat(run(1, "apply --dry-run -f " + file)).contains("another secret");
    }

    @Test
    void theListOfConnectionsShowsWhichUseTheOldSecret() throws IOException {
        run(0, "tenant put acme --key app=publish:*/* --secret-env app=FIRST");
        try (SluiceClient early = node.connect("acme", FIRST)) {
            assertThat(connections("").encode()).contains("acme").doesNotContain("oldSecret");
            run(0, "key rotate acme app --secret-file " + Files.writeString(folder.resolve("second"), SECOND));
            SluiceClient late = node.connect("acme", SECOND);
            try (late) {
                Eventually.passes(() -> assertThat(connections(""))
                        .extracting(row -> ((JsonObject) row).getBoolean("oldSecret"))
                        .containsExactlyInAnyOrder(true, false));
                assertThat(run(0, "connection list acme --old-secret").lines())
                        .hasSize(2)
                        .last()
                        .asString()
                        .contains("app (old secret)");
                early.useKey(SECOND);
                Eventually.holds(() -> connections("?oldSecret=true").isEmpty(), () -> "a client has the old secret");
                assertThat(run(0, "connection list acme")).contains("app").doesNotContain("old secret");
            }
        }
    }
}
