package io.sluice.gatewaymqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.config.HeapUse;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaymqtt.wire.PacketCodec;
import io.sluice.metrics.Event;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of 3.1.1 that hang up, come back, or are refused. */
final class ReturningClientsTest {
    private final AdapterRig rig = new AdapterRig();
    private final PacketCodec codec = new PacketCodec(MqttVersion.MQTT_3_1_1);
    private final MqttProtocol node = newNode();
    private final AdapterRig.Socket reader = open(node, login("reader").build(), subscribe("status"));

    /** Two of them share the shard, and know nothing of each other's connections. */
    private MqttProtocol newNode() {
        return new MqttProtocol(List.of(), rig.tenants, rig.admin, () -> AdapterRig.NOW_MS);
    }

    @Test
    void packetsBeforeTheConnackCountInOrderAlsoIfTheShardIsSlow() {
        rig.shards.hold();
        for (int i = 1; i <= 3; i++) {
            open(node, sensor(), publish("reading " + i), MqttMessage.DISCONNECT)
                    .close();
        }
        open(node, sensor(), publish("last")).close();
        rig.time.pass(7_000);
        rig.release();
        assertThat(arrived(reader)).containsExactly("reading 1", "reading 2", "reading 3", "last", "offline");
        assertThat(rig.loop.connectionCount()).isOne();
    }

    /** With 20 large messages, the node has not yet taken the last packets of the client. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void aClientWhoseLastPublishesAreHeldGetsNoSharedMessagesAndItsWillComesLast(int bulkCount) {
        send(reader, publish("first"));
        AdapterRig.Socket worker = open(node, login("worker").build(), subscribe("$share/all/work"));
        AdapterRig.Socket old = open(node, sensor(), subscribe("$share/all/work"));
        rig.holdPublishes(90_000);
        for (int i = 0; i < bulkCount; i++) {
            send(old, message("bulk", "x".repeat(16_000)).build());
        }
        send(old, publish("last"));
        old.close();

        for (int i = 0; i < 4; i++) {
            send(reader, message("work", "job").build());
        }
        assertThat(arrived(worker)).hasSize(4);
        assertThat(arrived(reader)).containsExactly("first");
        rig.time.pass(95_000);
        assertThat(arrived(reader)).containsExactly("last", "offline");
    }

    @Test
    void aTakeoverDuringTheDrainKeepsTheSessionsSubscription() {
        AdapterRig.Socket old = open(node, login("kept").cleanSession(false).build(), subscribe("status"));
        rig.holdPublishes(30_000);
        send(old, message("bulk", "held").build());
        old.close();
        AdapterRig.Socket back = open(node, login("kept").cleanSession(false).build());
        rig.time.pass(40_000);

        send(reader, publish("news"));
        assertThat(arrived(back)).containsExactly("news");
    }

    @Test
    void aSubscriptionBeforeAHangUpCounts() {
        rig.shards.hold();
        open(node, login("kept").cleanSession(false).build(), subscribe("status"))
                .close();
        rig.release();
        AdapterRig.Socket back = open(node, login("kept").cleanSession(false).build());
        send(reader, publish("news"));
        assertThat(arrived(back)).containsExactly("news");
    }

    @Test
    void aConnectionOnAnotherNodeGetsTimeForItsLastPublish() {
        AdapterRig.Socket old = open(node, sensor());
        rig.shards.hold();
        send(old, publish("old"));
        old.close();
        open(newNode(), sensor(), publish("new"));
        rig.release();
        assertThat(arrived(reader)).containsExactly("old", "offline", "new");
    }

    @Test
    void aPublishThatReachesTheShardAfterTheTakeoverIsDropped() {
        AdapterRig.Socket old = open(node, sensor(), publish("online"));
        rig.shards.drop(CommandType.PUBLISH, 1);
        send(old, publish("stale"));
        open(newNode(), sensor(), publish("online again"));
        rig.time.pass(5_000);
        assertThat(arrived(reader)).containsExactly("online", "offline", "online again");
        assertThat(events()).anyMatch(text -> text.contains("sensor: a publish was dropped"));
    }

    @Test
    void aTakeoverWaitsForAConnectionWhoseSocketIsNotBeingRead() {
        AdapterRig.Socket old = open(node, sensor());
        rig.shards.drop(CommandType.OPEN_PRODUCER, 1);
        open(node, sensor(), publish("new"));
        for (int i = 0; i < 20; i++) {
            send(old, message("bulk", "x".repeat(16_000)).build());
        }
        send(old, publish("old"));
        rig.time.pass(5_000);
        assertThat(arrived(reader)).containsExactly("old", "offline", "new");
    }

    @Test
    void anAttemptThatItsClientGaveUpTakesNothingOver() {
        AdapterRig.Socket live = open(node, sensor());
        open(newNode(), sensor()).close();
        assertThat(arrived(reader)).isEmpty();
        assertThat(live.isClosedByNode()).isFalse();
        assertThat(rig.loop.connectionCount()).isEqualTo(2);
    }

    @Test
    void aPublishOfQos2DoesNotOvertakeThoseOfASharedProducer() {
        LoopProtocol loop = node.open(rig.loop);
        for (int i = 0; i < 20; i++) {
            send(rig.connect(loop), login("device" + i).build());
        }
        AdapterRig.Socket kept = rig.connect(loop);
        rig.shards.drop(CommandType.PUBLISH, 1);
        send(
                kept,
                login("kept").cleanSession(false).build(),
                publish("first"),
                message("status", "second")
                        .qos(MqttQoS.EXACTLY_ONCE)
                        .messageId(1)
                        .build(),
                publish("third"));
        rig.time.pass(5_000);
        assertThat(arrived(reader)).containsExactly("first", "second", "third");
    }

    @Test
    void aBridgeGetsNoEchoAndKeepsTheRetainFlag() {
        AdapterRig.Socket bridge = rig.connect(node);
        bridge.send(codec.encode(login("site").build()).setByte(8, 0x84));
        send(bridge, subscribe("status"), publish("up"));
        send(reader, message("status", "down").retained(true).build());
        assertThat(arrived(bridge)).containsExactly("down, retained");
        assertThat(arrived(reader)).containsExactly("up", "down");
    }

    @Test
    void eachRefusalLeavesAnEvent() {
        send(
                reader,
                subscribe("a/#/b"),
                message("$queue/amqp/secret", "").build(),
                message("$queue/amqp/secret", "")
                        .qos(MqttQoS.AT_LEAST_ONCE)
                        .messageId(1)
                        .build());
        open(
                node,
                login("w")
                        .willFlag(true)
                        .willTopic("$queue/a/b")
                        .willMessage(new byte[0])
                        .build());
        assertThat(events())
                .hasSize(4)
                .anyMatch(text -> text.contains("reader: a filter was refused") && text.contains("a/#/b"))
                .anyMatch(text -> text.contains("reader: a publish was dropped") && text.contains("amqp/secret"))
                .anyMatch(text -> text.contains("reader: a connection was closed"))
                .anyMatch(text -> text.contains("a connection was refused: a will cannot"));
    }

    @Test
    void aKeptSessionOfATenantWithoutHeapGetsFewMessagesOfQos2AtATime() {
        MqttMessage subscribe = MqttMessageBuilders.subscribe()
                .messageId(9)
                .addSubscription(MqttQoS.EXACTLY_ONCE, "exact")
                .build();
        AdapterRig.Socket kept = open(node, login("kept").cleanSession(false).build(), subscribe);
        assertThat(arrived(kept)).isEmpty();
        rig.tenants.heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.SUBSCRIPTIONS)));
        for (int id = 1; id <= 6; id++) {
            send(
                    reader,
                    message("exact", "m" + id)
                            .qos(MqttQoS.EXACTLY_ONCE)
                            .messageId(id)
                            .build());
        }
        rig.time.pass(100);
        MqttPublishMessage first = (MqttPublishMessage)
                codec.decode(kept.in.slice(kept.in.readerIndex(), PacketCodec.packetBytes(kept.in)));
        assertThat(arrived(kept)).containsExactly("m1", "m2", "m3", "m4");
        for (MqttMessageType type : List.of(MqttMessageType.PUBREC, MqttMessageType.PUBCOMP)) {
            send(
                    kept,
                    new MqttMessage(
                            new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0),
                            MqttMessageIdVariableHeader.from(
                                    first.variableHeader().packetId())));
            rig.time.pass(100);
        }
        assertThat(arrived(kept)).containsExactly("m5");
    }

    @Test
    void manyRefusalsAreCountedTogether() {
        for (int i = 0; i < 200; i++) {
            send(reader, subscribe("#/" + i));
        }
        List<Event> events = rig.meters.events().find("acme", any -> true, 1_000);
        assertThat(events).hasSize(RefusalEventLimiter.MAX_TEXTS + 1);
        assertThat(events.stream().mapToLong(Event::count).sum()).isEqualTo(200);
    }

    private List<String> events() {
        return rig.meters.events().find("acme", any -> true, 100).stream()
                .map(Event::text)
                .toList();
    }

    private static MqttMessageBuilders.ConnectBuilder login(String id) {
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_3_1_1)
                .clientId(id)
                .cleanSession(true)
                .username("acme")
                .password(AdapterRig.KEY.getBytes(UTF_8));
    }

    private static MqttMessage sensor() {
        return login("sensor")
                .willFlag(true)
                .willTopic("status")
                .willMessage("offline".getBytes(UTF_8))
                .build();
    }

    private static MqttMessageBuilders.PublishBuilder message(String topic, String body) {
        return MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(MqttQoS.AT_MOST_ONCE)
                .payload(Unpooled.copiedBuffer(body, UTF_8));
    }

    private static MqttMessage publish(String body) {
        return message("status", body).build();
    }

    private static MqttMessage subscribe(String filter) {
        return MqttMessageBuilders.subscribe()
                .messageId(9)
                .addSubscription(MqttQoS.AT_MOST_ONCE, filter)
                .build();
    }

    private AdapterRig.Socket open(MqttProtocol at, MqttMessage... packets) {
        AdapterRig.Socket socket = rig.connect(at);
        send(socket, packets);
        return socket;
    }

    private void send(AdapterRig.Socket socket, MqttMessage... packets) {
        socket.send(
                Unpooled.wrappedBuffer(Arrays.stream(packets).map(codec::encode).toArray(ByteBuf[]::new)));
    }

    private List<String> arrived(AdapterRig.Socket socket) {
        rig.time.pass(4 * SessionClaim.GRACE_MS);
        List<String> bodies = new ArrayList<>();
        while (socket.in.isReadable()) {
            if (codec.decode(socket.in.readSlice(PacketCodec.packetBytes(socket.in)))
                    instanceof MqttPublishMessage got) {
                bodies.add(got.payload().toString(UTF_8) + (got.fixedHeader().isRetain() ? ", retained" : ""));
            }
        }
        return bodies;
    }
}
