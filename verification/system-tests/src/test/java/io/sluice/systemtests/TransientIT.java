package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ClientListener;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.Receipt;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Durability;
import io.sluice.protocol.Message;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Groups in memory, changes of storage, and replies, on one node with two event loops. */
@Timeout(180)
class TransientIT {
    private static final long WAIT_MS = 60_000;
    private static final ConsumerOptions ACKING = ConsumerOptions.DEFAULT.withAutoAck(true);
    private static final Message LARGE = Message.of(new byte[32 << 10]);

    /** Groups in memory get about 10 MB in each shard, since this JVM has a heap of 1 GB. */
    @RegisterExtension
    static final EmbeddedNodes sluice =
            new EmbeddedNodes(1, "--node-event-loops", "2", "--log-shards", "2", "--groups-memory-percent", "2");

    private static final TestNode node = new TestNode(sluice);

    /** With {@code kept/q} on disk, and the work queue {@code live/q} and the topic {@code live/ping} in memory. */
    private static String onboard(String tenant) throws IOException {
        String key = node.onboard(tenant, new JsonObject(), "kept/q");
        put(tenant, "live", "{'form':'transient','queues':[{'name':'ping'},{'name':'q','form':'work'}]}");
        return key;
    }

    private static SluiceClient client(String tenant) throws IOException {
        return node.connect(tenant, onboard(tenant));
    }

    private static JsonObject put(String tenant, String group, String json) throws IOException {
        return new JsonObject(
                node.local().admin("PUT", "/v1/tenants/" + tenant + "/groups/" + group, json.replace('\'', '"')));
    }

    private static void awaitMoves() {
        Eventually.holds(
                () -> new JsonObject(node.local().admin("GET", "/v1/pending", "")).getInteger("count") == 0,
                () -> "a move does not end");
    }

    @Test
    void requestsGetTheFirstSomeOrAllReplies() throws Exception {
        String key = onboard("asks");
        try (SluiceClient asking = node.connect("asks", key);
                SluiceClient other = node.connect("asks", key)) {
            Publisher publisher = asking.publisher("live");
            assertThatThrownBy(publisher.request("none", Message.of("?"), WAIT_MS)::join)
                    .hasCauseInstanceOf(PublishRejectedException.class);
            assertThatThrownBy(publisher.request("ping", Message.of("?"), 20)::join)
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThat(publisher.requestAll("ping", Message.of("?"), 20).join()).isEmpty();
            asking.consumer(
                    "live/ping",
                    ACKING,
                    request -> request.reply(Message.of(request.body()).withKey("a")));
            other.consumer(
                    "live/ping",
                    ACKING,
                    request -> request.reply(Message.of(request.body()).withKey("b")));

            assertThat(publisher
                            .request("ping", Message.of("one"), WAIT_MS)
                            .join()
                            .text())
                    .isEqualTo("one");
            var asked = IntStream.range(0, 500)
                    .mapToObj(i -> publisher.requestMany("ping", Message.of("" + i), 2, WAIT_MS))
                    .toList();
            for (int i = 0; i < asked.size(); i++) {
                assertThat(asked.get(i).join())
                        .extracting(reply -> reply.key() + reply.text())
                        .containsExactlyInAnyOrder("a" + i, "b" + i);
            }
        }
    }

    @Test
    void repliesStayWithinTheirTenantAndItsRate() throws Exception {
        BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onError(Throwable error) {
                errors.add(error);
            }
        };
        try (SluiceClient own = node.connect("own", onboard("own"), listener);
                SluiceClient stranger = node.connect("stranger", onboard("stranger"), listener)) {
            var reply = own.publisher("kept").request("q", Message.of("?"), WAIT_MS);
            String address = Inbox.of(own, "kept/q").next().headers().get("reply-to");
            for (String wrong : List.of(address, "reply:%", "reply:abcd.x", "")) {
                stranger.reply(wrong, Message.of("wrong"));
                assertThat(errors.take()).hasMessageContaining("no reply address");
            }
            own.reply(address, Message.of("right"));
            assertThat(reply.join().text()).isEqualTo("right");

            node.local().admin("PATCH", "/v1/tenants/own", "{\"limits\":{\"publish.messagesPerSecond\":1}}");
            IntStream.range(0, 500).forEach(i -> own.reply(address, Message.of("too many")));
            assertThat(errors.take()).hasMessageContaining("THROTTLED");
        }
    }

    @Test
    void storageChangesUnderLoadWithoutLossOrRepeat() throws Exception {
        try (SluiceClient client = client("changes");
                Inbox inbox = Inbox.of(client, "kept/q")) {
            Publisher publisher = client.publisher("kept");
            assertThat(put("changes", "kept?dryRun=true", "{'storage':'memory'}")
                            .encode())
                    .contains("storage of group kept");
            assertThat(client.durability("kept")).isEqualTo(Durability.DISK);
            List<String> sent = new ArrayList<>();
            List<String> got = new ArrayList<>();
            for (String storage : List.of("memory", "disk", "memory", "disk")) {
                FutureTask<JsonObject> change =
                        new FutureTask<>(() -> put("changes", "kept", "{'storage':'" + storage + "'}"));
                new Thread(change).start();
                do {
                    // Two in and one out, so that waiting and unacked messages move along.
                    for (int i = 0; i < 2; i++) {
                        sent.add("" + sent.size());
                        publisher
                                .publish("q", Message.of(sent.get(sent.size() - 1)))
                                .join();
                    }
                    got.addAll(inbox.take(1));
                } while (!change.isDone());
                change.get();
                awaitMoves();
                Eventually.holds(
                        () -> client.durability("kept").label().equals(storage), () -> "the client was not told");
            }
            got.addAll(inbox.take(sent.size() - got.size()));
            assertThat(got).isEqualTo(sent);
            node.awaitEmpty("changes", "kept/q");
        }
    }

    @Test
    void aFullTenantIsThrottledAndItsNeighbourIsNot() throws Exception {
        try (SluiceClient full = client("full");
                SluiceClient neighbour = client("neighbour")) {
            int shard = put("full", "live", "{}").getInteger("shard");
            node.local().admin("POST", "/v1/tenants/neighbour/groups/live/move", "{\"shard\":" + shard + "}");
            awaitMoves();
            Publisher publisher = full.publisher("live", PublisherOptions.DEFAULT.withRetryThrottled(false));
            assertThatThrownBy(() -> IntStream.range(0, 1_000)
                            .forEach(i -> publisher.publish("q", LARGE).join()))
                    .hasMessageContaining("groups.memoryPercent");

            neighbour.publisher("live").publish("q", LARGE).join();
            assertThat(neighbour.durability("live")).isEqualTo(Durability.MEMORY);

            Publisher kept = full.publisher("kept");
            IntStream.range(0, 32).forEach(i -> kept.publish("q", LARGE).join());
            assertThatThrownBy(() -> put("full", "kept", "{'storage':'memory'}"))
                    .hasMessageContaining("keeps storage 'disk'");
            node.awaitHeld("full", "kept/q", 32);
            node.local().admin("DELETE", "/v1/tenants/full/groups/live", "");
        }
    }

    @Test
    void unreadMessagesBetweenAFloodDoNotFillTheMemory() throws Exception {
        try (SluiceClient client = client("sparse")) {
            Publisher publisher = client.publisher("live");
            List<String> unread =
                    IntStream.range(0, 200).mapToObj(Integer::toString).toList();
            assertThat(node.queue("sparse", "live/ping").getLong("maxBytes")).isEqualTo(4 << 20);
            put("sparse", "live/queues/ping", "{'maxBytes':500000,'subscriptions':{'asleep':'#'}}");
            Message flood = Message.of(new byte[200 << 10]);
            for (String text : unread) {
                publisher.publish("q", Message.of(text)).join();
                publisher.publish("ping", flood).join();
            }
            assertThat(Inbox.of(client, "live/q").take(unread.size())).isEqualTo(unread);
            assertThat(node.queue("sparse", "live/ping")
                            .getJsonObject("dropped")
                            .getLong("overflow"))
                    .isPositive();
        }
    }

    @Test
    void aCrashLosesMessagesInMemoryAndNothingElse() throws Exception {
        try (SluiceClient client = client("crash")) {
            put("crash", "saved", "{'storage':'memory','queues':[{'name':'q'}]}");
            client.publisher("saved").publish("q", Message.of("saved")).join();
            put("crash", "saved", "{'storage':'disk'}");
            awaitMoves();
            Publisher publisher = client.publisher("live");
            publisher.publish("q", Message.of("lost")).join();
            Receipt stale = client.receiver("live/q").receive(1, WAIT_MS).get(0).receipt();
            var unanswered = publisher.request("q", Message.of("lost too"), WAIT_MS);
            node.awaitHeld("crash", "live/q", 2);
            // Confirms come in order. Without its confirm, the request could be stored anew.
            publisher.publish("q", Message.of("lost last")).join();

            node.killAndRestart();

            assertThatThrownBy(unanswered::join).hasMessageContaining("connection ended");
            publisher.publish("q", Message.of("new")).join();
            ReceivedMessage fresh =
                    client.receiver("live/q").receive(1, WAIT_MS).get(0);
            assertThat(fresh.body()).asString().isEqualTo("new");
            assertThat(stale.ack().join()).isFalse();
            assertThat(fresh.receipt().ack().join()).isTrue();
            assertThat(Inbox.of(client, "saved/q").take(1)).containsExactly("saved");
        }
    }

    @Test
    void aGroupOfStatesIsDeletedAndMadeAgain() throws Exception {
        try (SluiceClient client = client("again")) {
            for (String round : List.of("first", "second")) {
                put("again", "prices", "{'form':'state','storage':'memory','queues':[{'name':'q'}]}");
                Publisher publisher = client.publisher("prices");
                publisher.publish("q", Message.of("outdated").withKey(round)).join();
                publisher.publish("q", Message.of(round).withKey(round)).join();
                Inbox inbox = Inbox.of(client, "prices/q");
                assertThat(inbox.take(1)).containsExactly(round);
                node.local().admin("DELETE", "/v1/tenants/again/groups/prices", "");
                assertThatThrownBy(inbox.consumer().ended()::join).hasMessageContaining("NOT_FOUND");
            }
        }
    }

    @Test
    void contradictionsAreRefusedWithARemedy() throws Exception {
        onboard("wrong");
        assertThatThrownBy(() -> put("wrong", "g", "{'form':'transient','storage':'disk'}"))
                .hasMessageContaining("use form 'topic'");
        assertThatThrownBy(() -> put("wrong", "g", "{'storage':'tape'}")).hasMessageContaining("memory");
        assertThatThrownBy(() -> put("wrong", "live/queues/s", "{'form':'stream'}"))
                .hasMessageContaining("use a group on disk");
    }

    @ParameterizedTest
    @EnumSource
    void otherClientsRequestAndReply(Language language) throws Exception {
        language.assumeInstalled();
        String tenant = language.name().toLowerCase(Locale.ROOT);
        Map<String, String> settings =
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", tenant, "SLUICE_KEY", onboard(tenant));
        try (ClientScript script = new ClientScript(language, "replies", settings)) {
            assertThat(script.awaitEnd()).containsExactly("closed");
        }
    }
}
