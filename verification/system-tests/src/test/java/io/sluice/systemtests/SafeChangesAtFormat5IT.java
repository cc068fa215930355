package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Delivery;
import io.sluice.client.Receipt;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.FormatVersion;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** During a rolling upgrade, the next request of {@code apply} may reach a node of the earlier release. */
class SafeChangesAtFormat5IT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--cluster-hold-format-version", "5");

    @Test
    void applyIsNotOfferedTheNewParameters(Tenant tenant, @TempDir Path dir) throws Exception {
        TestNode node = new TestNode(sluice);
        assertThat(TestNode.admin(node.local(), "GET", "/v1/session", "").getBoolean("safeSettings"))
                .isFalse();
        Path file = Files.writeString(
                dir.resolve("all.yaml"),
                "plan: gold\nlimits: {connections: 9}\n---\ntenant: " + tenant.name() + "\nplan: gold");
        Cli.Ended ended = new Cli(dir, node.local(), tenant.name(), tenant.key()).call("apply --safe -f " + file);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertThat(ended.out() + ended.err()).contains("only from format 6 on");
    }

    @Test
    void applyRejectsOffersBeforeItChangesAnything(Tenant tenant, @TempDir Path dir) throws Exception {
        Cli cli = new Cli(dir, new TestNode(sluice), tenant.name(), tenant.key());
        String file = "tenant: owner\ngroups: [{name: g, queues: [{name: s, form: stream}]}]\nlinks: []\n";

        assertThat(cli.apply(1, file + "offers: [{stream: g/s, to: reader}]", ""))
                .contains("need format 6", "nothing was changed");
        assertThat(cli.apply(0, file, "--prune")).contains("+ owner: queue g/s");
        assertThat(cli.call("export --definitions owner").out())
                .contains("stream")
                .doesNotContain("links");
    }

    @Test
    void aNackTakesEffectWithoutItsReason() throws Exception {
        Team team = Team.create(sluice.cluster(), "nacks").define("jobs/work", "");
        team.publish("jobs/work", "job");
        try (SluiceClient client = team.connect()) {
            Receipt pulled =
                    client.receiver("jobs/work").receive(1, 20_000).getFirst().receipt();
            assertThat(pulled.nack(true, 0, "too early").get()).isTrue();
            try (Inbox inbox = Inbox.of(client, "jobs/work")) {
                inbox.next().nack(true, 0, "too early");
                Delivery third = inbox.next();
                assertThat(third.deliveryCount()).isEqualTo(3);
                assertThat(third.lastFailure()).isNull();
            }
        }
        Eventually.succeeds(() -> assertThat(team.call("GET", Team.path("jobs/work") + "/failures", "")
                        .ok()
                        .getInteger("examined"))
                .isOne());
    }

    @Test
    void offersAndLinksAreRefusedWithTheRemedy() {
        Team shop = Team.create(sluice.cluster(), "shop").define("orders/events", "'form':'stream'");
        Team billing = Team.create(sluice.cluster(), "billing").define("inbox/orders", "");
        String offer = "/v1/tenants/" + shop.name() + "/offers/orders/events/" + billing.name();
        String link = "/v1/tenants/" + billing.name() + "/links/" + shop.name() + "/orders/events?wait=true";

        assertThatThrownBy(() -> shop.node().admin("PUT", offer, "{}"))
                .hasMessageContainingAll("needs format version 6", FormatVersion.REMEDY);
        assertThatThrownBy(() -> shop.node().admin("PUT", link, "{\"into\":\"inbox/orders\"}"))
                .hasMessageContainingAll("needs format version 6", FormatVersion.REMEDY);
        assertThat(shop.call("GET", "/offers", "").ok().getJsonArray("offers")).isEmpty();
        assertThat(billing.call("GET", "/links", "").ok().getJsonArray("links")).isEmpty();
    }
}
