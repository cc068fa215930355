package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A team keeps its queues in a file, and a slip in it loses no message. */
@Timeout(300)
class TeamCommandsIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final String QUEUES =
            "groups: [{name: g, queues: [{name: orders, deadLetterQueue: dead}, {name: dead}]}]\n";

    @TempDir
    Path dir;

    private static String run(Cli cli, int exitCode, String words) throws Exception {
        Cli.Ended ended = cli.call(words);
        assertThat(ended.exitCode()).as(words + ": " + ended.err()).isEqualTo(exitCode);
        return ended.out() + ended.err();
    }

    private String apply(String tenant, String fields) throws IOException {
        return "apply -f '"
                + Files.writeString(Files.createTempFile(dir, tenant, ".yaml"), "tenant: " + tenant + "\n" + fields)
                + "'";
    }

    private String onboard(String tenant) throws Exception {
        return onboard(
                tenant,
                "keys: [{name: team, permissions: ['publish:*/*', 'consume:*/*', 'manage:*/*', 'manage:keys']}]");
    }

    private String onboard(String tenant, String keys) throws Exception {
        String key = new Cli(dir, node, tenant, "")
                .call(apply(tenant, QUEUES + keys) + " --json")
                .json()
                .getJsonArray("keys")
                .getJsonObject(0)
                .getString("key");
        TestNode.awaitInForce(node.local(), tenant);
        return key;
    }

    @Test
    void aKeyAppliesAndInspectsItsTenant() throws Exception {
        Cli team = new Cli(dir, node, "shop", onboard("shop")).withoutAdminToken();
        String apply = apply("shop", """
                protected: no
                groups:
                - name: g
                  queues: [{name: orders, ttlMs: 7d}, {name: dead}, {name: new}]
                  bindings: [{source: amq.topic, destination: new, key: 007}]
                keys: [{name: app, permissions: ['publish:g/*']}]
                limitRules: [{scope: 'queue:g/new', limit: publish.bytesPerSecond, value: 1KB}]
                """) + " --prune";
        assertThat(run(team, 0, apply)).contains("+ shop: queue g/new", "secret of key app", "'007'");
        assertThat(run(team, 0, apply)).contains("nothing to change");
        assertThat(run(team, 0, "export --definitions")).contains("604800000", "byTenant: true");
        assertThat(run(team, 0, apply("shop", "limitRules: []"))).contains("-> unset");
        for (String words : List.of(
                "queue list",
                "queue redrive g/dead",
                "top --once",
                "events",
                "usage",
                "node audit",
                "connection list")) {
            run(team, 0, words);
        }
        assertThat(run(team, 1, apply("shop", "plan: unlimited"))).contains("only the operator");
        assertThat(run(team, 1, apply("other", ""))).contains("the API key belongs to tenant shop");
    }

    @Test
    void aBindingThatTheKeyMayNotMakeStopsTheRunBeforeItsFirstChange() throws Exception {
        String manager = "keys: [{name: manager, permissions: ['manage:*/*']}]";
        Cli team = new Cli(dir, node, "narrow", onboard("narrow", manager)).withoutAdminToken();
        String apply = apply(
                "narrow",
                "groups: [{name: g, queues: [{name: new}], bindings: [{source: amq.topic, destination: new}]}]");

        assertThat(List.of(run(team, 1, apply + " --dry-run"), run(team, 1, apply)))
                .allSatisfy(text -> assertThat(text).contains("consume:g/amq.topic", "nothing was changed"));
        assertThat(run(team, 0, "queue list")).doesNotContain("new");
    }

    @Test
    void ignoredSettingsAreListedWithTheirRemedy() throws Exception {
        Cli team = new Cli(dir, node, "trial", onboard("trial")).withoutAdminToken();
        assertThat(run(team, 0, "ignored-settings --check")).contains("no client has sent");

        assertThat(run(team, 0, "queue put g/orders --set dedupeWindowMs=1000")).contains("Set dedupeHeader");

        assertThat(run(team, 1, "ignored-settings --check"))
                .contains("dedupeWindowMs without dedupeHeader", "Set dedupeHeader", "queue g/orders, key team");
        run(team, 1, "ignored-settings --check --since 1h");
        assertThat(run(team, 0, "ignored-settings --check --since 0")).contains("no client has sent");
    }

    @Test
    void keepMessagesRejectsAMoveIntoMemoryOnlyIfTheGroupHasMessages() throws Exception {
        String key = onboard("cache");
        Cli team = new Cli(dir, node, "cache", key).withoutAdminToken();
        String move = apply("cache", "groups: [{name: g, storage: memory}]") + " --keep-messages";
        run(team, 0, move + " --dry-run");
        try (SluiceClient client = node.connect("cache", key)) {
            client.publisher("g").publish("orders", Message.of("x")).get();
        }

        assertThat(run(team, 1, move)).contains("! cache: g: in memory", "it has 1 message", "nothing was changed");
    }

    @Test
    void aMisspeltNameIsMarkedRefusedAndUndone() throws Exception {
        String key = onboard("mail");
        Cli team = new Cli(dir, node, "mail", key).withoutAdminToken();
        try (SluiceClient client = node.connect("mail", key)) {
            for (String queue : List.of("orders", "dead")) {
                client.publisher("g").publish(queue, Message.of("x")).get();
            }
        }
        String slip = apply("mail", "groups: [{name: g, queues: [{name: ordres}]}]") + " --prune";

        assertThat(run(team, 1, slip + " --keep-messages --dry-run")).contains("! mail: g/orders", "! mail: g/dead");
        assertThat(run(team, 1, slip + " --keep-messages")).contains("nothing was changed");
        String policy = "groups: [{name: g, policies: [{name: p, pattern: dead, definition: {message-ttl: 1}}]}]";
        assertThat(run(team, 1, apply("mail", policy) + " --keep-messages")).contains("drop messages", "g/dead");
        assertThat(run(team, 0, slip))
                .contains("+ mail: queue g/ordres", "to undo: sluice queue undelete mail g/orders");
        TestNode.awaitInForce(node.local(), "mail");
        assertThat(run(team, 0, apply("mail", QUEUES) + " --dry-run")).contains("`sluice queue undelete mail g/dead`");
        run(team, 0, "queue undelete g/dead");
        TestNode.awaitInForce(node.local(), "mail");
        node.awaitHeld("mail", "g/dead", 1);
    }

    @Test
    void aConfinedFileSparesOthersAndNamesItsDeletedTenant() throws Exception {
        onboard("gone");
        onboard("neighbour");
        Cli operator = new Cli(dir, node, "gone", "");
        run(operator, 0, "tenant delete gone --yes");

        assertThat(run(operator, 0, apply("gone", QUEUES) + " --prune --confine --yes"))
                .contains("`sluice tenant undelete gone`")
                .doesNotContain("neighbour");
        run(operator, 0, "tenant get neighbour");
    }
}
