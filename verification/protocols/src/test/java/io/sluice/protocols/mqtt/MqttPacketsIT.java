package io.sluice.protocols.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.sluice.protocols.mqtt.RawDevice.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** MQTT packet by packet: what libraries hide, or never send. */
@ExtendWith(SharedNodes.class)
final class MqttPacketsIT {
    private static final String TOPICS = "/groups/mqtt/queues/topics";
    private final List<RawDevice> devices = new ArrayList<>();
    private Account account;

    @BeforeEach
    void open(Account given) {
        account = given;
    }

    @AfterEach
    void close() throws IOException {
        for (RawDevice device : devices) {
            device.close();
        }
    }

    private MqttMessageBuilders.ConnectBuilder login(String id) {
        return RawDevice.login(account, id);
    }

    private RawDevice connect(MqttMessageBuilders.ConnectBuilder login) throws IOException {
        RawDevice device = RawDevice.connect(account.port("mqtt"), login);
        devices.add(device);
        return device;
    }

    private RawDevice connect(String id) throws IOException {
        RawDevice device = connect(login(id));
        assertThat(device.connackCode()).isZero();
        return device;
    }

    private static MqttMessageBuilders.ConnectBuilder withWill(
            MqttMessageBuilders.ConnectBuilder login, String topic, String body) {
        return login.willFlag(true).willTopic(topic).willMessage(body.getBytes(UTF_8));
    }

    private int subscriptionCount() throws IOException {
        return account.admin("GET", TOPICS + "/subscriptions", "")
                .getJsonArray("subscriptions")
                .size();
    }

    @Test
    void aRepeatOfQos2IsStoredOnceUntilItsIdIsReleased() throws IOException {
        RawDevice reader = connect("reader");
        reader.subscribe(0, "t");
        for (MqttVersion version : List.of(MqttVersion.MQTT_3_1_1, MqttVersion.MQTT_5)) {
            var login = login("writer" + version).protocolVersion(version);
            connect(login).send(message("t", "first", 2, 7).build());
            assertThat(reader.take()).isEqualTo("first");
            RawDevice writer = connect(login);
            writer.send(message("t", "first", 2, 7).build());
            writer.await(PUBREC, 7);
            writer.reply(PUBREL, 7);
            writer.await(PUBCOMP, 7);
            connect(login).send(message("t", "second", 2, 7).build());
            assertThat(reader.take()).isEqualTo("second");
        }
    }

    @Test
    void aDeliveryOfQos2ContinuesAtItsStepUnderItsId() throws IOException {
        RawDevice first = connect("reader");
        first.subscribe(2, "t");
        RawDevice writer = connect("writer");
        writer.send(message("t", "a", 2, 1).build());
        writer.send(message("t", "b", 2, 2).build());
        int a = first.receive().id();
        int b = first.receive().id();
        first.reply(PUBREC, a);
        first.await(PUBREL, a);

        RawDevice second = connect("reader");
        assertThat(first.disconnectCode()).isEqualTo(0x8E);
        assertThat(second.connack.isSessionPresent()).isTrue();
        second.await(PUBREL, a);
        assertThat(second.receive()).extracting("body", "id", "dup").containsExactly("b", b, true);
        second.reply(PUBCOMP, a);
        second.reply(PUBREC, b);
        second.await(PUBREL, b);

        RawDevice third = connect("reader");
        third.await(PUBREL, b);
        writer.send(message("t", "c", 0, 0).build());
        assertThat(third.take()).isEqualTo("c");
    }

    @Test
    void retainedMessagesComeFirstAndAgainAndAreListed() throws IOException {
        RawDevice writer = connect("writer");
        writer.retain("a/1", "old");
        writer.retain("a/1", "new");
        writer.retain("a/2", "gone");
        writer.retain("a/2", "");
        writer.retain("$a/1", "hidden");
        RawDevice reader = connect("reader");
        for (int i = 0; i < 2; i++) {
            reader.subscribe(1, "#");
            assertThat(reader.receive()).extracting("topic", "body", "retain").containsExactly("a/1", "new", true);
        }
        writer.retain("$a/1", "hidden");
        writer.retain("a/1", "live");
        assertThat(reader.receive()).extracting("body", "retain").containsExactly("live", false);
        assertThat(account.admin("GET", TOPICS + "/messages?state=retained", "").getJsonArray("messages"))
                .hasSize(2);
    }

    @Test
    void aWillFollowsTheLastPublishUnlessTheClientSaidGoodbye() throws IOException {
        RawDevice reader = connect("reader");
        reader.subscribe(0, "status");
        connect(withWill(login("polite"), "status", "never")).disconnect();
        RawDevice lost = connect(withWill(login("lost"), "status", "offline").willRetain(true));
        lost.send(message("status", "online", 0, 0).retained(true).build());
        lost.close();
        assertThat(List.of(reader.take(), reader.take())).containsExactly("online", "offline");
        reader.subscribe(0, "status");
        assertThat(reader.take()).isEqualTo("offline");
    }

    @Test
    void aNewTopicQueueKeepsNoQos0ForAnAbsentClient() throws IOException {
        RawDevice door = connect(withWill(login("door"), "status", "offline"));
        door.subscribe(1, "t");
        RawDevice writer = connect("writer");
        writer.subscribe(0, "status");
        door.close();
        assertThat(writer.take()).isEqualTo("offline");
        writer.send(message("t", "stale", 0, 0).build());
        writer.publish("t", "kept");

        assertThat(connect("door").take()).isEqualTo("kept");
    }

    @Test
    void aSharedSubscriptionEndsWithItsLastMember() throws IOException {
        RawDevice away = connect("away");
        assertThat(away.subscribe(2, "$share/g/t")).containsExactly(1);
        away.disconnect();
        RawDevice other = connect(login("other").properties(MqttProperties.NO_PROPERTIES));
        other.subscribe(1, "$share/g/t");
        other.unsubscribe("$share/g/t");
        other.publish("t", "kept");
        RawDevice back = connect("away");
        assertThat(back.take()).isEqualTo("kept");
        back.subscribe(0, "own*");
        assertThat(subscriptionCount()).isEqualTo(2);
        back.unsubscribe("$share/g/t");
        back.unsubscribe("own*");
        assertThat(subscriptionCount()).isZero();
    }

    @Test
    void aDeviceUsesOnlyItsOwnTopicsInAnyProtocol() throws IOException {
        String key =
                account.newKey("fleet", "publish:mqtt/topics:up/{clientId}/#", "consume:mqtt/topics:down/{clientId}/+");
        byte[] secret = key.getBytes(UTF_8);
        assertThat(connect(login("early").password(secret)).connackCode()).isEqualTo(0x87);
        RawDevice backend = connect("backend");
        backend.subscribe(0, "up/#");
        RawDevice device = connect(login("d1").password(secret));
        assertThat(device.subscribe(1, "down/d1/+", "down/d1/#", "down/+/x", "#", "$share/g/#", "$queue/mqtt/topics"))
                .containsExactly(1, 0x87, 0x87, 0x87, 0x87, 0x8F);
        assertThat(List.of(
                        device.publish("up/d2/x", "no"),
                        device.publish("$queue/mqtt/topics", "no"),
                        device.publish("up/d1/x", "yes")))
                .containsExactly(0x87, 0x90, 0);
        assertThat(backend.take()).isEqualTo("yes");
        assertThat(connect(login("+").password(secret)).subscribe(1, "down/+/x", "down/d1/x"))
                .containsOnly(0x87);
        assertThat(connect(withWill(login("d2").password(secret), "up/d1", "no"))
                        .connackCode())
                .isEqualTo(0x87);
        try (SluiceClient other = SluiceClient.connect(ClientOptions.builder()
                .seeds(account.node().tcp())
                .tenant(account.name())
                .key(key)
                .build())) {
            assertThatThrownBy(() -> other.consumer("mqtt/topics", ConsumerOptions.DEFAULT, Delivery::ack))
                    .hasMessageContaining("may not consume");
            assertThatThrownBy(() -> other.publisher("mqtt")
                            .publish("topics", Message.of("no").withKey("up/d1/x"))
                            .join())
                    .hasMessageContaining("may not publish");
        }
    }

    @Test
    void aKeyForOneDeviceCannotTakeAnotherClientId() throws IOException {
        connect("backend");
        byte[] secret = account.newKey("d1", "consume:mqtt/topics:down/{key}").getBytes(UTF_8);
        assertThat(connect(login("backend").password(secret)).connackCode()).isEqualTo(0x87);
        RawDevice device = connect(login("d1").password(secret));
        assertThat(device.subscribe(2, "down/d1", "down/d2")).containsExactly(2, 0x87);
        assertThat(device.publish("down/d1", "no")).isEqualTo(0x87);
        assertThatThrownBy(() -> account.newKey("bad", "consume:mqtt/topics:a/{id}"))
                .hasMessageContaining("{clientId}");
    }

    @Test
    void manyDevicesOfOneKeyKeepTheirPermissionsOnSharedProducers() throws IOException {
        RawDevice backend = connect("backend");
        backend.subscribe(1, "+");
        byte[] secret =
                account.newKey("fleet", "publish:mqtt/topics:{clientId}").getBytes(UTF_8);
        for (int i = 0; i < 40; i++) {
            RawDevice device = connect(login("d" + i).password(secret));
            assertThat(List.of(device.publish("other", "no"), device.publish("d" + i, "m" + i)))
                    .containsExactly(0x87, 0);
            assertThat(backend.take()).isEqualTo("m" + i);
        }
    }

    @Test
    void badPacketsGetTheirCodesAndLeaveOthersAlone() throws IOException {
        RawDevice neighbour = connect("neighbour");
        Map<String, Integer> codes = Map.of(
                "30ffffff7f",
                0x95,
                "30ffffffff01",
                0x81,
                "3603000161",
                0x81,
                "3003ffff61",
                0x81,
                "30040001ff00",
                0x81,
                "c002c000",
                0x81,
                "3003000000",
                0x82,
                "1000",
                0x82,
                "300700016103230011",
                0x94,
                "8203000100",
                0x82);
        for (Map.Entry<String, Integer> each : codes.entrySet()) {
            RawDevice device = connect(each.getKey());
            device.write(HexFormat.of().parseHex(each.getKey()));
            assertThat(device.disconnectCode()).as(each.getKey()).isEqualTo(each.getValue());
            assertThat(neighbour.publish("t", "still here")).isZero();
        }
        assertThat(neighbour.subscribe(0, "a/#/b", "a+", "", "$share/g", "$queue/no/queue"))
                .containsOnly(0x8F);
        assertThat(neighbour.publish("t".repeat(1025), "")).isEqualTo(0x90);
    }

    @Test
    void refusedLoginsGetTheCodesOfTheirVersion() throws IOException {
        assertThat(connect(login("a").password(new byte[] {'x'})).connackCode()).isEqualTo(0x86);
        assertThat(connect(login("a").protocolVersion(MqttVersion.MQTT_3_1)).connackCode())
                .isEqualTo(1);
        assertThat(connect(login("").protocolVersion(MqttVersion.MQTT_3_1_1)).connackCode())
                .isEqualTo(2);
        assertThat(connect(withWill(login("a"), "t", "x".repeat(33_000))).connackCode())
                .isEqualTo(0x95);
        assertThat(connect("").connack.properties().getProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER))
                .isNotNull();
    }

    @Test
    void theClientsReceiveMaximumAndPacketSizeHold() throws IOException {
        MqttProperties limits = RawDevice.property(MqttProperties.RECEIVE_MAXIMUM, 1);
        limits.add(new MqttProperties.IntegerProperty(MqttProperties.MAXIMUM_PACKET_SIZE, 64));
        RawDevice reader = connect(login("reader").properties(limits));
        reader.subscribe(1, "t");
        RawDevice writer = connect("writer");
        for (String body : List.of("a", "x".repeat(64), "b")) {
            writer.publish("t", body);
        }
        int id = reader.receive().id();
        reader.ping();
        reader.reply(PUBACK, id);
        assertThat(reader.take()).isEqualTo("b");
    }

    @Test
    void aWorkQueueTakesAndGivesMessagesUntilItIsFull() throws IOException {
        account.admin("PUT", "/groups/jobs", "{\"queues\":[{\"name\":\"q\",\"maxMessages\":1}]}");
        RawDevice device = connect("device");
        assertThat(List.of(
                        device.publish("$queue/jobs/q", "a"),
                        device.publish("$queue/jobs/q", "b"),
                        device.publish("$queue/jobs/none", "c")))
                .containsExactly(0, 0x97, 0x90);
        RawDevice old = connect(login("old").protocolVersion(MqttVersion.MQTT_3_1_1));
        old.send(message("$queue/jobs/q", "d", 1, 1).build());
        assertThat(old.next()).isNull();
        RawDevice worker = connect("worker");
        worker.subscribe(1, "$queue/jobs/q");
        assertThat(worker.take()).isEqualTo("a");
        worker.unsubscribe("$queue/jobs/q");
        device.send(message("$queue/jobs/q", "e", 2, 1).build());
        assertThat(device.await(PUBREC, 1)).isZero();
        worker.subscribe(1, "$queue/jobs/q");
        assertThat(worker.take()).isEqualTo("e");
    }

    @Test
    void aSessionGoesOnAfterItsTopicQueueWasDeleted() throws IOException {
        RawDevice reader = connect("reader");
        reader.subscribe(1, "t");
        assertThatThrownBy(() -> account.admin("PATCH", TOPICS, "{\"keySyntax\":\"dots\"}"))
                .hasMessageContaining("cannot change");
        account.admin("DELETE", TOPICS, "");
        assertThat(reader.disconnectCode()).isEqualTo(0x98);
        RawDevice back = connect("reader");
        connect("writer").publish("t", "again");
        assertThat(back.take()).isEqualTo("again");
    }
}
