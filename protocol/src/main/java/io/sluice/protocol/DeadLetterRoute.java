package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the dead letters of a queue go. It makes the copies that are published there.
 *
 * @param queue its alias, or its name; empty for the due messages of a delayed exchange
 * @param exchange the option {@code deadLetterExchange}
 * @param key the option {@code deadLetterKey}
 */
public record DeadLetterRoute(String queue, String exchange, String key) {
    /** A copy must fit into a log entry. A longer history starts anew. */
    private static final int MAX_HISTORY_BYTES = 32 * 1024;

    private static final int KEPT_FLAGS =
            MessageFormat.HAS_HEADERS | MessageFormat.HAS_PRIORITY | MessageFormat.COMPRESSED_LZ4;

    public static DeadLetterRoute of(String queueName, QueueOptions options) {
        String alias = options.get(QueueOption.ALIAS);
        return new DeadLetterRoute(
                alias.isEmpty() && !DelayHeader.isDelayQueue(queueName) ? queueName : alias,
                options.get(QueueOption.DEAD_LETTER_EXCHANGE),
                options.get(QueueOption.DEAD_LETTER_KEY));
    }

    /** Why the options of exchanges do not go with the others, for people, or null. */
    public static @Nullable String problem(QueueOptions options) {
        DeadLetterRoute route = of("", options);
        for (OptionRules.Misfit misfit : OptionRules.check(options, "")) {
            if (misfit.field() == QueueOption.DEAD_LETTER_EXCHANGE) {
                return misfit.text();
            }
        }
        return RoutingFields.lengthProblem(route.exchange, route.key);
    }

    /** Whether the messages return to the exchange that delayed them. Then only their delay header changes. */
    public boolean endsDelay() {
        return queue.isEmpty();
    }

    /** A copy of a validated message with its new key and history, and without time to live and delay. */
    public ByteBuffer copy(ByteBuffer message, DeadLetterReason reason, long timeMs) {
        if (endsDelay()) {
            return DelayHeader.negate(message);
        }
        int at = message.position();
        OriginSection origin = MessageReader.origin(message, at);
        MessageHistory before = MessageHistory.of(message, at);
        Routing came = before == null ? RabbitOrigin.routing(origin) : before.routing();
        String oldKey = MessageFormat.key(message, at);
        List<String> keys =
                Stream.concat(Stream.of(oldKey), came.moreKeys().stream()).toList();
        long ttlMs = MessageFormat.ttlMs(message, at);
        MessageHistory.Death death =
                new MessageHistory.Death(queue, reason, /* count= */ 1, timeMs, came.exchange(), keys, ttlMs);
        Routing next = new Routing(
                ExchangeSpec.isDefault(exchange) ? "" : exchange, key.isEmpty() ? came.moreKeys() : List.of(), false);
        byte[] history =
                (before == null ? new MessageHistory(next, List.of(death), 0) : before.after(death, next)).toBytes();
        if (history.length > MAX_HISTORY_BYTES) {
            death = new MessageHistory.Death(
                    queue, reason, /* count= */ 1, timeMs, came.exchange(), List.of(oldKey), ttlMs);
            history = new MessageHistory(next, List.of(death), 0).toBytes();
        }
        String newKey = key.equals(QueueOption.EMPTY_KEY) ? "" : key;
        return write(
                message,
                key.isEmpty() ? keyBytes(message) : StandardCharsets.UTF_8.encode(newKey),
                section(history, origin));
    }

    /** A key need not be UTF-8. */
    private static ByteBuffer keyBytes(ByteBuffer message) {
        int at = message.position() + MessageFormat.FIXED_BYTES;
        boolean hasKey = (MessageFormat.flags(message, message.position()) & MessageFormat.HAS_KEY) != 0;
        return hasKey ? message.slice(at + Short.BYTES, message.getChar(at)) : ByteBuffer.allocate(0);
    }

    /** An origin section that leaves no room for the history stays as it is. */
    private static ByteBuf section(byte[] history, @Nullable OriginSection origin) {
        ByteBuf out = Unpooled.buffer();
        out.writeByte(OriginSection.HISTORY)
                .writeInt(OriginSection.HISTORY_MAGIC)
                .writeInt(history.length)
                .writeBytes(history);
        if (origin == null) {
            return out;
        }
        if (out.readableBytes() + origin.metadata().length > OriginSection.MAX_METADATA_BYTES) {
            out.clear();
        }
        return out.writeByte(origin.protocol()).writeBytes(origin.metadata());
    }

    private static ByteBuffer write(ByteBuffer message, ByteBuffer key, ByteBuf section) {
        int at = message.position();
        int flags = MessageFormat.flags(message, at) & KEPT_FLAGS;
        ByteBuf out = Unpooled.buffer(message.remaining() + key.remaining() + section.readableBytes() + Long.BYTES);
        out.writeInt(0).writeShort(flags | MessageFormat.HAS_ORIGIN | (key.hasRemaining() ? MessageFormat.HAS_KEY : 0));
        out.writeInt(MessageFormat.bodyCrc(message, at));
        if (key.hasRemaining()) {
            out.writeShort(key.remaining()).writeBytes(key);
        }
        if ((flags & MessageFormat.HAS_HEADERS) != 0) {
            int headers = MessageFormat.headersPosition(message, at);
            out.writeBytes(message.slice(headers, Integer.BYTES + message.getInt(headers)));
        }
        if ((flags & MessageFormat.HAS_PRIORITY) != 0) {
            out.writeByte(MessageFormat.widePriority(message, at));
        }
        if ((flags & MessageFormat.COMPRESSED_LZ4) != 0) {
            out.writeInt(MessageFormat.uncompressedBytes(message, at));
        }
        out.writeInt(section.readableBytes()).writeBytes(section);
        out.writeBytes(message.slice(MessageFormat.bodyPosition(message, at), MessageReader.bodyBytes(message, at)));
        return out.setInt(0, out.writerIndex() - Integer.BYTES).nioBuffer();
    }
}
