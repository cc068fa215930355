package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The life of the manual's example: applied, drifted, exported and pruned. */
@Timeout(300)
class ApplyIT {
    /** Its own node, since it prunes. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    @TempDir
    Path dir;

    private String run(int exitCode, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "acme", "").call(words);
        assertThat(ended.exitCode()).as(ended.err()).isEqualTo(exitCode);
        return exitCode == 0 ? ended.out() : ended.err();
    }

    private String file(String name, String text) throws IOException {
        return " '" + Files.writeString(dir.resolve(name), text) + "'";
    }

    private static String firstExampleOf(String page) throws IOException {
        return Files.readString(Path.of("..", "..", "docs", page)).split("```(yaml)?", -1)[1];
    }

    @Test
    void theClusterFollowsItsFiles() throws Exception {
        assertThat(run(0, "apply --dry-run -f" + file("guide.yaml", firstExampleOf("operations/apply.md"))))
                .contains("+ acme: queue orders/created");
        String example = firstExampleOf("reference/apply.md");
        String apply = "apply -f" + file("acme.yaml", example);
        assertThat(run(1, apply + " -f" + file("wrong.yaml", "tenant: zoo\nwieght: 2")))
                .contains("wrong.yaml: tenant zoo", "wieght");
        assertThat(run(0, apply))
                .contains(
                        "+ gold: plan gold",
                        "+ acme: queue orders/created: {maxDeliveries=5, deadLetterQueue=dead}",
                        "secret of key app",
                        "access key id");
        String exported = run(0, "export --definitions");
        assertThat(exported)
                .contains("total > 100", "message-ttl: 604800000", "x-delayed-type: direct")
                .doesNotContain("slk_");

        node.define(
                "acme",
                "orders/created",
                JsonObject.of("form", "topic", "ttlMs", 5, "paused", true, "labels", JsonObject.of("a", "b")));
        node.define("acme", "orders/a-dead", new JsonObject());
        node.define("acme", "orders/extra", JsonObject.of("deadLetterQueue", "a-dead"));
        node.local()
                .admin(
                        "PATCH",
                        "/v1/tenants/acme",
                        JsonObject.of("weight", 9, "limits", JsonObject.of("groups", 5))
                                .encode());
        node.onboard("stray", new JsonObject(), "jobs/mail");
        String preview = run(0, apply + " --prune --dry-run");
        assertThat(preview).contains("~ acme: weight: 9 -> 1", "- acme: queue orders/extra", "- stray: tenant stray");
        assertThat(run(1, apply + " --prune")).contains("--yes");
        assertThat(run(0, apply + " --prune --yes")).isEqualTo(preview);
        assertThat(node.queue("acme", "orders/created").getBoolean("paused")).isTrue();
        assertThat(run(0, "apply --prune -f" + file("all.yaml", exported))).isEmpty();

        String shown = file("shown.json", node.local().admin("GET", "/v1/tenants/acme", ""));
        assertThat(new JsonObject(run(0, "tenant put acme --json --file" + shown)).getJsonArray("changes"))
                .isEmpty();
        followPolicies(apply, example);
        pruneRoutingAndGroups(apply, example);
        carryLoginsAndPlacement(apply);
    }

    private void followPolicies(String apply, String example) throws Exception {
        assertThat(run(1, "apply -f" + file("key.yaml", example.replace("message-ttl", "ttl"))))
                .contains("policy orders/week", "'ttl'");
        run(0, "policy put orders/week --pattern dead --set message-ttl=5");
        run(0, "policy put orders/stray --pattern dead --priority 1 --set max-length=5");
        assertThat(node.queue("acme", "orders/dead").getString("policy")).isEqualTo("stray");
        assertThat(run(0, apply + " --prune"))
                .containsSubsequence("~ acme: policy orders/week", "- acme: policy orders/stray");
        assertThat(node.queue("acme", "orders/dead")
                        .getJsonObject("policyOptions")
                        .getLong("ttlMs"))
                .isEqualTo(604_800_000);
    }

    private void pruneRoutingAndGroups(String apply, String example) throws Exception {
        assertThat(run(1, "apply -f" + file("typo.yaml", example.replace("key: ", "kye: "))))
                .contains("typo.yaml", "bindings[0]", "kye");
        assertThat(run(1, "apply -f" + file("end.yaml", example.replace("source: events", "source: x"))))
                .contains("declare its source 'x'");
        String groups = "/v1/tenants/acme/groups/";
        node.local().admin("PUT", groups + "amqp", "{}");
        node.local()
                .admin(
                        "POST",
                        groups + "orders/exchanges",
                        JsonObject.of("name", "old", "type", "direct").encode());
        node.local()
                .admin(
                        "POST",
                        groups + "orders/bindings",
                        JsonObject.of("source", "events", "destination", "dead").encode());
        assertThat(run(1, apply + " --prune")).contains("group amqp of tenant acme", "--yes");
        assertThat(run(0, apply + " --prune --yes").lines())
                .containsExactly(
                        "- acme: group amqp",
                        "- acme: binding orders/events -> dead ''",
                        "- acme: exchange orders/old");
    }

    private void carryLoginsAndPlacement(String apply) throws Exception {
        run(0, "ca init --dir '" + dir.resolve("ca") + "'");
        JsonObject logins = JsonObject.of("ca", Files.readString(dir.resolve("ca/ca.pem")));
        JsonObject bank = JsonObject.of(
                "tenant", "bank", "protected", true, "logins", logins, "placement", JsonObject.of("role", "dedicated"));
        run(0, "apply -f" + file("bank.json", bank.encode()));
        String exported = run(0, "export --definitions");
        assertThat(exported).contains("BEGIN CERTIFICATE", "role: dedicated", "protected: true", "order.#");
        node.local()
                .admin(
                        "POST",
                        "/v1/tenants/bank/logins/revoke",
                        JsonObject.of("claim", "cn=lost").encode());
        assertThat(run(0, "apply --prune -f" + file("all.yaml", exported)))
                .as("the revocation stays")
                .isEmpty();
        assertThat(run(1, apply + " --prune --yes")).contains("bank, which is protected", "nothing was changed");
    }
}
