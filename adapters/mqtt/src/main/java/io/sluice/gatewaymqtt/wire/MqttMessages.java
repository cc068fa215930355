package io.sluice.gatewaymqtt.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.Retain;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts between messages of MQTT and stored messages. The topic is the key, and the payload is the body.
 *
 * <p>The origin section has {@code u8 flags} (retain and QoS, as in a PUBLISH) and {@code u64 session} of the sender.
 * If the message has properties, an empty PUBLISH of version 5 with them follows. <em>Confined to:</em> one event loop.
 */
public final class MqttMessages {
    /** What a stored message without properties has beyond its topic and payload. */
    public static final int OVERHEAD_BYTES = MessageFormat.FIXED_BYTES + 16;

    private static final int METADATA_BYTES = 9;
    private static final int PUBLISH_HEADER = 0x30;
    private static final List<Integer> FORWARDED = List.of(
            MqttProperties.PAYLOAD_FORMAT_INDICATOR,
            MqttProperties.CONTENT_TYPE,
            MqttProperties.RESPONSE_TOPIC,
            MqttProperties.CORRELATION_DATA,
            MqttProperties.USER_PROPERTY);

    private final PacketCodec codec;
    private final IntSupplier clusterVersion;

    /** @param codec of version 5 */
    public MqttMessages(PacketCodec codec, IntSupplier clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.codec = codec;
    }

    /** @param session of the sender, 0 for none */
    public record Envelope(int qos, boolean retain, long session) {}

    /** Whether a message may have this topic. */
    public static boolean isTopic(String text) {
        return !text.isEmpty() && text.indexOf('+') < 0 && text.indexOf('#') < 0 && isText(text);
    }

    /** Clients may disconnect at control characters and noncharacters, and would get the same message again. */
    private static boolean isText(String text) {
        for (int i = 0; i < text.length(); i++) {
            int c = text.codePointAt(i);
            if (Character.isISOControl(c) || c >= 0xFDD0 && (c <= 0xFDEF || (c & 0xFFFE) == 0xFFFE)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the message in wire form. @param mostBytes beyond which long values do not become headers */
    public ByteBuffer store(String key, Envelope envelope, MqttProperties properties, byte[] payload, int maxBytes) {
        MessageBounds bounds = MessageBounds.inVersion(clusterVersion.getAsInt());
        ByteBuffer stored = store(key, envelope, properties, payload, bounds);
        return stored.remaining() > maxBytes
                ? store(key, envelope, properties, payload, bounds.withShortValues())
                : stored;
    }

    private ByteBuffer store(
            String key, Envelope envelope, MqttProperties properties, byte[] payload, MessageBounds bounds) {
        PacketRefused.unless(
                hasValidValues(properties),
                "a property has a control character, a wildcard or an unknown payload format");
        MqttProperties kept = forwarded(properties);
        ByteBuf packed = kept.isEmpty()
                ? Unpooled.EMPTY_BUFFER
                : codec.encode(MqttMessageBuilders.publish()
                        .topicName("")
                        .qos(MqttQoS.AT_MOST_ONCE)
                        .properties(kept)
                        .payload(Unpooled.EMPTY_BUFFER)
                        .build());
        ByteBuffer metadata = ByteBuffer.allocate(METADATA_BYTES + packed.readableBytes());
        metadata.put((byte) (envelope.qos << 1 | (envelope.retain ? Retain.FLAG : 0)))
                .putLong(envelope.session);
        packed.readBytes(metadata);
        long expiry = PacketProperties.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, -1);
        long ttlMs = expiry < 0 ? 0 : Math.max(1, Math.min(1000 * expiry, MessageValidator.MAX_DURATION_MS));
        Message message = new Message(
                payload,
                key,
                kept.isEmpty() ? Map.of() : headers(kept, bounds),
                ttlMs,
                Message.QUEUE_DELAY,
                Message.NO_PRIORITY,
                Message.NOT_COMPRESSED,
                new OriginSection(OriginSection.MQTT, metadata.array()));
        String problem = MessageWriter.problem(message, bounds);
        if (problem != null) {
            throw new PacketRefused(ReasonCode.TOO_LARGE, "the message has too many properties: " + problem);
        }
        return MessageWriter.toBuffer(message);
    }

    private static boolean hasValidValues(MqttProperties properties) {
        return properties.isEmpty()
                || PacketProperties.number(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, 0) <= 1
                        && !(value(properties, MqttProperties.RESPONSE_TOPIC) instanceof String topic
                                && !isTopic(topic))
                        && !(value(properties, MqttProperties.CONTENT_TYPE) instanceof String type && !isText(type))
                        && pairs(properties).stream().allMatch(pair -> isText(pair.key) && isText(pair.value));
    }

    private static MqttProperties forwarded(MqttProperties properties) {
        MqttProperties kept = new MqttProperties();
        for (int id : FORWARDED) {
            MqttProperties.MqttProperty<?> property = properties.getProperty(id);
            if (property != null) {
                kept.add(property);
            }
        }
        return kept;
    }

    private static @Nullable Object value(MqttProperties properties, int id) {
        MqttProperties.MqttProperty<?> property = properties.getProperty(id);
        return property == null ? null : property.value();
    }

    private static List<MqttProperties.StringPair> pairs(MqttProperties properties) {
        return properties.getProperty(MqttProperties.USER_PROPERTY) instanceof MqttProperties.UserProperties all
                ? all.value()
                : List.of();
    }

    private static Map<String, String> headers(MqttProperties properties, MessageBounds bounds) {
        Map<String, String> headers = new LinkedHashMap<>();
        pairs(properties).forEach(pair -> Interchange.extract(headers, pair.key, pair.value, bounds));
        Interchange.extract(headers, Interchange.CONTENT_TYPE, value(properties, MqttProperties.CONTENT_TYPE), bounds);
        Interchange.extract(headers, Interchange.REPLY_TO, value(properties, MqttProperties.RESPONSE_TOPIC), bounds);
        Interchange.extract(
                headers, Interchange.CORRELATION_ID, value(properties, MqttProperties.CORRELATION_DATA), bounds);
        return headers;
    }

    private static @Nullable ByteBuffer metadata(ByteBuffer messages, int position) {
        OriginSection origin = MessageReader.origin(messages, position);
        return origin != null && origin.protocol() == OriginSection.MQTT && origin.metadata().length >= METADATA_BYTES
                ? ByteBuffer.wrap(origin.metadata())
                : null;
    }

    /** A message of another protocol has QoS 2, so it arrives with that of the subscription. */
    public static Envelope envelope(ByteBuffer messages, int position) {
        ByteBuffer metadata = metadata(messages, position);
        return metadata == null
                ? new Envelope(2, false, 0)
                : new Envelope(
                        Math.min(2, (metadata.get(0) >> 1) & 3),
                        (metadata.get(0) & Retain.FLAG) != 0,
                        metadata.getLong(1));
    }

    /** The properties of a stored message, without its expiry. The caller may add more. */
    public MqttProperties properties(ByteBuffer messages, int position) {
        ByteBuffer metadata = metadata(messages, position);
        MqttProperties sent = metadata == null || metadata.limit() == METADATA_BYTES
                ? null
                : unpack(Unpooled.wrappedBuffer(metadata.position(METADATA_BYTES)));
        if (sent != null) {
            LastFailure failure = LastFailure.of(messages, position);
            if (failure != null) {
                failure.headers().forEach((name, value) -> convert(name, value, sent));
            }
            return sent;
        }
        MqttProperties properties = new MqttProperties();
        MessageReader.headers(messages, position).forEach((name, value) -> convert(name, value, properties));
        return properties;
    }

    /** Returns the properties without those that describe the message's last failure. */
    public static MqttProperties withoutFailure(MqttProperties properties) {
        MqttProperties kept = new MqttProperties();
        for (MqttProperties.MqttProperty<?> property : properties.listAll()) {
            if (property.propertyId() != MqttProperties.USER_PROPERTY) {
                kept.add(property);
            }
        }
        pairs(properties).stream()
                .filter(pair -> !LastFailure.HEADERS.contains(pair.key))
                .forEach(pair -> kept.add(new MqttProperties.UserProperty(pair.key, pair.value)));
        return kept;
    }

    /** Any client can write an origin section. Returns null for one that {@link #store} did not write. */
    private @Nullable MqttProperties unpack(ByteBuf packet) {
        try {
            if (packet.getByte(0) != PUBLISH_HEADER || PacketCodec.packetBytes(packet) != packet.readableBytes()) {
                return null;
            }
            MqttPublishMessage publish = (MqttPublishMessage) codec.decode(packet);
            publish.release();
            MqttProperties properties = publish.variableHeader().properties();
            return hasValidValues(properties) ? forwarded(properties) : null;
        } catch (PacketRefused forged) {
            return null;
        }
    }

    private static void convert(String name, String value, MqttProperties to) {
        if (name.equals(Interchange.CORRELATION_ID)) {
            to.add(new MqttProperties.BinaryProperty(MqttProperties.CORRELATION_DATA, value.getBytes(UTF_8)));
        } else if (name.equals(Interchange.REPLY_TO) && isTopic(value)) {
            PacketProperties.set(to, MqttProperties.RESPONSE_TOPIC, value);
        } else if (name.equals(Interchange.CONTENT_TYPE) && isText(value)) {
            PacketProperties.set(to, MqttProperties.CONTENT_TYPE, value);
        } else if (isText(name) && isText(value)) {
            to.add(new MqttProperties.UserProperty(name, value));
        }
    }
}
