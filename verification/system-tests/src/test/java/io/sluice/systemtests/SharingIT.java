package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a link copies, and what it does when it cannot. The tenants are on the plan {@code standard}. */
@Timeout(180)
class SharingIT {
    private static final String STREAM = "orders/events";
    private static final String INBOX = "inbox/orders";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private Team shop;
    private Team billing;

    @BeforeEach
    void createTeams() {
        shop = Team.create(sluice.cluster(), "shop").define(STREAM, "'form':'stream'");
        billing = Team.create(sluice.cluster(), "billing").define(INBOX, "");
    }

    private void share(String terms) {
        shop.offer(STREAM, billing, terms).ok();
        billing.accept(shop, STREAM, INBOX).ok();
    }

    private String linkPath() {
        return "/links/" + shop.name() + "/" + STREAM;
    }

    private String offerPath() {
        return "/offers/" + STREAM + "/" + billing.name();
    }

    private static List<Message> numbered(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> Message.of(n % 7 + ":" + n).withKey("k" + n % 7))
                .toList();
    }

    private static void assertOnceAndInKeyOrder(List<String> bodies, int count) {
        Function<Stream<String>, Map<Character, List<String>>> byKey =
                all -> all.collect(Collectors.groupingBy(body -> body.charAt(0)));
        assertThat(byKey.apply(bodies.stream()))
                .isEqualTo(byKey.apply(IntStream.range(0, count).mapToObj(n -> n % 7 + ":" + n)));
    }

    private static List<String> events(Team team, String kind) {
        return team.call("GET", "/events?kind=" + kind, "").ok().getJsonArray("events").stream()
                .map(event -> ((JsonObject) event).getString("text"))
                .toList();
    }

    @Test
    void copiesWhatTheFilterCoversFromTheAcceptanceOnWithKeysAndHeaders() throws Exception {
        shop.offer(STREAM, billing, "'filter':'orders.*.paid'").ok();
        shop.publish(STREAM, "orders.early.paid");
        billing.accept(shop, STREAM, INBOX).ok();
        shop.publish(STREAM, "orders.1.paid", "orders.2.created", "secret", "orders.3.paid");
        assertThat(billing.drain(INBOX, 2)).containsExactly("orders.1.paid", "orders.3.paid");

        shop.offer(STREAM, billing, "'filter':'#'").ok();
        shop.publish(STREAM, List.of(Message.of("body").withKey("any").withHeader("currency", "EUR")));
        try (SluiceClient client = billing.connect();
                Inbox inbox = Inbox.of(client, INBOX)) {
            Delivery copy = inbox.next();
            assertThat(List.of(Inbox.text(copy), copy.key(), copy.headers().get("currency")))
                    .containsExactly("body", "any", "EUR");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void copiesTheHistoryOnceThroughAKillAndAMove(int targetPartitions) throws Exception {
        shop.define(STREAM, "'partitions':3");
        billing.define(INBOX, "'orderByKey':true,'partitions':" + targetPartitions);
        shop.publish(STREAM, numbered(0, 2_000));
        billing.asOperator("PATCH", "", "{'limits':{'publish.messagesPerSecond':{'rate':1000,'burst':100}}}");
        share("'history':true");
        Eventually.holds(
                () -> TestNode.held(billing.call("GET", Team.path(INBOX), "").ok()) > 0, () -> "no copy");
        new TestNode(sluice).killAndRestart();
        int shard = billing.asOperator("GET", "/groups/inbox", "").getInteger("shard");
        TestNode.move(billing.node(), billing.name(), "inbox", 1 - shard);
        shop.publish(STREAM, numbered(2_000, 2_100));

        assertOnceAndInKeyOrder(billing.drain(INBOX, 2_100), 2_100);
        assertThat(billing.link().getLong("missed")).isZero();
    }

    @Test
    void addedPartitionsWaitForAnAlignedTarget() throws Exception {
        share("");
        shop.publish(STREAM, "first");
        billing.define(INBOX, "'partitions':2");
        shop.define(STREAM, "'partitions':3");
        shop.publish("orders~1/events", "second");
        shop.publish("orders~2/events", "third");

        assertThat(billing.awaitLink("'state':'stalled','lag':1").getString("reason"))
                .contains("give it 3 partitions");
        billing.define(INBOX, "'partitions':3");
        assertThat(billing.drain(INBOX, 3)).containsExactlyInAnyOrder("first", "second", "third");
    }

    @Test
    void aRefusedMessageStallsTheLinkUntilItIsSkippedAndTheOwnerLearnsNoReason() throws Exception {
        billing.asOperator("PATCH", "", "{'limits':{'messageBytes':1000}}");
        shop.publish(
                STREAM,
                Stream.of("a", "b", "x".repeat(2_000), "c").map(Message::of).toList());
        share("'history':true");

        JsonObject link = billing.awaitLink("'state':'stalled','lag':2,'blocked':[{'partition':0,'offset':3}]");
        assertThat(link.getString("reason")).contains("offset 3", "1000");
        Eventually.passes(
                () -> assertThat(shop.call("GET", "/offers", "").ok().encode()).contains("stalled", "\"lag\":2"));
        assertThat(shop.call("GET", "/offers", "").ok().encode()).doesNotContain("inbox", "reason", "blocked");
        Eventually.holds(() -> !events(shop, "link-stalled").isEmpty(), () -> "the owner has no event");
        assertThat(events(shop, "link-stalled")).allMatch(text -> text.endsWith(billing.name() + " is stalled."));
        Eventually.passes(() -> assertThat(events(billing, "link-stalled"))
                .allMatch(text -> text.contains("offset 3"))
                .isNotEmpty());

        billing.call("POST", linkPath() + "/skip", "{'offset':4}").refused(409, "not stalled at that message");
        billing.call("POST", linkPath() + "/skip", "{'offset':3}").ok();
        billing.call("POST", linkPath() + "/skip", "{'offset':3}").refused(409, "offset");
        assertThat(billing.drain(INBOX, 3)).containsExactly("a", "b", "c");
        billing.awaitLink("'missed':1");
    }

    @Test
    void aFullTargetOnlyDelaysTheLink() throws Exception {
        billing.define(INBOX, "'maxMessages':40,'overflow':'reject','orderByKey':true");
        shop.publish(STREAM, numbered(0, 300));
        share("'history':true");
        billing.awaitLink("'lag':260");

        assertOnceAndInKeyOrder(billing.drain(INBOX, 300), 300);
    }

    @Test
    void aSlowConsumerDoesNotMakeItsLinkReadTheBacklogAgainAndAgain() throws Exception {
        billing.define(INBOX, "'maxMessages':1,'overflow':'reject'");
        shop.publish(STREAM, numbered(0, 1_000));
        share("'history':true");
        try (SluiceClient client = billing.connect();
                Inbox inbox = Inbox.of(client, INBOX)) {
            inbox.take(20);
        }

        String series = "sluice_delivered_total{tenant=\"" + billing.name() + "\"} ";
        double delivered = Eventually.succeeds(() -> billing.node()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .filter(count -> count > 20)
                .findAny()
                .orElseThrow());
        assertThat(delivered).isLessThan(2_000);
    }

    @Test
    void aLinkWaitsWhileItsSourceIsPaused() throws Exception {
        shop.define(STREAM, "'paused':true");
        share("");
        shop.publish(STREAM, "a", "b");
        billing.awaitLink("'lag':2");
        shop.define(STREAM, "'paused':false");

        assertThat(billing.drain(INBOX, 2)).containsExactly("a", "b");
    }

    @Test
    void retentionThatPassesAPausedLinkIsCountedAndReported() throws Exception {
        shop.define(STREAM, "'maxMessages':2");
        share("");
        billing.asOperator("POST", "/suspend", "");
        shop.publish(STREAM, "a", "b", "c", "d", "e");
        assertThat(shop.call("GET", "/offers", "").ok().encode()).contains("paused");
        billing.asOperator("POST", "/resume", "");

        assertThat(billing.drain(INBOX, 2)).containsExactly("d", "e");
        billing.awaitLink("'missed':3");
        Eventually.passes(() -> assertThat(List.of(events(billing, "link-gap"), events(shop, "link-gap")))
                .noneMatch(List::isEmpty));
    }

    @Test
    void aRevokedLinkGetsNothingAndARenewedOfferDecidesAboutTheGap() throws Exception {
        share("");
        shop.publish(STREAM, "before");
        assertThat(billing.drain(INBOX, 1)).containsExactly("before");
        shop.call("DELETE", offerPath(), "").ok();
        shop.publish(STREAM, "hidden");
        assertThat(billing.awaitLink("'state':'revoked'").containsKey("lag")).isFalse();

        shop.offer(STREAM, billing, "").ok();
        shop.publish(STREAM, "after");
        assertThat(billing.drain(INBOX, 1)).containsExactly("after");
        billing.awaitLink("'missed':1");

        shop.call("DELETE", offerPath(), "").ok();
        shop.publish(STREAM, "meanwhile");
        shop.offer(STREAM, billing, "'history':true").ok();
        assertThat(billing.drain(INBOX, 1)).containsExactly("meanwhile");
    }

    @Test
    void undeletionResumesALinkAndANewStreamOfThatNameInheritsNothing() throws Exception {
        share("");
        billing.call("DELETE", Team.path(INBOX), "").ok();
        shop.publish(STREAM, "a");
        assertThat(billing.awaitLink("'state':'paused'").getString("reason")).contains("undelete");
        shop.call("DELETE", Team.path(STREAM), "").ok();
        billing.call("POST", Team.path(INBOX) + "/undelete?as=renamed", "").ok();
        billing.awaitLink("'state':'paused','into':'inbox/renamed'");
        shop.call("POST", Team.path(STREAM) + "/undelete", "").ok();
        assertThat(billing.drain("inbox/renamed", 1)).containsExactly("a");

        shop.call("DELETE", Team.path(STREAM), "").ok();
        shop.define(STREAM, "'form':'stream'").publish(STREAM, "b");
        billing.accept(shop, STREAM, "inbox/renamed").ok();
        billing.awaitLink("'state':'paused'");
        shop.offer(STREAM, billing, "'history':true").ok();
        assertThat(shop.call("GET", "/offers", "").ok().getJsonArray("offers")).hasSize(1);
        assertThat(billing.awaitLink("'state':'revoked'").getString("reason")).contains("a new stream");
        billing.accept(shop, STREAM, "inbox/renamed").ok();
        assertThat(billing.drain("inbox/renamed", 1)).containsExactly("b");
        shop.call("DELETE", Team.path(STREAM) + "?purge=true", "").ok();
        assertThat(shop.call("GET", "/offers", "").ok().getJsonArray("offers")).isEmpty();
    }

    @Test
    void aLinkWaitsForItsOfferAlsoIfThatWasMadeBeforeItsTenant() throws Exception {
        billing.call("PUT", linkPath() + "?wait=true", "{'into':'" + INBOX + "'}")
                .ok();
        billing.awaitLink("'state':'waiting'");
        shop.publish(STREAM, "before");
        shop.offer(STREAM, billing, "").ok();
        String late = "late-" + shop.name();
        shop.call("PUT", "/offers/" + STREAM + "/" + late, "{}").ok();
        Team newcomer = Team.named(sluice.cluster(), late).define(INBOX, "");
        newcomer.accept(shop, STREAM, INBOX).ok();
        shop.publish(STREAM, "after");

        assertThat(billing.drain(INBOX, 1)).containsExactly("after");
        assertThat(newcomer.drain(INBOX, 1)).containsExactly("after");
    }
}
