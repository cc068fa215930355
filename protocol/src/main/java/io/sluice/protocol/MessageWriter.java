package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Gives messages the wire form of {@link MessageFormat}, the checksum of the body included. Stateless. */
public final class MessageWriter {
    private MessageWriter() {}

    /** What keeps a message from being published, for people, or null. The size as a whole is the server's to bound. */
    public static @Nullable String problem(Message message) {
        return problem(message, MessageBounds.NARROW);
    }

    /** The same for a gateway of another protocol. */
    public static @Nullable String problem(Message message, MessageBounds bounds) {
        if (ByteBufUtil.utf8Bytes(message.key()) > MessageValidator.MAX_KEY_BYTES) {
            return "the message key is longer than " + MessageValidator.MAX_KEY_BYTES + " bytes";
        }
        if (message.ttlMs() < 0 || message.ttlMs() > MessageValidator.MAX_DURATION_MS) {
            return "ttlMs is " + message.ttlMs() + ", allowed are 0 to " + MessageValidator.MAX_DURATION_MS;
        }
        if (message.delayMs() < Message.QUEUE_DELAY || message.delayMs() > MessageValidator.MAX_DURATION_MS) {
            return "delayMs is " + message.delayMs() + ", allowed are 0 to " + MessageValidator.MAX_DURATION_MS;
        }
        if (message.priority() < Message.NO_PRIORITY || message.priority() > bounds.maxPriority()) {
            return "priority is " + message.priority() + ", allowed are 0 to " + bounds.maxPriority();
        }
        String problem = message.headers().isEmpty() ? null : headersProblem(message.headers(), bounds);
        return problem != null || message.origin() == null ? problem : originProblem(message.origin());
    }

    private static @Nullable String originProblem(OriginSection origin) {
        if (origin.protocol() < 1 || origin.protocol() > 255) {
            return "the origin's protocol is " + origin.protocol() + ", allowed are 1 to 255";
        }
        return origin.metadata().length > OriginSection.MAX_METADATA_BYTES
                ? "origin metadata of " + origin.metadata().length + " bytes, at most "
                        + OriginSection.MAX_METADATA_BYTES + " are allowed"
                : null;
    }

    private static @Nullable String headersProblem(Map<String, String> headers, MessageBounds bounds) {
        if (headers.size() > bounds.headerCount) {
            return headers.size() + " headers, at most " + bounds.headerCount + " are allowed";
        }
        if (headers.containsKey("")) {
            return "a header has an empty name";
        }
        int bytes = headersBytes(headers);
        return bytes > bounds.headersBytes
                ? "headers of " + bytes + " bytes, at most " + bounds.headersBytes + " are allowed"
                : null;
    }

    /** Bytes of the wire form, the length field included. */
    public static int sizeBytes(Message message) {
        int bytes = MessageFormat.FIXED_BYTES + message.body().length;
        if (!message.key().isEmpty()) {
            bytes += 2 + ByteBufUtil.utf8Bytes(message.key());
        }
        if (!message.headers().isEmpty()) {
            bytes += 4 + headersBytes(message.headers());
        }
        bytes += message.ttlMs() > 0 ? 8 : 0;
        bytes += message.delayMs() >= 0 ? 8 : 0;
        bytes += message.priority() >= 0 ? 1 : 0;
        bytes += message.origin() != null ? 5 + message.origin().metadata().length : 0;
        return bytes + (message.uncompressedBytes() >= 0 ? 4 : 0);
    }

    /** Appends the wire form of a message without a {@link #problem}. */
    public static void write(Message message, ByteBuf out) {
        write(message, crc(message.body()), out);
    }

    /**
     * As {@link #write(Message, ByteBuf)}, for callers that computed the checksum elsewhere.
     *
     * @param bodyCrc {@link #crc} of the body as sent
     */
    public static void write(Message message, int bodyCrc, ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0).writeShort(flags(message)).writeInt(bodyCrc);
        if (!message.key().isEmpty()) {
            string16(message.key(), out);
        }
        if (!message.headers().isEmpty()) {
            writeHeaders(message.headers(), out);
        }
        if (message.ttlMs() > 0) {
            out.writeLong(message.ttlMs());
        }
        if (message.delayMs() >= 0) {
            out.writeLong(message.delayMs());
        }
        if (message.priority() >= 0) {
            out.writeByte(message.priority());
        }
        if (message.uncompressedBytes() >= 0) {
            out.writeInt(message.uncompressedBytes());
        }
        OriginSection origin = message.origin();
        if (origin != null) {
            out.writeInt(1 + origin.metadata().length).writeByte(origin.protocol());
            out.writeBytes(origin.metadata());
        }
        out.writeBytes(message.body());
        out.setInt(start, out.writerIndex() - start - 4);
    }

    /** The wire form in a buffer of its own. */
    public static ByteBuffer toBuffer(Message message) {
        ByteBuf out = Unpooled.buffer(sizeBytes(message));
        write(message, out);
        return out.nioBuffer();
    }

    /** CRC32C of a body as sent. */
    public static int crc(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body, 0, body.length);
        return (int) crc.getValue();
    }

    private static int flags(Message message) {
        int flags = message.key().isEmpty() ? 0 : MessageFormat.HAS_KEY;
        flags |= message.headers().isEmpty() ? 0 : MessageFormat.HAS_HEADERS;
        flags |= message.ttlMs() > 0 ? MessageFormat.HAS_TTL : 0;
        flags |= message.delayMs() >= 0 ? MessageFormat.HAS_DELAY : 0;
        flags |= message.priority() >= 0 ? MessageFormat.HAS_PRIORITY : 0;
        flags |= message.origin() != null ? MessageFormat.HAS_ORIGIN : 0;
        return flags | (message.uncompressedBytes() >= 0 ? MessageFormat.COMPRESSED_LZ4 : 0);
    }

    private static void writeHeaders(Map<String, String> headers, ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0).writeShort(headers.size());
        headers.forEach((name, value) -> {
            string16(name, out);
            out.writeInt(ByteBufUtil.utf8Bytes(value));
            out.writeCharSequence(value, StandardCharsets.UTF_8);
        });
        out.setInt(start, out.writerIndex() - start - 4);
    }

    private static void string16(String value, ByteBuf out) {
        out.writeShort(ByteBufUtil.utf8Bytes(value));
        out.writeCharSequence(value, StandardCharsets.UTF_8);
    }

    private static int headersBytes(Map<String, String> headers) {
        int bytes = 2;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            bytes += 6 + ByteBufUtil.utf8Bytes(header.getKey()) + ByteBufUtil.utf8Bytes(header.getValue());
        }
        return bytes;
    }
}
