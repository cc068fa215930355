package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.mixed.run.Target;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** MQTT 5 with QoS 1 and a session that is kept, packet by packet. It has no nack. */
public final class MqttClient implements Client {
    public static final Target TOPICS = new Target("mqtt", "topics");

    private static final int FIRST_ERROR = 0x80;

    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel(new MqttDecoder(1 << 20), MqttEncoder.INSTANCE);
    private final Deque<Delivery> deliveries = new ArrayDeque<>();

    MqttClient(Door door, String clientId) throws IOException {
        socket = new Socket(door.address("mqtt").getHost(), door.address("mqtt").getPort());
        socket.setTcpNoDelay(true);
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, LEASE_SECONDS));
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, PREFETCH));
        send(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .username(door.login().tenant())
                .password(door.login().secret().getBytes(UTF_8))
                .properties(properties)
                .build());
        MqttConnAckMessage answer = (MqttConnAckMessage) await(MqttMessageType.CONNACK);
        if (answer.variableHeader().connectReturnCode().byteValue() != 0) {
            socket.close();
            throw new IOException("refused: " + answer);
        }
    }

    @Override
    public boolean publish(Target target, String key, String body) throws IOException {
        send(MqttMessageBuilders.publish()
                .topicName(target.equals(TOPICS) ? key : "$queue/" + target)
                .qos(MqttQoS.AT_LEAST_ONCE)
                .messageId(1)
                .payload(Unpooled.copiedBuffer(body, UTF_8))
                .build());
        return !(await(MqttMessageType.PUBACK).variableHeader() instanceof MqttPubReplyMessageVariableHeader reply)
                || (reply.reasonCode() & FIRST_ERROR) == 0;
    }

    @Override
    public void subscribe(Target target, String subscription) throws IOException {
        send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, target.equals(TOPICS) ? "#" : "$queue/" + target)
                .build());
        MqttSubAckMessage answer = (MqttSubAckMessage) await(MqttMessageType.SUBACK);
        if (answer.payload().reasonCodes().get(0) >= FIRST_ERROR) {
            throw new IOException("refused: " + answer);
        }
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws IOException {
        try {
            while (deliveries.isEmpty()) {
                read(waitMs);
            }
            return deliveries.remove();
        } catch (SocketTimeoutException e) {
            return null;
        }
    }

    private void send(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf bytes = codec.readOutbound();
        byte[] copy = ByteBufUtil.getBytes(bytes);
        bytes.release();
        socket.getOutputStream().write(copy);
    }

    private MqttMessage await(MqttMessageType type) throws IOException {
        MqttMessage packet = read(TIMEOUT_MS);
        while (packet.fixedHeader().messageType() != type) {
            packet = read(TIMEOUT_MS);
        }
        return packet;
    }

    private MqttMessage read(int waitMs) throws IOException {
        socket.setSoTimeout(waitMs);
        while (codec.inboundMessages().isEmpty()) {
            byte[] bytes = new byte[8192];
            int count = socket.getInputStream().read(bytes);
            if (count < 0) {
                throw new IOException("closed");
            }
            codec.writeInbound(Unpooled.wrappedBuffer(bytes, 0, count));
        }
        MqttMessage packet = codec.readInbound();
        if (packet instanceof MqttPublishMessage got) {
            int id = got.variableHeader().packetId();
            deliveries.add(new Delivery(got.payload().toString(UTF_8), "", how -> {
                if (how == Settlement.ACK) {
                    send(MqttMessageBuilders.pubAck().packetId(id).build());
                }
            }));
            got.release();
        }
        return packet;
    }

    @Override
    public void close(boolean abruptly) throws IOException {
        try (socket) {
            if (!abruptly) {
                send(MqttMessageBuilders.disconnect().build());
            }
        } finally {
            codec.finishAndReleaseAll();
        }
    }
}
