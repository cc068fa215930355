package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxSluice;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The reason of a nack, from a client to the dead letter, its group and its redrive. */
@Timeout(180)
class FailureReasonsIT {
    private static final String WORK = "jobs/work";
    private static final String DEAD = "jobs/dead";
    private static final String FAILURES = Team.path(DEAD) + "/failures";
    private static final String BAD_STATE = "java.lang.IllegalStateException: ";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog("--log-shards=2"));

    private static final TestNode node = new TestNode(sluice);

    private static Team team(int partitions, String options) {
        Team team = Team.create(sluice.cluster(), "team");
        team.asOperator("PUT", "", "{'plan':'unlimited'}");
        String both = "'partitions':" + partitions;
        return team.define(DEAD, both)
                .define(WORK, both + ",'deadLetterQueue':'dead','redeliveryDelayMs':0," + options);
    }

    private static ClientOptions.Builder options(Team team) {
        return ClientOptions.builder()
                .seeds(node.local().tcp())
                .tenant(team.name())
                .key(team.key())
                .name("worker-1");
    }

    private static ReceivedMessage next(Receiver receiver) throws InterruptedException {
        return receiver.receive(1, 20_000).getFirst();
    }

    private static List<String> deadReasons(Team team, int count) {
        node.awaitHeld(team.name(), DEAD, count);
        return rows(
                        team.call("GET", Team.path(DEAD) + "/messages?limit=100", "")
                                .ok(),
                        "messages")
                .stream()
                .map(message -> message.getJsonObject("lastFailure", JsonObject.of("reason", ""))
                        .getString("reason"))
                .toList();
    }

    private static List<JsonObject> rows(JsonObject page, String name) {
        return page.getJsonArray(name).stream().map(JsonObject.class::cast).toList();
    }

    /** Each body is the message of the exception that its handler throws. */
    private static void failAll(Team team, ClientOptions options, List<String> texts) {
        team.publish(
                WORK, texts.stream().map(text -> Message.of(text).withKey(text)).toList());
        try (SluiceClient client = SluiceClient.connect(options)) {
            client.consumer(WORK, ConsumerOptions.DEFAULT, delivery -> {
                throw new IllegalStateException(Inbox.text(delivery));
            });
            node.awaitEmpty(team.name(), WORK);
        }
    }

    @Test
    void deadLettersOfAllPartitionsAreGroupedAndOneGroupIsSentBack(@TempDir Path dir) throws Exception {
        Team team = team(2, "'maxDeliveries':1");
        List<String> locked = IntStream.range(0, 620)
                .mapToObj(i -> "order " + i + " is locked")
                .toList();
        List<String> texts = new ArrayList<>(locked);
        texts.addAll(List.of("no\nstock\u001b[2J", "no\nstock\u001b[2J"));
        failAll(team, options(team).listener(ClientListener.NONE).build(), texts);

        JsonObject scan = team.call("GET", FAILURES, "").ok();
        assertThat(scan.getMap())
                .containsEntry("examined", 622)
                .containsEntry("next", null)
                .containsEntry("ungrouped", 0);
        assertThat(rows(scan, "groups"))
                .map(group -> group.getInteger("messages") + " " + group.getString("source") + " "
                        + group.getString("pattern"))
                .containsExactly("620 work " + BAD_STATE + "order # is locked", "2 work " + BAD_STATE + "no stock [#");
        assertThat(team.asOperator("GET", FAILURES, "").encode())
                .contains("\"messages\":622")
                .doesNotContain("locked");
        assertThat(team.asOperator("GET", Team.path(DEAD) + "/messages", "").encode())
                .doesNotContain("lastFailure");

        String id = rows(scan, "groups").getFirst().getString("id");
        team.withKey("blind", "manage:*/*")
                .call("POST", FAILURES + "/" + id + "/redrive", "{}")
                .refused(403, "consume:jobs/dead");
        team.call("GET", Team.path(WORK) + "/failures?after=x", "").refused(400, "after");
        Cli cli = new Cli(dir, node, team.name(), team.key());
        assertThat(cli.call("queue failures jobs/dead").out())
                .containsPattern(id + " +620 +work +failed .* order # is locked");
        assertThat(cli.call("queue redrive jobs/dead --count 1 --failure " + id).err())
                .contains("only with --to");
        assertThat(cli.call("queue redrive jobs/dead --failure " + id).err()).contains("sent back 620 of 620");
        assertThat(cli.call("queue peek jobs/dead").out())
                .contains("REASON", "no stock [2J")
                .doesNotContain("\u001b", "locked");
        try (SluiceClient client = team.connect();
                Inbox inbox = Inbox.of(client, WORK)) {
            assertThat(inbox.next().lastFailure()).isNull();
        }
        node.awaitHeld(team.name(), WORK, locked.size());
    }

    @Test
    void theLastReasonOutlivesATimeoutAMoveReusedSegmentsAndAKill(@TempDir Path dir) throws Exception {
        Team team = team(1, "'maxDeliveries':3").define("jobs/noise", "");
        team.publish(WORK, "job");
        LastFailure last;
        try (SluiceClient client = SluiceClient.connect(options(team).build())) {
            Receiver receiver = client.receiver(WORK);
            assertThat(next(receiver).receipt().nack("first").get()).isTrue();
            assertThat(next(receiver).receipt().nack("é".repeat(2_000)).get()).isTrue();
            last = next(receiver.withLeaseMs(50)).lastFailure();
        }
        assertThat(last.reason()).isEqualTo("é".repeat(512));
        assertThat(last.consumer()).isEqualTo("worker-1");
        assertThat(deadReasons(team, 1)).containsExactly(last.reason());

        TestNode.move(
                node.local(),
                team.name(),
                "jobs",
                1 - team.asOperator("GET", "/groups/jobs", "").getInteger("shard"));
        for (int round = 0; round < 8; round++) {
            team.publish("jobs/noise", Collections.nCopies(20, Message.of(new byte[100_000])));
            team.asOperator("POST", Team.path("jobs/noise") + "/purge", "");
        }
        node.killAndRestart();
        Cli operator = new Cli(dir, node, team.name(), team.key());
        String file = " --file " + dir.resolve("team.sluice");
        assertThat(operator.call("tenant export " + team.name() + file).exitCode())
                .isZero();
        assertThat(operator.call("tenant import --as twin" + file).exitCode()).isZero();

        for (Team copy : List.of(team, new Team(team.cluster(), "twin", "").withKey("reader", "consume:*/*"))) {
            try (SluiceClient client = copy.connect();
                    Inbox inbox = Inbox.of(client, DEAD)) {
                Delivery letter = inbox.next();
                assertThat(letter.lastFailure()).isEqualTo(last);
                assertThat(letter.deadLetter().timestampMs()).isGreaterThan(last.timestampMs());
                assertThat(letter.toMessage().headers()).isEmpty();
            }
        }
    }

    @Test
    void aClientCanKeepItsExceptionsToItself() throws Exception {
        Team team = team(1, "'maxDeliveries':1");
        ClientOptions discreet = options(team).exceptionReasons(false).build();
        failAll(team, discreet, List.of("secret"));
        team.publish(WORK, "job");
        try (SluiceClient client = SluiceClient.connect(discreet);
                Inbox inbox = Inbox.of(client, WORK)) {
            inbox.next().discard("given as text");
            assertThat(deadReasons(team, 2)).containsExactly("", "given as text");
        }
    }

    @Test
    void theVertxApiSendsAFailedFutureAndEachSubscriptionHasItsOwnReason() throws Exception {
        Team team = team(1, "'maxDeliveries':2,'form':'topic','subscriptions':{'a':'#','b':'#'}");
        team.publish(WORK, "job");
        Vertx vertx = Vertx.vertx();
        try {
            VertxClient client =
                    VertxSluice.connectAsync(vertx, options(team).build()).await();
            client.consumer(WORK, ConsumerOptions.DEFAULT.withSubscription("a"))
                    .await()
                    .exceptionHandler(expected -> {})
                    .process(message -> Future.failedFuture(new IllegalStateException("of a")));
            client.consumer(WORK, ConsumerOptions.DEFAULT.withSubscription("b"))
                    .await()
                    .process(message -> message.lastFailure() == null ? message.nack("of b") : message.nack());
            assertThat(deadReasons(team, 2)).containsExactlyInAnyOrder(BAD_STATE + "of a", "of b");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void theCopyForADeadLetterExchangeHasTheReason() throws Exception {
        Team team = Team.create(sluice.cluster(), "team")
                .define(DEAD, "")
                .define(WORK, "'deadLetterExchange':'amq.default','deadLetterKey':'dead'");
        team.publish(WORK, "job");
        try (SluiceClient client = team.connect()) {
            assertThat(next(client.receiver(WORK))
                            .receipt()
                            .discard("no such order")
                            .get())
                    .isTrue();
        }
        assertThat(deadReasons(team, 1)).containsExactly("no such order");
    }

    @Test
    void aTenantOverItsStorageQuotaNacksWithoutReasons() throws Exception {
        Team team = team(1, "'maxDeliveries':1");
        team.publish(WORK, List.of(Message.of("x".repeat(5_000)), Message.of("pushed")));
        team.asOperator("PATCH", "", "{'limits':{'storageBytes':1000}}");
        try (SluiceClient client =
                SluiceClient.connect(options(team).listener(ClientListener.NONE).build())) {
            team.define("jobs/probe", "'maxDeliveries':1");
            Publisher publisher = client.publisher("jobs");
            Eventually.gets(() -> publisher
                    .publish("probe", Message.of(""))
                    .handle((stored, refused) -> refused != null)
                    .join());
            next(client.receiver(WORK)).receipt().discard("too late").get();
            client.consumer(WORK, ConsumerOptions.DEFAULT, delivery -> delivery.discard("too late"));
            assertThat(deadReasons(team, 2)).containsExactly("", "");
        }
    }
}
