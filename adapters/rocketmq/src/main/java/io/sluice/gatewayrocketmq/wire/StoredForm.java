package io.sluice.gatewayrocketmq.wire;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a {@link RocketMessage} and Sluice's wire form. Tags, keys and the application's properties are
 * headers. The origin section has the rest: {@code i32 flag, i64 bornMs, i32 reconsumeTimes, u8 length, bornHost}, and
 * then the internal and the very long properties as their text. This layout is part of the format. Stateless.
 */
public final class StoredForm {
    private static final int HOST_AT = 17;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private StoredForm() {}

    /** @throws Declined if Sluice cannot store the message */
    public static Message toMessage(RocketMessage message) {
        Map<String, String> headers = new LinkedHashMap<>();
        Map<String, String> internal = new LinkedHashMap<>();
        message.properties().forEach((name, value) -> (isHeader(name, value) ? headers : internal).put(name, value));
        byte[] text = MessageProperties.encode(internal);
        ByteBuffer origin = ByteBuffer.allocate(HOST_AT + message.bornHost().length + text.length)
                .putInt(message.flag())
                .putLong(message.bornMs())
                .putInt(message.reconsumeTimes())
                .put((byte) message.bornHost().length)
                .put(message.bornHost())
                .put(text);
        String keys = message.property(MessageProperties.KEYS);
        Message stored = Message.of(message.body())
                .withKey(ByteBufUtil.utf8Bytes(keys) <= MessageValidator.MAX_KEY_BYTES ? keys : "")
                .withHeaders(headers)
                .withOrigin(new OriginSection(OriginSection.ROCKETMQ, origin.array()));
        String problem = MessageWriter.problem(stored, MessageBounds.WIDE);
        if (problem != null) {
            throw Declined.illegal(problem);
        }
        return stored;
    }

    /** Filters read a tag from its header, so a tag that is too long for one is rejected. */
    private static boolean isHeader(String name, String value) {
        return name.equals(MessageProperties.TAGS)
                || (!MessageProperties.isInternal(name)
                        && ByteBufUtil.utf8Bytes(value) <= MessageValidator.MAX_HEADERS_BYTES);
    }

    /**
     * Reads a validated message of any protocol. One with a malformed origin counts as a message of another protocol.
     *
     * @param id becomes its unique key if it has none
     * @param room covers {@link PlainBodies#decompressedBytes}
     */
    public static RocketMessage read(
            ByteBuffer messages, int at, long publishedMs, Supplier<String> id, Reservation room) {
        PlainBodies.Body plain = PlainBodies.body(messages, at, room);
        byte[] body = new byte[plain.bytes().remaining()];
        plain.bytes().get(body);
        ByteBuffer origin = originOf(messages, at);
        byte[] host = new byte[origin == null ? IPV4_BYTES : origin.get(HOST_AT - 1)];
        Map<String, String> properties = new LinkedHashMap<>();
        if (origin != null) {
            origin.position(HOST_AT).get(host);
            properties = MessageProperties.parse(
                    StandardCharsets.UTF_8.decode(origin).toString());
        }
        properties.computeIfAbsent(MessageProperties.UNIQUE_KEY, absent -> id.get());
        // The tags go first, so that they are delivered also if not all headers fit.
        Map<String, String> headers = plain.headers(messages, at);
        properties.computeIfAbsent(MessageProperties.TAGS, headers::get);
        headers.forEach(properties::putIfAbsent);
        String key = MessageFormat.key(messages, at);
        if (!key.isEmpty()) {
            properties.putIfAbsent(MessageProperties.KEYS, key);
        }
        return origin == null
                ? new RocketMessage(/* flag= */ 0, publishedMs, host, /* reconsumeTimes= */ 0, properties, body)
                : new RocketMessage(
                        origin.getInt(0),
                        origin.getLong(Integer.BYTES),
                        host,
                        origin.getInt(Integer.BYTES + Long.BYTES),
                        properties,
                        body);
    }

    /** Returns the topic in which a retried message was first published, or an empty string. */
    public static String retryTopic(ByteBuffer messages, int at) {
        ByteBuffer origin = originOf(messages, at);
        if (origin == null) {
            return "";
        }
        origin.position(HOST_AT + origin.get(HOST_AT - 1));
        return MessageProperties.parse(StandardCharsets.UTF_8.decode(origin).toString())
                .getOrDefault(MessageProperties.RETRY_TOPIC, "");
    }

    private static @Nullable ByteBuffer originOf(ByteBuffer messages, int at) {
        OriginSection section = MessageReader.origin(messages, at);
        if (section == null || section.protocol() != OriginSection.ROCKETMQ || section.metadata().length < HOST_AT) {
            return null;
        }
        int hostBytes = section.metadata()[HOST_AT - 1];
        int textBytes = section.metadata().length - HOST_AT - hostBytes;
        return (hostBytes == IPV4_BYTES || hostBytes == IPV6_BYTES) && textBytes >= 0 && textBytes <= Short.MAX_VALUE
                ? ByteBuffer.wrap(section.metadata())
                : null;
    }
}
