package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.Declared;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
@Timeout(300)
class TenantTransferIT {
    private Account account;
    private Archives archives;
    private SluiceClient source;
    private String copy;

    @BeforeEach
    void define(Account fresh) {
        account = fresh;
        archives = new Archives(account.node());
        copy = account.name() + "-copy";
        admin("PUT", "/groups/g", """
                {'queues':[{'name':'work','deadLetterQueue':'dead'},{'name':'dead'},
                 {'name':'prices','form':'state','subscriptions':{'a':'#'}},
                 {'name':'news','form':'topic','subscriptions':{'a':'#','b':'#'}},
                 {'name':'history','form':'stream','maxAgeMs':3600000,'subscriptions':{'a':'#'}}]}""");
        source = account.connect();
    }

    private JsonObject admin(String method, String path, String body) {
        return Eventually.gets(() -> account.admin(method, path, body.replace('\'', '"')));
    }

    private SluiceClient connectToCopy() {
        return Eventually.gets(() -> SluiceClient.connect(ClientOptions.builder()
                .seeds(account.node().tcp())
                .tenant(copy)
                .key(account.key())
                .build()));
    }

    private static List<ReceivedMessage> take(Receiver receiver, int count) {
        List<ReceivedMessage> all = new ArrayList<>();
        while (all.size() < count) {
            all.addAll(Eventually.gets(() ->
                    receiver.withLeaseMs(300_000).receive(Math.min(100, count - all.size()), 1_000)));
        }
        return all;
    }

    private static List<String> texts(List<ReceivedMessage> messages) {
        return messages.stream()
                .map(message -> new String(message.body(), StandardCharsets.UTF_8))
                .toList();
    }

    private void publish(String queue, Stream<Message> messages) {
        try (Publisher publisher = source.publisher("g")) {
            messages.map(message -> publisher.publish(queue, message)).toList().forEach(CompletableFuture::join);
        }
    }

    private void assertSame(String path) throws IOException {
        assertThat(archives.get("tenants/" + copy + path)).isEqualTo(admin("GET", path, ""));
    }

    @Test
    void theKeysOfAFleetComeAlong() throws Exception {
        List<String> names = IntStream.range(0, 500).mapToObj(i -> "d" + i).toList();
        admin(
                "POST",
                "/device-keys",
                JsonObject.of("names", names, "permissions", List.of("publish:*/*"))
                        .encode());
        archives.upload(archives.export(account.name()), copy, 201);
        assertSame("/device-keys?limit=1000");
        connectToCopy().close();
    }

    @Test
    void workKeepsItsTimesCountsAndDeadLetters() throws Exception {
        publish(
                "work",
                Stream.of(
                        Message.of("bad"),
                        Message.of("held"),
                        Message.of("new"),
                        Message.of("late").withDelayMs(3_600_000)));
        List<ReceivedMessage> taken = take(source.receiver("g/work"), 2);
        taken.get(0).receipt().nack(false, 0).join();

        assertThat(archives.upload(archives.export(account.name()), copy, 201).getLong("messages"))
                .isEqualTo(4);

        assertSame("/definition");
        assertSame("/groups/g/queues/dead/messages");
        assertSame("/groups/g/queues/work/messages?state=delayed");
        assertThat(taken.get(1).receipt().ack().join()).isTrue();
        account.node().admin("POST", "/v1/tenants/" + copy + "/groups/g/queues/dead/redrive", "{}");
        try (SluiceClient client = connectToCopy()) {
            List<ReceivedMessage> again = take(client.receiver("g/work"), 3);
            assertThat(texts(again)).containsExactly("held", "new", "bad");
            assertThat(again.get(0).deliveryCount()).isEqualTo(2);
            assertThat(again.get(0).timestampMs()).isEqualTo(taken.get(1).timestampMs());
        }
        assertThat(texts(take(source.receiver("g/work"), 1))).containsExactly("new");
    }

    @Test
    void everyFormKeepsItsPlacesAlsoInACopyOfTheCopy() throws Exception {
        admin("PUT", "/groups/memory", "{'storage':'memory','queues':[{'name':'q'}]}");
        admin("POST", "/groups/g/exchanges", "{'name':'events','type':'topic'}");
        admin(
                "POST",
                "/groups/g/exchanges",
                "{'name':'later','type':'x-delayed-message','arguments':{'x-delayed-type':'direct'}}");
        admin("POST", "/groups/g/policies", "{'name':'p','pattern':'local','definition':{'max-length':99}}");
        admin("POST", "/groups/g/bindings", "{'source':'events','destination':'work'}");
        try (FramePeer peer = new FramePeer(account, account.key())) {
            peer.ask(Declare.make(1, "g/local", LocalQueueSpec.NONE), Declared.class);
        }
        for (String queue : List.of("news", "history", "prices")) {
            publish(queue, Stream.of("1", "2").map(text -> Message.of(text).withKey("k")));
        }
        take(source.receiver("g/news").withSubscription("a"), 1)
                .get(0)
                .receipt()
                .ack()
                .join();
        ReceivedMessage first =
                take(source.receiver("g/history").withSubscription("a"), 1).get(0);
        first.receipt().ack().join();

        archives.upload(archives.export(account.name()), copy + "0", 201);
        assertThat(archives.upload(archives.export(copy + "0"), copy, 201).encode())
                .contains("groups in memory");

        for (String path : List.of(
                "/definition",
                "/groups/g/exchanges",
                "/groups/g/bindings",
                "/groups/g/policies",
                "/groups/g/local-queues")) {
            assertSame(path);
        }
        try (SluiceClient client = connectToCopy()) {
            assertThat(texts(take(client.receiver("g/news").withSubscription("a"), 1)))
                    .containsExactly("2");
            assertThat(texts(take(client.receiver("g/news").withSubscription("b"), 2)))
                    .containsExactly("1", "2");
            assertThat(texts(take(client.receiver("g/prices").withSubscription("a"), 1)))
                    .containsExactly("2");
            client.publisher("g").publish("history", Message.of("3")).join();
            client.publisher("memory").publish("q", Message.of("4")).join();
            assertThat(take(client.receiver("g/history").withSubscription("a"), 2))
                    .extracting(ReceivedMessage::offset)
                    .containsExactly(first.offset() + 1, first.offset() + 2);
        }
    }

    @Test
    void retainedMessagesStay() throws Exception {
        admin("PUT", "/groups/mqtt", "{'queues':[{'name':'topics','form':'topic','keySyntax':'mqtt'}]}");
        Mqtt5BlockingClient device = Mqtt5Client.builder()
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtt"))
                .buildBlocking();
        device.connectWith()
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(StandardCharsets.UTF_8))
                .applySimpleAuth()
                .send();
        device.publishWith()
                .topic("rooms/1")
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(new byte[] {21})
                .send();

        archives.upload(archives.export(account.name()), copy, 201);
        device.disconnect();

        String retained = "/groups/mqtt/queues/topics/messages?state=retained";
        assertThat(admin("GET", retained, "").getJsonArray("messages")).hasSize(1);
        assertSame(retained);
    }

    @Test
    void aDamagedOrInterruptedImportLeavesNothingAndCanBeRepeated() throws Exception {
        publish("work", IntStream.range(0, 100).mapToObj(i -> Message.of(new byte[10_000])));
        byte[] archive = archives.export(account.name());
        byte[] damaged = archive.clone();
        damaged[damaged.length / 2] ^= 1;

        assertThat(archives.upload(archive, account.name(), 409).encode()).contains("under another name");
        assertThat(archives.upload(new byte[100], copy, 400).encode()).contains("not an archive");
        Socket interrupted = archives.uploadMost(archive, copy);
        assertThatThrownBy(() -> archives.get("tenants/" + copy)).hasMessageContaining("no tenant");
        interrupted.close();
        archives.awaitAudit("cancel import", copy);
        assertThat(archives.upload(damaged, copy, 400).encode()).contains("record at byte", "checksum");
        assertThat(archives.upload(Arrays.copyOf(archive, archive.length - 1), copy, 400)
                        .encode())
                .contains("ends early");

        archives.upload(archive, copy, 201);
        Eventually.gets(() ->
                archives.get("pending?tenant=" + copy).getJsonArray("pending").isEmpty());
        assertThat(archives.get("tenants/" + copy + "/groups/g/queues/work").getLong("depth"))
                .isEqualTo(100);
    }

    @Test
    void transactionsBetweenShardsAreInTheCopyOnce() throws Exception {
        copyDuringTransactions();
    }

    @Test
    @InCluster
    void anyNodeOfAClusterExportsAndImports() throws Exception {
        archives = new Archives(account.cluster().node((account.leaderOf("g") + 1) % 3));
        copyDuringTransactions();
    }

    private void copyDuringTransactions() throws Exception {
        int shard = admin("PUT", "/groups/far", "{'queues':[{'name':'done'}]}").getInteger("shard") == 0 ? 1 : 0;
        String move = JsonObject.of("shard", shard).encode();
        Eventually.gets(() -> admin("GET", "/groups/far", "").getInteger("shard") == shard
                || !account.admin("POST", "/groups/far/move", move).isEmpty());
        Eventually.gets(() -> archives.get("pending?tenant=" + account.name())
                .getJsonArray("pending")
                .isEmpty());
        List<String> sent = IntStream.range(0, 200).mapToObj(String::valueOf).toList();
        publish("work", sent.stream().map(Message::of));
        forward(source, 1);
        Eventually.gets(() -> admin("GET", "/groups/far/queues/done", "").getLong("depth") > 0);

        byte[] archive = archives.export(account.name());
        Eventually.gets(() -> archives.get("tenants?limit=1000").encode().contains(copy)
                || !archives.upload(archive, copy, 201).isEmpty());

        try (SluiceClient client = connectToCopy()) {
            forward(client, 100);
            assertThat(texts(take(client.receiver("far/done"), sent.size()))).containsExactlyInAnyOrderElementsOf(sent);
        }
    }

    private static void forward(SluiceClient client, int prefetch) {
        Eventually.gets(() ->
                client.consumer("g/work", ConsumerOptions.DEFAULT.withPrefetch(prefetch, 1 << 20), (Delivery each) -> {
                    var unused = client.transaction()
                            .ack(each)
                            .publish("far/done", Message.of(each.body()))
                            .commit();
                }));
    }
}
