package io.sluice.gatewayamqp091;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gatewayamqp091.codec.ContentProperties;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Gathers the frames of the messages that a connection publishes. Those of different channels may interleave. */
final class PartialContents {
    /** So many of the largest messages may be incomplete at once. */
    private static final int MAX_LARGEST = 4;

    private final long nodeMaxBytes;
    private final ClientConnection core;
    private long announcedBytes;
    private long gatheredBytes;

    PartialContents(int nodeMaxBytes, ClientConnection core) {
        this.nodeMaxBytes = nodeMaxBytes;
        this.core = core;
    }

    /** Memory is reserved ahead for one largest message; beyond that, for a frame at a time. */
    long announcedBytes() {
        return Math.min(announcedBytes, Math.max(nodeMaxBytes, gatheredBytes + RabbitHandshake.MAX_FRAME_BYTES));
    }

    long gatheredBytes() {
        return gatheredBytes;
    }

    /** @param in the fields of {@code basic.publish} */
    Content begin(FieldReader in) {
        return new Content(in.skipTicket().name(), in.shortText(), in.bits());
    }

    /** One publish. */
    final class Content {
        final boolean mandatory;
        private final String exchange;
        private final String routingKey;
        private @Nullable ContentProperties properties;
        private byte[] body = new byte[0];
        private int headerBytes;
        private int bodyBytes;
        private int filledBytes;

        private Content(String exchange, String routingKey, FieldReader.Bits flags) {
            if (flags.at(1)) {
                throw ReplyCode.NOT_IMPLEMENTED.because("immediate=true");
            }
            this.exchange = exchange;
            this.routingKey = routingKey;
            this.mandatory = flags.at(0);
        }

        /** Returns the message with its last frame, else null. */
        @Nullable
        RabbitMessage add(int type, ByteBuf payload) {
            if (type != (properties == null ? FrameLayout.HEADER : FrameLayout.BODY)) {
                throw ReplyCode.UNEXPECTED_FRAME.because("expected content " + (properties == null ? "header" : "body")
                        + ", got a frame of type " + type);
            }
            if (properties == null) {
                properties = header(payload);
            } else {
                append(payload);
            }
            if (gatheredBytes > MAX_LARGEST * nodeMaxBytes) {
                throw ReplyCode.RESOURCE_ERROR.because(
                        "incomplete messages have " + gatheredBytes + " bytes: publish on fewer channels at once");
            }
            return filledBytes < bodyBytes
                    ? null
                    : new RabbitMessage(exchange, routingKey, properties, ByteBuffer.wrap(body));
        }

        private ContentProperties header(ByteBuf payload) {
            FieldReader in = new FieldReader(payload);
            int classId = in.u16();
            if (classId != MethodId.BASIC_CLASS) {
                throw ReplyCode.UNEXPECTED_FRAME.because(
                        "expected content header for class 60, got one for class " + classId);
            }
            long size = in.skip(2).i64();
            int max = core.maxMessageBytes();
            if (size < 0 || size > max) {
                core.countRejected(ErrorCode.TOO_LARGE, 1);
                throw ReplyCode.PRECONDITION_FAILED.because("message size " + Long.toUnsignedString(size)
                        + " is larger than configured max size " + max + ": split it, or raise the limit");
            }
            ContentProperties read = new ContentProperties(payload);
            headerBytes = read.heapBytes();
            bodyBytes = (int) size;
            announcedBytes += headerBytes + size;
            gatheredBytes += headerBytes;
            return read;
        }

        private void append(ByteBuf payload) {
            int bytes = payload.readableBytes();
            if (bytes > bodyBytes - filledBytes) {
                throw ReplyCode.FRAME_ERROR.because(
                        "the body exceeds the " + bodyBytes + " bytes that its header states");
            }
            if (filledBytes + bytes > body.length) {
                body = Arrays.copyOf(body, Math.min(bodyBytes, Math.max(filledBytes + bytes, 2 * body.length)));
            }
            payload.readBytes(body, filledBytes, bytes);
            filledBytes += bytes;
            gatheredBytes += bytes;
        }

        /** Call it once, when the message is complete or given up. */
        void end() {
            announcedBytes -= headerBytes + bodyBytes;
            gatheredBytes -= headerBytes + filledBytes;
        }
    }
}
