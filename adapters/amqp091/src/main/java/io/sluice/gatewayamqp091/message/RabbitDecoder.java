package io.sluice.gatewayamqp091.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp091.codec.ContentProperties;
import io.sluice.gatewayamqp091.codec.ContentProperties.Field;
import io.sluice.gatewayamqp091.codec.FieldWriter;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageHistory;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.Routing;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the stored messages of one tenant, whichever protocol published them. */
public final class RabbitDecoder {
    private static final int PERSISTENT = 2;
    private static final Pattern NEGATIVE = Pattern.compile("-[0-9]{1,18}");
    /** More than a content header and its routing keys can have. */
    private static final int MAX_ORIGIN_BYTES = 192 * 1024;

    /** A content header is one frame. This leaves room in it for the other properties and a history. */
    private static final int MAX_CONVERTED_BYTES = 96 * 1024;
    /** The lengths and the type of an entry in a table. */
    private static final int ENTRY_BYTES = 6;

    private final String tenant;
    private final LongSupplier nowMs;

    public RabbitDecoder(String tenant, LongSupplier nowMs) {
        this.tenant = tenant;
        this.nowMs = nowMs;
    }

    /** For a message that has not waited in a queue. */
    public RabbitMessage decode(ByteBuffer stored, Reservation room) {
        return decode(stored, stored.position(), "", nowMs.getAsLong(), room);
    }

    /** @param queue is the routing key of a message of another protocol that has no key */
    public RabbitMessage decode(ByteBuffer stored, int at, String queue, long publishedMs, Reservation room) {
        String key = MessageFormat.key(stored, at);
        PlainBodies.Body plain = PlainBodies.body(stored, at, room);
        ByteBuffer body = plain.bytes();
        RabbitMessage message = plain.isCompressed() ? null : asSent(MessageReader.origin(stored, at), key, body);
        if (message == null) {
            ContentProperties properties = converted(stored, at, plain.headers(stored, at), publishedMs);
            message = new RabbitMessage("", key.isEmpty() ? queue : key, properties, body);
        } else if (message.properties().headers().containsKey(DelayHeader.NAME)) {
            message = afterDelay(message, MessageReader.headers(stored, at).getOrDefault(DelayHeader.NAME, ""));
        }
        LastFailure failure = LastFailure.of(stored, at);
        if (failure != null) {
            // The properties as they were sent lack these headers.
            message = message.with(message.properties().withHeaders(failure.headers()));
        }
        MessageHistory history = MessageHistory.of(stored, at);
        return history == null
                ? message
                : new RabbitMessage(history.routing().exchange(), key, withDeaths(message.properties(), history), body);
    }

    /** A delayed exchange negates the stored header, and leaves the origin section as it was sent. */
    private static RabbitMessage afterDelay(RabbitMessage sent, String stored) {
        boolean negated = NEGATIVE.matcher(stored).matches()
                && !stored.equals(String.valueOf(sent.properties().headers().get(DelayHeader.NAME)));
        if (!negated) {
            return sent;
        }
        long delayMs = Long.parseLong(stored);
        // Python's clients read 64 bits as unsigned.
        Number narrowest = delayMs < Integer.MIN_VALUE ? (Number) delayMs : (Number) (int) delayMs;
        return sent.with(sent.properties().withHeaders(Map.of(DelayHeader.NAME, narrowest)));
    }

    /** Any client of the tenant can write an origin section, so a malformed one counts as none. */
    private @Nullable RabbitMessage asSent(@Nullable OriginSection origin, String key, ByteBuffer body) {
        if (origin == null
                || origin.protocol() != OriginSection.AMQP_091
                || origin.metadata().length > MAX_ORIGIN_BYTES) {
            return null;
        }
        try {
            ByteBuf in = Unpooled.wrappedBuffer(origin.metadata());
            String exchange = Routing.read(in).exchange();
            ContentProperties properties = new ContentProperties(in);
            String user = properties.text(Field.USER_ID);
            boolean plausible = user == null || user.equals(tenant) || user.startsWith(tenant + "/");
            return new RabbitMessage(exchange, key, plausible ? properties : properties.without(Field.USER_ID), body);
        } catch (ReplyException | IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return null;
        }
    }

    private ContentProperties converted(ByteBuffer stored, int at, Map<String, String> headers, long publishedMs) {
        headers.keySet().removeIf(name -> !isShort(name));
        headers.computeIfPresent(Interchange.REPLY_TO, (name, address) -> ReplyNames.toName(address));
        ContentProperties properties = ContentProperties.none().withOctet(Field.DELIVERY_MODE, PERSISTENT);
        for (SharedProperty shared : SharedProperty.ALL) {
            String text = headers.get(shared.header);
            if (text != null && isShort(text)) {
                properties = properties.withText(shared.field, text);
                headers.remove(shared.header);
            }
        }
        if ((MessageFormat.flags(stored, at) & MessageFormat.HAS_PRIORITY) != 0) {
            properties = properties.withOctet(Field.PRIORITY, MessageFormat.widePriority(stored, at));
        }
        long ttlMs = Interchange.remainingTtlMs(stored, at, publishedMs, nowMs.getAsLong());
        if (ttlMs > 0) {
            properties = properties.withText(Field.EXPIRATION, Long.toString(ttlMs));
        }
        return properties.withHeaders(fitting(headers));
    }

    private static Map<String, String> fitting(Map<String, String> headers) {
        int bytes = 0;
        for (var each = headers.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<String, String> header = each.next();
            int size = ENTRY_BYTES + ByteBufUtil.utf8Bytes(header.getKey()) + ByteBufUtil.utf8Bytes(header.getValue());
            if (bytes + size > MAX_CONVERTED_BYTES) {
                each.remove();
            } else {
                bytes += size;
            }
        }
        return headers;
    }

    private static boolean isShort(String text) {
        return ByteBufUtil.utf8Bytes(text) <= FieldWriter.MAX_SHORT_BYTES;
    }

    private static ContentProperties withDeaths(ContentProperties sent, MessageHistory history) {
        Map<String, Object> headers = new LinkedHashMap<>();
        headers.put(
                "x-death", history.deaths().stream().map(RabbitDecoder::table).toList());
        headers.putAll(history.rabbitHeaders());
        ContentProperties routed = history.routing().moreKeys().isEmpty() ? sent.withoutHeader("CC") : sent;
        return routed.without(Field.EXPIRATION).withHeaders(headers);
    }

    private static Map<String, Object> table(MessageHistory.Death death) {
        Map<String, Object> table = new LinkedHashMap<>(death.rabbitFields(""));
        table.put("count", death.count());
        table.put("time", Instant.ofEpochMilli(death.timeMs()));
        table.put("routing-keys", death.keys());
        if (death.ttlMs() > 0) {
            table.put("original-expiration", Long.toString(death.ttlMs()));
        }
        return table;
    }
}
