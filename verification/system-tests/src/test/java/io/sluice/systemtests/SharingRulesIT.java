package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who may offer and accept what, and what each side learns of the other. */
@Timeout(180)
class SharingRulesIT {
    private static final String STREAM = "orders/events";
    private static final String INBOX = "inbox/orders";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private Team shop;
    private Team billing;

    @BeforeEach
    void createTeams() {
        shop = Team.create(sluice.cluster(), "shop").define(STREAM, "'form':'stream'");
        billing = Team.create(sluice.cluster(), "billing").define(INBOX, "'form':'stream'");
    }

    private void share() {
        shop.offer(STREAM, billing, "").ok();
        billing.accept(shop, STREAM, INBOX).ok();
    }

    @Test
    void wrongNamesAndUnsuitableQueuesGetTheRemedy() {
        shop.define("orders/jobs", "");
        shop.offer("orders/evnets", billing, "").refused(404, "has no queue orders/evnets");
        shop.offer("orders/jobs", billing, "").refused(409, "only a stream", "bind a stream");
        shop.offer(STREAM, shop, "").refused(400, "name another tenant");
        shop.offer(STREAM, billing, "'filter':'a.#.b'").refused(400, "last word");
        billing.accept(shop, STREAM, INBOX).refused(404, "sluice share offer " + shop.name());

        assertThat(shop.offer(STREAM, billing, "'filter':'a.>'").ok().encode()).contains("match only themselves");
        billing.define("inbox/values", "'form':'state'").define("inbox/two", "'partitions':2");
        billing.asOperator("PUT", "/groups/fast", "{'storage':'memory','queues':[{'name':'q'}]}");
        billing.accept(shop, STREAM, "orders").refused(400, "group/queue");
        billing.accept(shop, STREAM, "inbox/none").refused(404, "create the queue first");
        billing.accept(shop, STREAM, "inbox/values").refused(409, "use a work queue");
        billing.accept(shop, STREAM, "fast/q").refused(409, "on disk");
        billing.accept(shop, STREAM, "inbox/two").refused(409, "one partition, or with as many");
        billing.accept(shop, STREAM, "inbox~1/two").refused(400, "whole queue");
        assertThat(billing.call("GET", "/links", "").ok().getJsonArray("links")).isEmpty();

        assertThat(billing.accept(shop, STREAM, INBOX).status()).isEqualTo(201);
        assertThat(billing.accept(shop, STREAM, INBOX).ok().getJsonArray("changes"))
                .isEmpty();
        billing.accept(shop, STREAM, "inbox/two").refused(409, "sluice share remove");
        shop.call("PATCH", Team.path(STREAM) + "?force=true", "{'form':'topic'}")
                .refused(409, "sluice share revoke");
        billing.call("PATCH", Team.path(INBOX) + "?force=true", "{'form':'state'}")
                .refused(409, "share remove");
    }

    @Test
    void aCycleOverThreeTenantsIsRefusedAndDoesNotStartByItself() {
        Team audit = Team.create(sluice.cluster(), "audit").define(INBOX, "'form':'stream'");
        share();
        billing.offer(INBOX, audit, "").ok();
        audit.accept(billing, INBOX, INBOX).ok();
        shop.call("PUT", "/links/" + audit.name() + "/" + INBOX + "?wait=true", "{'into':'" + STREAM + "'}")
                .ok();
        audit.offer(INBOX, shop, "").ok();

        assertThat(shop.awaitLink("'state':'waiting'").getString("reason")).contains("circle");
        shop.accept(audit, INBOX, STREAM).refused(409, "circle", "another queue");
    }

    @Test
    void anApiKeyNeedsItsPermissions() {
        shop.withKey("a", "consume:*/*", "manage:*/*")
                .offer(STREAM, billing, "")
                .refused(403, "manage:keys");
        shop.withKey("b", "manage:keys").offer(STREAM, billing, "").refused(403, "consume:" + STREAM);
        shop.withKey("c", "manage:keys", "consume:" + STREAM)
                .offer(STREAM, billing, "")
                .ok();

        Team publisher = billing.withKey("a", "publish:*/*");
        publisher.accept(shop, STREAM, INBOX).refused(403, "manage:" + INBOX);
        billing.withKey("b", "manage:*/*").accept(shop, STREAM, INBOX).refused(403, "publish:" + INBOX);
        billing.withKey("c", "manage:" + INBOX, "publish:" + INBOX)
                .accept(shop, STREAM, INBOX)
                .ok();
        String link = "/links/" + shop.name() + "/" + STREAM;
        publisher.call("DELETE", link, "").refused(403, "manage:" + INBOX);
        publisher.call("POST", link + "/skip", "{'offset':1}").refused(403, "manage:" + INBOX);
    }

    @Test
    void noResponseTellsWhetherAnotherTenantExists() {
        Team nobody = new Team(sluice.cluster(), "nobody", "");
        Function<Team, String> offer = reader -> shop.offer(STREAM, reader, "")
                .ok()
                .encode()
                .replace(reader.name(), "T")
                .replaceAll("\"created\":\"[^\"]+\"", "");
        assertThat(offer.apply(nobody)).isEqualTo(offer.apply(billing));

        Team stranger = Team.create(sluice.cluster(), "stranger").define(INBOX, "");
        Function<Team, String> accept =
                owner -> stranger.accept(owner, STREAM, INBOX).toString().replace(owner.name(), "T");
        assertThat(accept.apply(nobody)).isEqualTo(accept.apply(shop));
        assertThat(stranger.call("GET", "/links", "").ok().getJsonArray("received"))
                .isEmpty();
    }

    @Test
    void bothAuditLogsHaveTheChangesWithoutTheOtherTenantsKeys() {
        shop.withKey("shop-secret-name", "manage:keys", "consume:*/*")
                .offer(STREAM, billing, "")
                .ok();
        billing.withKey("billing-secret-name", "manage:*/*", "publish:*/*")
                .accept(shop, STREAM, INBOX)
                .ok();

        assertThat(shop.call("GET", "/audit", "").ok().encode())
                .contains("put offer", "accept offer", "by tenant " + billing.name())
                .doesNotContain("billing-secret-name", "inbox");
        assertThat(billing.call("GET", "/audit", "").ok().encode())
                .contains("receive offer", "put link")
                .doesNotContain("shop-secret-name");
    }

    @Test
    void aNewTenantOfTheSameNameInheritsNoOffer() {
        share();
        billing.asOperator("DELETE", "", "");
        Team successor = Team.named(sluice.cluster(), billing.name()).define(INBOX, "");
        shop.offer(STREAM, successor, "").ok();

        successor.accept(shop, STREAM, INBOX).refused(404, "has no offer");
        shop.call("DELETE", "/offers/" + STREAM + "/" + billing.name(), "").ok();
        shop.offer(STREAM, successor, "").ok();
        successor.accept(shop, STREAM, INBOX).ok();
    }

    @Test
    void aLinkWhoseStreamWasRenamedIsNotReplacedByTheSameRequest() {
        share();
        shop.call("DELETE", Team.path(STREAM), "").ok();
        shop.call("POST", Team.path(STREAM) + "/undelete?as=former", "").ok();
        shop.define(STREAM, "'form':'stream'").offer(STREAM, billing, "").ok();

        billing.accept(shop, STREAM, INBOX).refused(409, "still copies", "share remove");
        billing.accept(shop, "orders/former", INBOX).refused(409, "former name");
    }

    @Test
    void aSafeChangeCountsAnAcceptedOfferAsUse() {
        String offer = "/offers/" + STREAM + "/" + billing.name();
        String offerItem = "offer:" + shop.name() + "/" + STREAM + "/" + billing.name();
        shop.offer(STREAM, billing, "").ok();
        shop.call("DELETE", offer + "?safe=true", "").ok();
        share();

        shop.call("DELETE", offer + "?safe=true", "").refused(409, offerItem);
        shop.call("PUT", offer + "?safe=true", "{'filter':'a'}").refused(409, offerItem);
        shop.offer(STREAM, billing, "'filter':'a'").ok();
        shop.call("PUT", offer + "?safe=true", "{'filter':'#'}").refused(409, offerItem);
        shop.call("DELETE", Team.path(STREAM) + "?safe=true", "").refused(409, "is accepted");
        shop.call("DELETE", "/groups/orders?safe=true", "").refused(409, "is accepted");
        billing.call("DELETE", Team.path(INBOX) + "?safe=true", "").refused(409, "copies into it");
        billing.call("DELETE", "/links/" + shop.name() + "/" + STREAM + "?safe=true", "")
                .refused(409, "link:");
        billing.call("DELETE", Team.path(INBOX), "").ok();
        billing.define(INBOX, "")
                .call("PUT", "/links/" + shop.name() + "/" + STREAM + "?safe=true", "{'into':'" + INBOX + "'}")
                .refused(409, "position would be lost");
        shop.call("DELETE", offer + "?safe=true&allow=" + offerItem, "").ok();
    }
}
