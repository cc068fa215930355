package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Offers and links through {@code sluice share} and {@code sluice apply}. SHOP and BILLING stand for the tenants. */
@Timeout(180)
class ShareCommandsIT {
    private static final String STREAM = "orders/events";
    private static final String INBOX = "inbox/orders";
    private static final String OWNER =
            "tenant: SHOP\ngroups: [{name: orders, queues: [{name: events, form: stream}]}]\n";
    private static final String READER = "tenant: BILLING\ngroups: [{name: inbox, queues: [{name: orders}]}]\n";
    private static final String OFFERS = "offers: [{stream: orders/events, to: BILLING, filter: a.*, history: yes}]\n";
    private static final String LINKS = "links: [{source: 'SHOP:orders/events', into: inbox/orders}]\n";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    @TempDir
    Path dir;

    private Team shop;
    private Team billing;
    private Cli owner;
    private Cli reader;
    private Cli operator;

    @BeforeEach
    void createTeams() throws Exception {
        shop = Team.create(sluice.cluster(), "shop");
        billing = Team.create(sluice.cluster(), "billing");
        owner = new Cli(dir, shop.node(), shop.name(), shop.key()).withoutAdminToken();
        reader = new Cli(dir, billing.node(), billing.name(), billing.key()).withoutAdminToken();
        operator = new Cli(dir, shop.node(), shop.name(), shop.key());
    }

    private String named(String text) {
        return text.replace("SHOP", shop.name()).replace("BILLING", billing.name());
    }

    private String unnamed(String text) {
        return text.replace(shop.name(), "SHOP").replace(billing.name(), "BILLING");
    }

    private String call(Cli cli, int exitCode, String words) throws Exception {
        Cli.Ended ended = cli.call(named(words));
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isEqualTo(exitCode);
        return unnamed(ended.out() + ended.err());
    }

    private String apply(Cli cli, int exitCode, String file, String flags) throws Exception {
        return unnamed(cli.apply(exitCode, named(file), named(flags)));
    }

    private void share() throws Exception {
        apply(owner, 0, OWNER + OFFERS, "");
        apply(reader, 0, READER + LINKS, "");
    }

    @Test
    void teamsShareAStreamWithTheirOwnKeys() throws Exception {
        shop.define(STREAM, "'form':'stream'");
        billing.define(INBOX, "").asOperator("PATCH", "", "{'limits':{'messageBytes':1000}}");
        shop.publish(
                STREAM, Stream.of("a", "x".repeat(2_000), "b").map(Message::of).toList());
        String offer = "share offer SHOP orders/events --to BILLING";
        String accept = "share accept BILLING SHOP:orders/events --into inbox/orders";

        assertThat(call(owner, 0, offer + " --dry-run")).contains("offer of orders/events to BILLING");
        assertThat(call(reader, 1, accept)).contains("sluice " + offer);
        assertThat(call(owner, 0, offer + " --history")).contains("sluice share accept BILLING SHOP:orders/events");
        assertThat(call(owner, 0, offer + " --filter 'a\u001b[2J'"))
                .contains("with history")
                .doesNotContain("\u001b");
        assertThat(call(reader, 0, "share list"))
                .contains("a [2J", "Links: none")
                .doesNotContain("\u001b");
        call(owner, 0, offer + " --filter '#'");
        call(reader, 0, accept);
        billing.awaitLink("'state':'stalled','blocked':[{'partition':0,'offset':2}]");

        String skip = "share skip BILLING SHOP:orders/events --partition 0 --offset 2";
        assertThat(call(reader, 0, "share list BILLING")).contains("LAST-LOOK", "is stalled", "1000", "sluice " + skip);
        assertThat(call(owner, 0, "share list SHOP")).contains("stalled").doesNotContain("skip");
        assertThat(reader.call("share list --json").json().fieldNames()).contains("offers", "links", "received");
        call(reader, 0, skip);
        assertThat(billing.drain(INBOX, 2)).containsExactly("a", "b");

        assertThat(call(owner, 0, offer + " --no-history")).contains("without history");
        assertThat(call(owner, 0, "share revoke orders/events --to BILLING --dry-run"))
                .contains("! offer of orders/events to BILLING is in use");
        call(owner, 0, "share revoke SHOP orders/events --to BILLING");
        assertThat(call(reader, 0, "share list")).contains("is revoked: the offer was revoked");
        call(reader, 0, "share remove BILLING SHOP:orders/events");
        assertThat(call(reader, 0, accept + " --wait")).contains("the link waits");
    }

    @Test
    void wrongAddressesAndEntriesGetTheRemedy() throws Exception {
        assertThat(call(reader, 2, "share accept orders/events --into a/b")).contains("OWNER:GROUP/QUEUE");
        assertThat(call(owner, 2, "share offer SHOP:orders/events --to BILLING"))
                .contains("without a tenant");
        assertThat(call(owner, 1, "share offer a/b --to BILLING")).contains("`sluice queue list SHOP`");
        call(owner, 0, "queue list SHOP");

        assertThat(apply(owner, 1, OWNER + OFFERS.replace("filter", "filtr"), ""))
                .contains("no field 'filtr'");
        assertThat(apply(owner, 1, OWNER + OFFERS.replace("a.*", "null"), "")).contains("filter must be a string");
        assertThat(apply(owner, 1, OWNER + OFFERS.replace("a.*", "a.#.b"), "")).contains("last word");
        assertThat(apply(owner, 1, OWNER + "offers:\n- filter: #\n", "")).contains("# begins a comment");
        assertThat(apply(owner, 1, OWNER + "offers:\n", "")).contains("write [] for none");
        assertThat(apply(owner, 1, OWNER.replace("stream", "topic") + OFFERS, ""))
                .contains("only a stream");
        assertThat(apply(reader, 1, READER + LINKS.replace("inbox/", "in/"), ""))
                .contains("declare the queue");
        assertThat(call(owner, 0, "queue list SHOP")).doesNotContain(STREAM);
    }

    @Test
    void aLinkWaitsForTheFileOfItsOffer() throws Exception {
        assertThat(apply(reader, 0, READER + LINKS, "--dry-run")).contains("+ BILLING: link from", "the link waits");
        assertThat(apply(reader, 0, READER + LINKS, "")).contains("the link waits");
        assertThat(apply(reader, 0, READER + LINKS, "")).contains("is waiting", "nothing to change");
        String plan = apply(owner, 0, OWNER + OFFERS, "--dry-run");
        assertThat(apply(owner, 0, OWNER + OFFERS, "--safe")).isEqualTo(plan.replace("to make", "made"));
        shop.publish(STREAM, "a.1", "b.1", "a.2");
        assertThat(billing.drain(INBOX, 2)).containsExactly("a.1", "a.2");

        String narrower = OWNER + OFFERS.replace("a.*", "a.1");
        assertThat(apply(owner, 1, narrower, "--safe")).contains("--allow offer:SHOP/orders/events/BILLING");
        String unfiltered = OWNER + OFFERS.replace("filter: a.*, ", "");
        assertThat(apply(owner, 1, unfiltered, "--safe")).contains("--allow offer:SHOP/orders/events/BILLING");
        assertThat(apply(owner, 0, unfiltered, "--safe --allow offer:SHOP/orders/events/BILLING"))
                .contains("~ SHOP: filter of offer of orders/events to BILLING: a.* -> #");
        assertThat(apply(owner, 0, OWNER, "--prune")).contains("nothing to change");
        assertThat(apply(owner, 0, OWNER + "offers: []", "")).contains("nothing to change");
    }

    @Test
    void oneRunCreatesBothTenantsAndTheirExportChangesNothing() throws Exception {
        String both = (READER + LINKS + "---\n" + OWNER + OFFERS)
                .replace("SHOP", "to")
                .replace("BILLING", "from");
        assertThat(apply(operator, 0, both, "--dry-run")).doesNotContain("waits");
        assertThat(apply(operator, 0, both, "--safe"))
                .contains("+ from: link from")
                .doesNotContain("waits");

        String exported = operator.call("export --definitions to from").out();
        assertThat(exported).contains("filter: a.*", "history: true", "source: to:orders/events");
        assertThat(apply(operator, 0, exported, "--prune")).isEqualToIgnoringNewLines("nothing to change");
        assertThat(call(operator, 0, "tenant export to --file " + dir.resolve("to.sluice")))
                .contains("does not contain the tenant's offers and links", "sluice export --definitions to");
    }

    @Test
    void aPrunedOfferOrLinkGoesBeforeItsQueueChangesItsType() throws Exception {
        share();
        shop.publish(STREAM, "a.1");
        billing.drain(INBOX, 1);
        String values = READER.replace("orders}", "orders, form: state}");
        String jobs = OWNER.replace("stream", "work, defaultSubscription: main");

        assertThat(apply(reader, 1, values, "--prune")).contains("sluice share remove", "nothing was changed");
        assertThat(apply(owner, 1, jobs + "offers: []", "--prune --safe"))
                .contains("--allow offer:SHOP/orders/events/BILLING", "--allow queue:SHOP/orders/events");
        assertThat(apply(reader, 0, values + "links: []", "--prune --force")).startsWith("- BILLING: link from");
        assertThat(apply(owner, 0, jobs + "offers: []", "--prune --force")).startsWith("- SHOP: offer of");
    }

    @Test
    void aNarrowerFilterComesFirstAndALinkStaysIfItsNewTargetIsUnsuitable() throws Exception {
        share();
        String narrower = OWNER.replace("stream}", "stream}, {name: more}") + OFFERS.replace("a.*", "a.b");
        String split = READER.replace("orders}", "orders}, {name: two, partitions: 2}")
                + LINKS.replace("inbox/orders", "inbox/two");

        assertThat(apply(owner, 0, narrower, "")).containsSubsequence("filter of offer", "queue orders/more");
        assertThat(apply(reader, 1, split, "--prune")).contains("has 2 partitions", "nothing was changed");
        assertThat(billing.link().getString("into")).isEqualTo(INBOX);
    }

    @Test
    void aQueuesAllowanceCoversItsOfferOrLink() throws Exception {
        share();
        String moved = (READER + LINKS).replace("orders}", "other}");
        String empty = "tenant: SHOP\ngroups: [{name: orders, queues: []}]\n";

        assertThat(apply(reader, 1, moved, "")).contains("add --prune");
        assertThat(apply(reader, 1, moved, "--prune --safe")).contains("copies into it");
        assertThat(apply(reader, 0, moved, "--prune --safe --allow queue:BILLING/inbox/orders"))
                .containsSubsequence("- BILLING: queue", "- BILLING: link", "+ BILLING: link", "into inbox/other");
        assertThat(apply(owner, 1, empty + OFFERS, "--prune")).contains("declare the queue", "nothing was changed");
        assertThat(apply(owner, 0, empty + "offers: []", "--prune --safe --allow queue:SHOP/orders/events"))
                .contains("- SHOP: offer of");
        billing.awaitLink("'state':'revoked','into':'inbox/other'");
    }

    @Test
    void aDeletionNamesTheLinkThatStopsAndAnExportOffersNoNewStreamOfThatName() throws Exception {
        share();
        shop.publish(STREAM, "a.1");

        assertThat(call(owner, 0, "queue purge orders/events --yes")).contains("link of tenant BILLING misses");
        assertThat(call(owner, 0, "queue delete orders/events --yes")).contains("accepted its offer, stops");
        assertThat(call(reader, 0, "queue delete inbox/orders --yes")).contains("link from SHOP:orders/events stops");
        apply(owner, 0, OWNER, "");
        assertThat(call(owner, 0, "share list")).contains("offered to BILLING is deleted");
        assertThat(call(owner, 0, "export --definitions")).doesNotContain("offers");

        share();
        shop.publish(STREAM, "a.2");
        assertThat(billing.drain(INBOX, 1)).containsExactly("a.2");
    }
}
