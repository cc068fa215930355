package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.cli.Main;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator changes the admin token of a running cluster, and follows that with {@code node status}. */
class AdminTokenRotationIT {
    private static final String OLD = "sla_old-0123456789abcdef";
    private static final String NEW = "sla_new-0123456789abcdef";
    private static final String VARIABLE = "SLUICE_ADMIN_TOKEN";

    @TempDir
    Path dir;

    @Test
    void allNodesFollowTheFileAndTellWhereEachTokenIsUsed() throws Exception {
        Path file = Files.write(dir.resolve("tokens"), List.of(OLD));
        // As in a pod, whose variable stays as it was at its start.
        Map<String, String> pod = Map.of(VARIABLE, OLD, "SLUICE_ADMIN_TOKEN_FILE", file.toString());
        try (TestCluster cluster =
                TestCluster.start(dir.resolve("data"), "--cluster-name=tokens", "--admin-token-file=" + file)) {
            LocalNode first = cluster.node(0);
            Files.write(file, List.of("# Until March", OLD, NEW));
            Eventually.holds(() -> rows(first, pod).size() == 6, () -> "a node lacks the new token");
            assertThat(rows(first, pod).stream()
                            .map(row -> row.getString("fingerprint"))
                            .distinct())
                    .hasSize(2);

            assertThat(status(cluster.node(2), Map.of(VARIABLE, NEW + "\n" + OLD))
                            .out())
                    .containsPattern("adminTokens:\\s+node +fingerprint +acceptedSince +lastUsed")
                    .doesNotContain(OLD, NEW);
            Eventually.holds(() -> rows(first, pod).get(5).getValue("lastUsed") != null, () -> "n3 tells of no use");
            assertThat(rows(first, pod))
                    .extracting(row -> row.getValue("lastUsed") != null)
                    .containsExactly(true, false, false, false, false, true);

            Files.write(file, List.of(NEW));
            Eventually.holds(() -> rows(first, pod).size() == 3, () -> "a node keeps the old token");
            for (LocalNode node : cluster.local().nodes()) {
                assertThat(status(node, Map.of(VARIABLE, OLD)).err()).contains("is not the admin token");
            }
            Files.delete(file);
            assertThat(status(first, pod).err()).contains("SLUICE_ADMIN_TOKEN_FILE names", "cannot be read");
        }
    }

    private List<JsonObject> rows(LocalNode node, Map<String, String> variables) {
        Cli.Ended ended = status(node, variables, "--json");
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.json().getJsonArray("adminTokens").stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private Cli.Ended status(LocalNode node, Map<String, String> variables, String... options) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("SLUICE_SERVER", node.http());
        environment.put("SLUICE_CONTEXTS", dir.resolve("contexts.json").toString());
        String[] words = ("node status " + String.join(" ", options)).strip().split(" ", -1);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.execute(environment, new PrintWriter(out), new PrintWriter(err), words);
        return new Cli.Ended(exitCode, out.toString(), err.toString());
    }
}
