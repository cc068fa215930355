package io.sluice.gatewaymqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaymqtt.wire.PacketCodec;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An unacknowledged message of QoS 1 keeps its packet id. Each connection here is at a new node. */
final class PacketIdsTest {
    private static final String WORK = "$queue/amqp/work";
    private static final int V3 = 0;

    private final AdapterRig rig = new AdapterRig();
    private final Client sender = new Client("sender", V3);

    private record Got(String body, int qos, int id, boolean dup) {
        Got again() {
            return new Got(body, qos, id, true);
        }
    }

    PacketIdsTest() {
        rig.admin.makeQueue("amqp/work", Map.of());
    }

    @ParameterizedTest
    @CsvSource({"a, 0, true", "a, 100, false", "$share/g/a, 0, false", "$share/g/a, 100, true", WORK + ", 0, true"})
    void aLateAckRemovesOnlyItsOwnMessage(String filter, int window, boolean hangsUp) {
        String topic = filter.equals(WORK) ? WORK : "a";
        Client first = new Client("device", window).subscribe(1, filter);
        sender.publish(1, topic, "0", "1", "2", "3");
        List<Got> before = first.got();
        first.ack(before.get(2), before.get(0));
        if (hangsUp) {
            first.socket.close();
        }
        Client second = new Client("device", window);
        sender.publish(1, topic, "4", "5");
        List<Got> after = second.got();
        assertThat(after)
                .hasSize(4)
                .startsWith(before.get(1).again(), before.get(3).again());
        second.ack(before.get(3), before.get(3), before.get(0));
        if (hangsUp) {
            second.socket.close();
        }
        assertThat(new Client("device", window).got())
                .containsExactly(
                        after.get(0), after.get(2).again(), after.get(3).again());
    }

    @Test
    void retainedMessagesAndAllQosKeepTheirOrderAndIds() {
        sender.send(Client.message(1, "r", "retained").retained(true).build());
        Client first = new Client("device", V3).subscribe(2, "a", "r");
        for (int i = 0; i < 6; i++) {
            sender.publish(i % 3, "a", "m" + i);
        }
        List<Got> before = first.got();
        assertThat(before).extracting(Got::body).containsExactly("retained", "m0", "m1", "m2", "m3", "m4", "m5");
        assertThat(new Client("device", V3).got())
                .isEqualTo(before.stream()
                        .filter(each -> each.qos > 0)
                        .map(Got::again)
                        .toList());
    }

    @Test
    void aSmallerWindowRepeatsMessagesLaterUnderTheirIds() {
        Client first = new Client("device", 10).subscribe(1, "a");
        sender.publish(1, "a", "0", "1", "2");
        List<Got> before = first.got();
        Client second = new Client("device", 1);
        second.ack(before.get(2));
        for (Got each : before) {
            assertThat(second.got()).containsExactly(each.again());
            second.ack(each);
        }
    }

    @Test
    void eachCopyKeepsItsIdUntilAllAreAcknowledged() {
        Client first = new Client("device", 10).subscribe(1, "a", "+");
        sender.publish(1, "a", "0");
        List<Got> copies = first.got();
        first.ack(copies.get(1));
        Client second = new Client("device", 10);
        assertThat(second.got())
                .containsExactly(copies.get(0).again(), copies.get(1).again());
        second.ack(copies.get(1), copies.get(0));
        assertThat(new Client("device", 10).got()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "$share/g/a"})
    void theIdOfAMessageThatIsGoneNamesNoOther(String filter) {
        Client first = new Client("device", V3).subscribe(1, filter);
        sender.publish(1, "a", "gone");
        Got gone = first.got().get(0);
        first.socket.close();
        rig.purge("mqtt/topics");
        sender.publish(1, "a", "0", "1");
        Client second = new Client("device", V3);
        List<Got> after = second.got();
        second.ack(gone);
        assertThat(new Client("device", V3).got())
                .containsExactly(after.get(0).again(), after.get(1).again());
    }

    @Test
    void aMessageWhoseIdIsTakenAfterAWrapGetsAStoredOne() {
        Client first = new Client("device", V3).subscribe(1, "a");
        sender.publish(1, "a", "held");
        skipAllOtherIds();
        sender.publish(1, "a", "wrapped", "next");
        List<Got> before = first.got();
        assertThat(before).extracting(Got::body).containsExactly("held", "wrapped", "next");
        assertThat(before.get(1).id).isGreaterThan(PacketIds.DERIVED_COUNT);
        first.ack(before.get(0));
        assertThat(new Client("device", V3).got())
                .containsExactly(before.get(1).again(), before.get(2).again());
    }

    @Test
    void aSecondAckOfARepeatedMessageRemovesNothingAfterAWrap() {
        new Client("device", V3).subscribe(1, "a");
        sender.publish(1, "a", "twice");
        Client second = new Client("device", V3);
        Got twice = second.got().get(0);
        second.ack(twice);
        skipAllOtherIds();
        sender.publish(1, "a", "wrapped");
        Got wrapped = second.got().get(0);
        second.ack(twice);
        assertThat(new Client("device", V3).got()).containsExactly(wrapped.again());
    }

    private void skipAllOtherIds() {
        sender.repeat(PacketIds.DERIVED_COUNT - 1, "other");
    }

    @Test
    void aMessageIsNotSentBeforeItsIdIsStoredAndIsNotOvertaken() {
        Client device = new Client("device", V3).subscribe(1, WORK, "a");
        rig.shards.drop(CommandType.CHANGE_PRESENCE, 1);
        sender.publish(1, WORK, "stored");
        sender.publish(0, "a", "later");
        assertThat(device.socket.in.isReadable()).isFalse();
        rig.time.pass(5_000);
        assertThat(device.got()).extracting(Got::body).containsExactly("stored", "later");
    }

    @Test
    void entriesAreBoundedAndTheWindowIsNot() {
        Client device = new Client("device", 2_000).subscribe(1, "$share/g/a", "$share/h/a");
        for (int round = 0; round < 4; round++) {
            sender.repeat(550, "a");
            assertThat(device.got()).extracting(Got::id).hasSize(1_100).doesNotHaveDuplicates();
            device.socket.close();
            rig.purge("mqtt/topics");
            device = new Client("device", 2_000);
        }
    }

    /** Earlier releases counted from 1. */
    @Test
    void theFirstIdsOfATopicAreNotThoseOfEarlierReleases() {
        assertThat(PacketIds.derived(0, 0)).isEqualTo(30_001);
        assertThat(PacketIds.derived(60_013, 1)).isEqualTo(37_500);
    }

    @Test
    void storedIdsWrapAroundAndSkipThoseInUse() {
        PacketIds ids = new PacketIds(id -> id == 60_014, true, 65_534);
        assertThat(List.of(ids.nextInTurn(), ids.nextInTurn())).containsExactly(65_535, 60_015);
        assertThat(new PacketIds(id -> id != 7, true, 0).nextInTurn()).isEqualTo(7);
    }

    /** A kept session that acknowledges nothing by itself. */
    private final class Client {
        final AdapterRig.Socket socket =
                rig.connect(new MqttProtocol(List.of(), rig.tenants, rig.admin, () -> AdapterRig.NOW_MS));
        final PacketCodec codec;
        int lastId;

        /** @param window the Receive Maximum, or {@link #V3} */
        Client(String id, int window) {
            MqttVersion version = window == V3 ? MqttVersion.MQTT_3_1_1 : MqttVersion.MQTT_5;
            codec = new PacketCodec(version);
            MqttProperties properties = new MqttProperties();
            PacketProperties.set(properties, MqttProperties.RECEIVE_MAXIMUM, window);
            PacketProperties.set(properties, MqttProperties.SESSION_EXPIRY_INTERVAL, 3_600);
            send(MqttMessageBuilders.connect()
                    .protocolVersion(version)
                    .clientId(id)
                    .username("acme")
                    .password(AdapterRig.KEY.getBytes(UTF_8))
                    .properties(properties)
                    .build());
            rig.time.pass(4 * SessionClaim.GRACE_MS);
        }

        void send(MqttMessage packet) {
            socket.send(codec.encode(packet));
        }

        Client subscribe(int qos, String... filters) {
            var packet = MqttMessageBuilders.subscribe().messageId(1);
            Stream.of(filters).forEach(filter -> packet.addSubscription(MqttQoS.valueOf(qos), filter));
            send(packet.build());
            // CONNACK and SUBACK
            socket.in.skipBytes(PacketCodec.packetBytes(socket.in));
            socket.in.skipBytes(PacketCodec.packetBytes(socket.in));
            return this;
        }

        static MqttMessageBuilders.PublishBuilder message(int qos, String topic, String body) {
            return MqttMessageBuilders.publish()
                    .topicName(topic)
                    .qos(MqttQoS.valueOf(qos))
                    .messageId(0xffff)
                    .payload(Unpooled.copiedBuffer(body, UTF_8));
        }

        void publish(int qos, String topic, String... bodies) {
            Stream.of(bodies)
                    .forEach(body ->
                            send(message(qos, topic, body).messageId(++lastId).build()));
        }

        void repeat(int count, String topic) {
            ByteBuf one = codec.encode(message(1, topic, "x").build());
            for (int left = count; left > 0; left -= 1_000) {
                ByteBuf many = Unpooled.buffer();
                IntStream.range(0, Math.min(left, 1_000)).forEach(i -> many.writeBytes(one.duplicate()));
                socket.send(many);
            }
        }

        void ack(Got... messages) {
            Stream.of(messages)
                    .forEach(each ->
                            send(MqttMessageBuilders.pubAck().packetId(each.id).build()));
        }

        List<Got> got() {
            rig.time.pass(100);
            List<Got> all = new ArrayList<>();
            while (socket.in.isReadable()) {
                if (codec.decode(socket.in.readSlice(PacketCodec.packetBytes(socket.in)))
                        instanceof MqttPublishMessage got) {
                    all.add(new Got(
                            got.payload().toString(UTF_8),
                            got.fixedHeader().qosLevel().value(),
                            got.variableHeader().packetId(),
                            got.fixedHeader().isDup()));
                }
            }
            return all;
        }
    }
}
