package io.sluice.gatewaymqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import io.sluice.gateway.spi.FrameOutput;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes the server's packets to one client, in its version. <em>Confined to:</em> one event loop. */
public final class PacketWriter {
    private static final int MAX_REASON_CHARS = 400;

    /** The limits and the assigned client id of a CONNACK take at most this many bytes. */
    private static final int MAX_CONNACK_PROPERTY_BYTES = 64;

    private final FrameOutput output;
    private final PacketCodec codec;
    private final long maxPacketBytes;
    private final boolean wantsReasons;
    private final boolean namesWindow;

    /** @param connect the properties of the client's CONNECT */
    public PacketWriter(FrameOutput output, PacketCodec codec, MqttProperties connect) {
        this.output = output;
        this.codec = codec;
        this.namesWindow = connect.getProperty(MqttProperties.RECEIVE_MAXIMUM) != null;
        this.maxPacketBytes = PacketProperties.number(connect, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        this.wantsReasons = PacketProperties.number(connect, MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0;
    }

    /** Whether the client has named a Receive Maximum. */
    public boolean namesWindow() {
        return namesWindow;
    }

    public boolean isV5() {
        return codec.isV5();
    }

    private static MqttFixedHeader header(MqttMessageType type) {
        return new MqttFixedHeader(
                type, false, type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE, false, 0);
    }

    /** @param otherBytes of the packet, beside 16 for its headers */
    private MqttProperties reason(String text, int otherBytes) {
        if (text.isEmpty() || ByteBufUtil.utf8Bytes(text) + otherBytes + 16L > maxPacketBytes) {
            return MqttProperties.NO_PROPERTIES;
        }
        MqttProperties properties = new MqttProperties();
        PacketProperties.set(
                properties,
                MqttProperties.REASON_STRING,
                text.substring(0, Math.min(text.length(), MAX_REASON_CHARS)).replaceAll("\\p{Cc}", " "));
        return properties;
    }

    /** @param warning left out if it is empty, or if the client takes no packet of that size */
    public void accept(boolean sessionPresent, MqttProperties properties, String warning) {
        reason(warning, MAX_CONNACK_PROPERTY_BYTES).listAll().forEach(properties::add);
        connack(0, sessionPresent, properties);
    }

    /** Refuses a CONNECT. Version 3.1.1 has no answer to one that breaks the protocol. */
    public void refuse(ReasonCode code, String text) {
        if (isV5() || code != ReasonCode.MALFORMED && code != ReasonCode.PROTOCOL_ERROR) {
            connack(code.inConnack(isV5()), false, reason(text, 0));
        }
    }

    private void connack(int code, boolean sessionPresent, MqttProperties properties) {
        answer(new MqttConnAckMessage(
                header(MqttMessageType.CONNACK),
                new MqttConnAckVariableHeader(MqttConnectReturnCode.valueOf((byte) code), sessionPresent, properties)));
    }

    /** Version 3.1.1 has no such packet. */
    public void disconnect(ReasonCode code, String text) {
        if (isV5()) {
            answer(new MqttMessage(
                    header(MqttMessageType.DISCONNECT),
                    new MqttReasonCodeAndPropertiesVariableHeader((byte) code.inDisconnect(), reason(text, 0))));
        }
    }

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    public void reply(MqttMessageType type, int packetId) {
        answer(new MqttMessage(header(type), MqttMessageIdVariableHeader.from(packetId)));
    }

    /** A PUBACK or PUBREC of version 5, with the reason for a refusal or with a warning. */
    public void reply(MqttMessageType type, int packetId, ReasonCode code, String text) {
        answer(new MqttMessage(
                header(type),
                new MqttPubReplyMessageVariableHeader(
                        packetId, (byte) code.wire(), reason(wantsReasons ? text : "", 0))));
    }

    /** @param codes of version 5 */
    public void suback(int packetId, int[] codes, String text) {
        int[] told = isV5()
                ? codes
                : Arrays.stream(codes)
                        .map(code -> Math.min(code, ReasonCode.UNSPECIFIED.wire()))
                        .toArray();
        answer(new MqttSubAckMessage(
                header(MqttMessageType.SUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, reason(wantsReasons ? text : "", codes.length)),
                new MqttSubAckPayload(told)));
    }

    public void unsuback(int packetId, short[] codes) {
        answer(new MqttUnsubAckMessage(
                header(MqttMessageType.UNSUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
                new MqttUnsubAckPayload(isV5() ? codes : new short[0])));
    }

    public void pong() {
        answer(MqttMessage.PINGRESP);
    }

    /** The bytes for {@link #deliver}, or null if they are more than the client takes. */
    public @Nullable ByteBuf encode(MqttPublishMessage publish) {
        ByteBuf bytes = codec.encode(publish);
        return bytes.readableBytes() <= maxPacketBytes ? bytes : null;
    }

    public void deliver(ByteBuf publish) {
        output.begin().writeBytes(publish);
        output.end(true);
    }

    private void answer(MqttMessage packet) {
        ByteBuf bytes = codec.encode(packet);
        output.begin().writeBytes(bytes);
        output.end(false);
    }
}
