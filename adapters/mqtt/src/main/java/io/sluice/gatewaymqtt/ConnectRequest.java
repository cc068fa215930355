package io.sluice.gatewaymqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Operations.SessionState;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.gatewaymqtt.wire.PacketRefused;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Claim;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.TopicRules;
import io.vertx.core.Future;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A checked CONNECT.
 *
 * @param assigned whether the server chose the client id
 * @param expiryMs how long the session outlives the connection
 * @param receiveMaximum how many unacknowledged messages the client takes
 * @param bridge whether the client is a broker: it gets no echo of its own messages, and retain flags as published
 */
record ConnectRequest(
        Credential.Key credential,
        String clientId,
        boolean assigned,
        boolean cleanStart,
        long expiryMs,
        int keepAliveSeconds,
        int receiveMaximum,
        Claim.@Nullable Will will,
        boolean bridge) {
    private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

    static ConnectRequest of(MqttConnectMessage connect, boolean bridge, MqttMessages messages) {
        MqttConnectVariableHeader header = connect.variableHeader();
        MqttConnectPayload payload = connect.payload();
        MqttProperties properties = header.properties();
        boolean keptForEver = header.version() < MqttVersion.MQTT_5.protocolLevel() && !header.isCleanSession();
        String id = payload.clientIdentifier();
        if (id.isEmpty() && keptForEver || ByteBufUtil.utf8Bytes(id) > Claim.MAX_CLIENT_ID_BYTES) {
            throw new PacketRefused(
                    ReasonCode.BAD_CLIENT_ID, "the client id must have 1 to " + Claim.MAX_CLIENT_ID_BYTES + " bytes");
        }
        if (properties.getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            throw new PacketRefused(
                    ReasonCode.BAD_AUTH_METHOD,
                    "AUTH is not supported: send the tenant as user name and its API key as password");
        }
        long receiveMaximum = PacketProperties.number(properties, MqttProperties.RECEIVE_MAXIMUM, 0xFFFF);
        PacketRefused.unless(
                receiveMaximum > 0 && PacketProperties.number(properties, MqttProperties.MAXIMUM_PACKET_SIZE, 1) > 0,
                "Receive Maximum and Maximum Packet Size must not be 0");
        return new ConnectRequest(
                credential(connect),
                id.isEmpty() ? "auto-" + UUID.randomUUID() : id,
                id.isEmpty(),
                header.isCleanSession(),
                expiryMs(properties, keptForEver ? Claim.FOREVER : 0),
                header.keepAliveTimeSeconds(),
                (int) receiveMaximum,
                will(header, payload, messages),
                bridge);
    }

    static Credential.Key credential(MqttConnectMessage connect) {
        return new Credential.Key(
                connect.variableHeader().hasUserName() ? connect.payload().userName() : "",
                connect.variableHeader().hasPassword()
                        ? new String(connect.payload().passwordInBytes(), UTF_8)
                        : "");
    }

    static long expiryMs(MqttProperties properties, long absentMs) {
        long seconds = PacketProperties.number(properties, MqttProperties.SESSION_EXPIRY_INTERVAL, -1);
        if (seconds < 0) {
            return absentMs;
        }
        return seconds == NEVER_SECONDS ? Claim.FOREVER : 1000 * seconds;
    }

    private static Claim.@Nullable Will will(
            MqttConnectVariableHeader header, MqttConnectPayload payload, MqttMessages messages) {
        if (header.isWillFlag() ? header.willQos() > 2 : header.willQos() > 0 || header.isWillRetain()) {
            throw new PacketRefused(ReasonCode.MALFORMED, "the QoS or the retain flag of the will is not valid");
        }
        if (!header.isWillFlag()) {
            return null;
        }
        String topic = payload.willTopic();
        if (!MqttAccess.isValid(topic) || MqttAccess.queueOf(topic) != null) {
            throw new PacketRefused(ReasonCode.BAD_TOPIC, "a will cannot go to a work queue, and " + MqttAccess.RULE);
        }
        MqttProperties properties = payload.willProperties();
        return new Claim.Will(
                TopicRules.QUEUE.queue(),
                1000 * PacketProperties.number(properties, MqttProperties.WILL_DELAY_INTERVAL, 0),
                messages.store(
                        topic,
                        new MqttMessages.Envelope(header.willQos(), header.isWillRetain(), 0),
                        properties,
                        payload.willMessageInBytes(),
                        Claim.MAX_WILL_BYTES));
    }

    /** Of the parts whose size the client chooses. */
    int sizeBytes() {
        return TextHeap.bytes(credential.secret())
                + TextHeap.bytes(clientId)
                + (will == null ? 0 : will.message().remaining());
    }

    Login login() {
        return new Login(credential, clientId, 1500 * keepAliveSeconds, /* features= */ 0, new byte[0]);
    }

    Future<SessionState> claim(Operations session, boolean takesOver) {
        ClaimMode replace = takesOver ? ClaimMode.REPLACE : ClaimMode.REFUSE_OR_REPLACE;
        ClaimMode resume = takesOver ? ClaimMode.RESUME : ClaimMode.REFUSE;
        return session.claim(TopicRules.QUEUE.group(), clientId, cleanStart ? replace : resume, expiryMs, will);
    }
}
