package io.sluice.gatewaymqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewaymqtt.wire.PacketCodec;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MqttLinkTest {
    private static final String JOBS = "$queue/" + AdapterRig.JOBS;
    private static final String BODY = "x".repeat(1_000);

    private final AdapterRig rig = new AdapterRig();
    private final AdapterRig.Socket socket =
            rig.connect(new MqttProtocol(List.of(), rig.tenants, rig.admin, () -> AdapterRig.NOW_MS));
    private final PacketCodec codec = new PacketCodec(MqttVersion.MQTT_5);
    private int keepAliveS;
    private int receiveMaximum = 1;

    @Test
    void theLastPublishOfAClientThatHasLeftOutlastsARateAndLeavesAnEvent() {
        logIn();
        rig.holdPublishes(90_000);
        publish(JOBS, MqttQoS.AT_MOST_ONCE, 0);
        socket.close();
        assertThat(rig.timeouts()).singleElement().asString().contains("publish.messagesPerSecond", "raise that limit");

        rig.time.pass(95_000);
        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void theLastPublishOfAClientThatHasLeftWaitsForTenMinutesAtMost() {
        logIn();
        rig.holdPublishes(700_000);
        publish(JOBS, MqttQoS.AT_MOST_ONCE, 0);
        socket.close();

        rig.time.pass(640_000);
        assertThat(socket.receivedBytes()).isZero();
        assertThat(rig.tenants.gate(AdapterRig.ACME).connections()).isZero();
    }

    @Test
    void theKeepAliveOfAClientThatHasLeftDoesNotEndItsLastPublish() {
        keepAliveS = 10;
        logIn();
        rig.holdPublishes(90_000);
        publish(JOBS, MqttQoS.AT_MOST_ONCE, 0);
        socket.close();

        rig.time.pass(95_000);
        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void aClientThatHasLeftReturnsItsDeliveriesBeforeItsLastPublish() {
        logIn();
        rig.publish(AdapterRig.JOBS, Reservations.compressed(1_000, 'x'));
        subscribe(JOBS);
        assertThat(rig.jobs().unacked()).isOne();
        rig.holdPublishes(90_000);
        publish("news", MqttQoS.AT_MOST_ONCE, 0);
        socket.close();

        rig.time.pass(20_000);
        assertThat(rig.tenants.gate(AdapterRig.ACME).connections()).isOne();
        assertThat(rig.jobs().unacked()).isZero();
        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void aPublisherThatIsFullBehindASilentShardBlamesNoHold() {
        logIn();
        rig.shards.hold();
        for (int i = 0; i < 600; i++) {
            publish("news", MqttQoS.AT_MOST_ONCE, 0);
        }
        socket.close();

        rig.time.pass(70_000);
        assertThat(rig.timeouts()).isEmpty();
        assertThat(rig.tenants.gate(AdapterRig.ACME).connections()).isZero();
    }

    @Test
    void aCompressedDeliveryWaitsForMemory() {
        logIn();
        rig.publish(AdapterRig.JOBS, Reservations.compressed(3_000_000, 'x'));
        Runnable relieve = rig.crowd();
        subscribe(JOBS);
        rig.time.pass(100);
        assertThat(socket.in.readableBytes()).isZero();

        relieve.run();
        MqttPublishMessage message = (MqttPublishMessage) next(MqttMessageType.PUBLISH);
        assertThat(message.payload().readableBytes()).isEqualTo(3_000_000);
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void aBodyThatStaysCompressedIsMarked() {
        logIn();
        rig.publish(AdapterRig.JOBS, Reservations.damaged());
        subscribe(JOBS);
        rig.time.pass(100);

        MqttPublishMessage message = (MqttPublishMessage) next(MqttMessageType.PUBLISH);
        assertThat(message.variableHeader().properties().getProperties(MqttProperties.USER_PROPERTY))
                .<Object>extracting(property -> property.value())
                .contains(new MqttProperties.StringPair("Sluice-Encoding", "lz4"));
    }

    @Test
    void refusesAWrongKey() {
        connect("wrong");
        rig.time.pass(2_000);
        assertThat(connack()).isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_BAD_USERNAME_OR_PASSWORD);
        assertThat(socket.isClosedByNode()).isTrue();
    }

    @Test
    void isUnavailableUntilAllNodesKnowTheProtocol() {
        rig.tenants.version = 2;
        connect(AdapterRig.KEY);
        assertThat(connack()).isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE_5);
    }

    @Test
    void retriesMakingItsGroup() {
        rig.admin.groupFaults.add(
                Future.succeededFuture(new Verdict.Refused(ErrorCode.UNAVAILABLE, "", "no leader", 0)));
        connect(AdapterRig.KEY);
        rig.time.pass(200);
        assertThat(rig.admin.groupFaults).isEmpty();
        assertThat(connack()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
    }

    @Test
    void isUnavailableIfMakingItsGroupKeepsFailing() {
        rig.admin.groupFaults.addAll(Collections.nCopies(1_000, Future.failedFuture("timed out")));
        connect(AdapterRig.KEY);
        rig.time.pass(21_000);
        assertThat(connack()).isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE_5);
    }

    @Test
    void answersPublishesInOrderOnceTheShardHas() {
        logIn();
        rig.shards.hold();
        publish(JOBS, MqttQoS.AT_LEAST_ONCE, 1);
        publish("$queue/amqp/secret", MqttQoS.AT_LEAST_ONCE, 2);
        assertThat(socket.in.readableBytes()).isZero();
        rig.release();
        expectReply(MqttMessageType.PUBACK, 1, 0);
        expectReply(MqttMessageType.PUBACK, 2, 0x87);
        assertThat(rig.jobs().ready()).isOne();
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void aDeliveryThatTimedOutBehindAFullWindowIsNotWritten() {
        rig.admin.makeQueue("amqp/timed", Map.of("ackTimeoutMs", 2_000L));
        logIn();
        subscribe(JOBS);
        subscribe("$queue/amqp/timed");
        rig.publish(AdapterRig.JOBS, MessageWriter.toBuffer(Message.of(1 + BODY)));
        int first = delivered(1);
        rig.publish("amqp/timed", MessageWriter.toBuffer(Message.of(2 + BODY)));
        rig.passEverywhere(70_000);
        assertThat(rig.stats("amqp/timed").ready()).isOne();
        rig.purge("amqp/timed");

        send(ack(first));
        rig.passEverywhere(500);
        assertThat(socket.in.readableBytes()).isZero();
        rig.publish("amqp/timed", MessageWriter.toBuffer(Message.of(3 + BODY)));
        delivered(3);
    }

    @Test
    void aLateAckReleasesNoDeliveryThatWaitsBehindIt() {
        rig.admin.makeQueue("amqp/timed", Map.of("ackTimeoutMs", 2_000L));
        receiveMaximum = 2;
        logIn();
        subscribe(JOBS);
        subscribe("$queue/amqp/timed");
        rig.publish("amqp/timed", MessageWriter.toBuffer(Message.of(1 + BODY)));
        int late = delivered(1);
        rig.publish(AdapterRig.JOBS, MessageWriter.toBuffer(Message.of(2 + BODY)));
        delivered(2);
        rig.publish("amqp/timed", MessageWriter.toBuffer(Message.of(3 + BODY)));
        rig.passEverywhere(4_000);

        send(ack(late));
        delivered(3);
    }

    @Test
    void refusesAPublishToAFullQueue() {
        logIn();
        fill(JOBS);
        publish(JOBS, MqttQoS.AT_LEAST_ONCE, 4);
        expectReply(MqttMessageType.PUBACK, 4, 0x97);
    }

    @Test
    void storesARepeatedPublishOfQos2Once() {
        logIn();
        for (int i = 0; i < 2; i++) {
            publish(JOBS, MqttQoS.EXACTLY_ONCE, 1);
            expectReply(MqttMessageType.PUBREC, 1, 0);
        }
        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void holdsAndChargesDeliveriesBeyondTheReceiveMaximum() {
        logIn();
        fill(JOBS);
        subscribe("news");
        subscribe(JOBS);
        int first = delivered(1);
        send(MqttMessageBuilders.unsubscribe().messageId(9).addTopicFilter(JOBS).build());
        next(MqttMessageType.UNSUBACK);
        fill("news");
        assertThat(socket.in.readableBytes()).isZero();
        assertThat(socket.unsentBytes()).isGreaterThan(BODY.length());
        send(ack(first));
        for (int number = 1; number <= 3; number++) {
            int id = delivered(number);
            assertThat(socket.in.readableBytes()).isZero();
            send(ack(id));
        }
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void appliesAnAckThatComesWithTheDisconnectAndReturnsTheRest() {
        logIn();
        fill(JOBS);
        subscribe(JOBS);
        send(ack(delivered(1)), MqttMessageBuilders.disconnect().build());
        assertThat(socket.isClosedByNode()).isTrue();
        assertThat(socket.unsentBytes()).isZero();
        socket.close();
        assertThat(rig.jobs().ready()).isEqualTo(2);
        assertThat(rig.jobs().unacked()).isZero();
    }

    @Test
    void storesTheLastPublishOfAClientThatHasGone() {
        logIn();
        rig.shards.hold();
        publish(JOBS, MqttQoS.AT_MOST_ONCE, 0);
        socket.close();
        assertThat(rig.jobs().ready()).isZero();
        rig.release();
        assertThat(rig.jobs().ready()).isOne();
        assertThat(rig.loop.connectionCount()).isZero();
    }

    @Test
    void warnsOfAPublishWithASettingWithoutEffect() {
        logIn();
        fill("$SYS/news");
        assertThat(rig.ignoredSettings()).isEmpty();
        fill("$delay/1/news");

        publish("$delayed/10/news", MqttQoS.AT_LEAST_ONCE, 4);
        MqttPubReplyMessageVariableHeader reply =
                (MqttPubReplyMessageVariableHeader) next(MqttMessageType.PUBACK).variableHeader();
        assertThat(reply.reasonCode()).isZero();
        assertThat(reason(reply.properties())).contains("'$delayed/*' has no effect");
        send(MqttMessageBuilders.publish()
                .topicName(JOBS)
                .qos(MqttQoS.AT_MOST_ONCE)
                .retained(true)
                .payload(Unpooled.EMPTY_BUFFER)
                .build());
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "$delay/* on mqtt/topics", "$delayed/* on mqtt/topics", "Retain with $queue/ on amqp/jobs");
    }

    @Test
    void warnsOfAFilterWithoutEffectAndReportsAFailedAck() {
        logIn();
        fill(JOBS);
        send(MqttMessageBuilders.subscribe()
                .messageId(9)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, "$share/all/$SYS/#")
                .addSubscription(MqttQoS.AT_LEAST_ONCE, "$SHARE/all/news")
                .addSubscription(MqttQoS.AT_LEAST_ONCE, JOBS)
                .build());
        MqttSubAckMessage suback = (MqttSubAckMessage) next(MqttMessageType.SUBACK);
        assertThat(suback.payload().reasonCodes()).containsExactly(1, 1, 1);
        assertThat(reason(suback.idAndPropertiesVariableHeader().properties())).contains("'$SYS/*' has no effect");
        send(MqttMessageBuilders.pubAck()
                .packetId(delivered(1))
                .reasonCode((byte) 0x80)
                .build());
        assertThat(rig.ignoredSettings())
                .containsExactly("$SHARE/* on mqtt/topics", "$SYS/* on mqtt/topics", "failure code in PUBACK on ");
    }

    @Test
    void warnsOfAWillWithAPrefixWithoutEffect() {
        send(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId("")
                .username("acme")
                .password(AdapterRig.KEY.getBytes(UTF_8))
                .willFlag(true)
                .willTopic("$delayed/10/gone")
                .willMessage(new byte[1])
                .build());
        MqttConnAckMessage connack = (MqttConnAckMessage) next(MqttMessageType.CONNACK);
        assertThat(connack.variableHeader().connectReturnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        assertThat(reason(connack.variableHeader().properties())).contains("'$delayed/*' has no effect");
    }

    private static String reason(MqttProperties properties) {
        return (String) properties.getProperty(MqttProperties.REASON_STRING).value();
    }

    private void connect(String key) {
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, receiveMaximum));
        send(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId("sensor")
                .keepAlive(keepAliveS)
                .username("acme")
                .password(key.getBytes(UTF_8))
                .properties(properties)
                .build());
    }

    private MqttConnectReturnCode connack() {
        return ((MqttConnAckMessage) next(MqttMessageType.CONNACK))
                .variableHeader()
                .connectReturnCode();
    }

    private void logIn() {
        connect(AdapterRig.KEY);
        assertThat(connack()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
    }

    private void publish(String topic, MqttQoS qos, int id) {
        send(MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(qos)
                .messageId(id)
                .payload(Unpooled.copiedBuffer(id + BODY, UTF_8))
                .build());
    }

    private void fill(String topic) {
        for (int id = 1; id <= 3; id++) {
            publish(topic, MqttQoS.AT_LEAST_ONCE, id);
            expectReply(MqttMessageType.PUBACK, id, 0);
        }
    }

    private void subscribe(String filter) {
        send(MqttMessageBuilders.subscribe()
                .messageId(9)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, filter)
                .build());
        next(MqttMessageType.SUBACK);
    }

    /** Returns the packet id. */
    private int delivered(int number) {
        MqttPublishMessage message = (MqttPublishMessage) next(MqttMessageType.PUBLISH);
        assertThat(message.payload().toString(UTF_8)).isEqualTo(number + BODY);
        return message.variableHeader().packetId();
    }

    private static MqttMessage ack(int id) {
        return MqttMessageBuilders.pubAck().packetId(id).build();
    }

    private void expectReply(MqttMessageType type, int id, int reasonCode) {
        MqttPubReplyMessageVariableHeader reply =
                (MqttPubReplyMessageVariableHeader) next(type).variableHeader();
        assertThat(reply.messageId()).isEqualTo(id);
        assertThat(reply.reasonCode() & 0xFF).isEqualTo(reasonCode);
    }

    private void send(MqttMessage... packets) {
        socket.send(
                Unpooled.wrappedBuffer(Arrays.stream(packets).map(codec::encode).toArray(ByteBuf[]::new)));
    }

    private MqttMessage next(MqttMessageType type) {
        assertThat(socket.in.isReadable()).as("a %s has come", type).isTrue();
        MqttMessage packet = codec.decode(socket.in.readSlice(PacketCodec.packetBytes(socket.in)));
        assertThat(packet.fixedHeader().messageType()).isEqualTo(type);
        return packet;
    }
}
