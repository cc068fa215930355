package io.sluice.gatewayamqp.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp.wire.AmqpWriter;
import io.sluice.gatewayamqp.wire.TypeCodec;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

/**
 * A stored message on its way to a client. {@link ArrivedMessage} describes the stored form.
 *
 * @param at its position in the buffer
 * @param first whether it was never given out before
 */
public record LeavingMessage(ByteBuffer buffer, int at, long publishedMs, boolean first, int failureCount) {
    /** What one takes beside its stored bytes while it waits. */
    private static final int OWN_BYTES = 130;

    private static final int HEADER_BYTES = 20;
    private static final int HEADER_FIELDS = 5;
    private static final long MAX_TTL_MS = 0xFFFFFFFFL;
    private static final byte[] SUBSCRIPTION = ArrivedMessage.SUBSCRIPTION.getBytes(StandardCharsets.UTF_8);
    private static final byte[] FAILURE_REASON = LastFailure.REASON_HEADER.getBytes(StandardCharsets.UTF_8);

    public int storedBytes() {
        return MessageFormat.sizeBytes(buffer, at);
    }

    public int heapBytes() {
        return OWN_BYTES + storedBytes();
    }

    /**
     * The same for each delivery of a message. The bytes before the body include its checksum. The
     * headers of its last failure come and change, so they are left out.
     */
    public long fingerprint() {
        CRC32C crc = new CRC32C();
        int headers = MessageFormat.headersPosition(buffer, at);
        int checksum = at + MessageFormat.FIXED_BYTES - Integer.BYTES;
        crc.update(buffer.slice(checksum, headers - checksum));
        int rest = headers;
        if ((MessageFormat.flags(buffer, at) & MessageFormat.HAS_HEADERS) != 0) {
            rest += Integer.BYTES + buffer.getInt(headers);
            int first = Math.min(rest, headers + Integer.BYTES + Short.BYTES);
            int reason = MessageFormat.headerPosition(buffer, at, FAILURE_REASON);
            int end = reason < 0 ? rest : reason - FAILURE_REASON.length - Short.BYTES;
            crc.update(buffer.slice(first, end - first));
        }
        crc.update(buffer.slice(rest, MessageFormat.bodyPosition(buffer, at) - rest));
        return publishedMs << Integer.SIZE | crc.getValue();
    }

    /** False if it was sent to another subscription of its topic. */
    public boolean isFor(String subscription) {
        return MessageFormat.headerPosition(buffer, at, SUBSCRIPTION) < 0
                || subscription.equals(MessageReader.headers(buffer, at).get(ArrivedMessage.SUBSCRIPTION));
    }

    /** Whether a connection with that container id has sent it. */
    public boolean isFrom(long containerHash) {
        ByteBuffer origin = origin();
        return origin != null && origin.getLong(Long.BYTES) == containerHash;
    }

    private @Nullable ByteBuffer origin() {
        OriginSection origin = MessageReader.origin(buffer, at);
        return origin != null
                        && origin.protocol() == OriginSection.AMQP_1
                        && origin.metadata().length >= ArrivedMessage.ORIGIN_HEAD_BYTES
                ? ByteBuffer.wrap(origin.metadata())
                : null;
    }

    /** What {@link #encode} needs reserved. */
    public int grownBytes() {
        return PlainBodies.decompressedBytes(buffer, at);
    }

    /** The sections as the sender encoded them, or converted from another protocol, in unpooled memory. */
    public ByteBuf encode(TypeCodec codec, long nowMs, Reservation room) {
        PlainBodies.Body body = PlainBodies.body(buffer, at, room);
        ByteBuffer origin = body.isCompressed() ? null : origin();
        ByteBuf restored = origin == null ? null : restore(origin, body.bytes().duplicate(), nowMs);
        if (restored == null) {
            return convert(codec, body, nowMs);
        }
        LastFailure failure = LastFailure.of(buffer, at);
        return failure == null ? restored : AddedProperties.add(restored, failure.headers(), codec);
    }

    /** Null if the parts make no message: any client can write an origin section. */
    private @Nullable ByteBuf restore(ByteBuffer origin, ByteBuffer body, long nowMs) {
        byte[] bytes = new byte[HEADER_BYTES + origin.remaining() + body.remaining()];
        ByteBuf out = Unpooled.wrappedBuffer(bytes).clear();
        origin.position(2 * Long.BYTES);
        writeHeader(out, origin.get() != 0, origin.get(), nowMs);
        int before = origin.getInt();
        if (before < 0 || before > origin.remaining()) {
            return null;
        }
        out.writeBytes(origin.slice(origin.position(), before)).writeBytes(body);
        out.writeBytes(origin.position(origin.position() + before));
        return SectionReader.isMessage(bytes, out.writerIndex()) ? out : null;
    }

    private void writeHeader(ByteBuf out, boolean durable, int priority, long nowMs) {
        long ttlMs = Interchange.remainingTtlMs(buffer, at, publishedMs, nowMs);
        out.writeShort(EncodingCodes.SMALLULONG)
                .writeByte(SectionReader.Kind.HEADER.code())
                .writeByte(EncodingCodes.LIST8);
        int sizeAt = out.writerIndex();
        out.writeShort(HEADER_FIELDS).writeByte(AmqpWriter.flag(durable));
        out.writeByte(EncodingCodes.UBYTE).writeByte(priority);
        if (ttlMs == 0 || ttlMs > MAX_TTL_MS) {
            out.writeByte(EncodingCodes.NULL);
        } else {
            out.writeByte(EncodingCodes.UINT).writeInt((int) ttlMs);
        }
        out.writeByte(AmqpWriter.flag(first)).writeByte(EncodingCodes.UINT).writeInt(failureCount);
        out.setByte(sizeAt, out.writerIndex() - sizeAt - 1);
    }

    private ByteBuf convert(TypeCodec codec, PlainBodies.Body plain, long nowMs) {
        ByteBuffer body = plain.bytes();
        Map<String, String> headers = plain.headers(buffer, at);
        String key = MessageFormat.key(buffer, at);
        Properties properties = new Properties()
                .setMessageId(headers.remove(Interchange.MESSAGE_ID))
                .setCorrelationId(headers.remove(Interchange.CORRELATION_ID))
                .setReplyTo(headers.remove(Interchange.REPLY_TO))
                .setContentType(headers.remove(Interchange.CONTENT_TYPE))
                .setContentEncoding(headers.remove(Interchange.CONTENT_ENCODING))
                .setSubject(key.isEmpty() ? null : key)
                .setCreationTime(publishedMs);
        ByteBuf out = Unpooled.buffer();
        writeHeader(out, true, MessageFormat.widePriority(buffer, at), nowMs);
        if (properties.getReplyTo() != null) {
            // Marks the address as a queue. A JMS consumer of a topic would take it for a topic.
            out.writeBytes(
                    codec.encode(new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-jms-reply-to"), (byte) 0))));
        }
        out.writeBytes(codec.encode(properties));
        if (!headers.isEmpty()) {
            out.writeBytes(codec.encode(new ApplicationProperties(new LinkedHashMap<>(headers))));
        }
        out.writeShort(EncodingCodes.SMALLULONG).writeByte(SectionReader.Kind.DATA.code());
        return out.writeByte(EncodingCodes.VBIN32).writeInt(body.remaining()).writeBytes(body);
    }
}
