package io.sluice.gatewayamqp091;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewayamqp091.codec.ContentProperties;
import io.sluice.gatewayamqp091.codec.FieldWriter;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.LastFailure;
import java.util.function.Consumer;

/** Writes frames to one client. */
final class RabbitWriter {
    /** What the frame of a content header has beside its properties. */
    private static final int CONTENT_HEADER_BYTES = 20;

    static final Consumer<FieldWriter> NO_FIELDS = fields -> {};

    private final FrameOutput output;
    private int maxFrameBytes = Wire.MAX_BYTES_BEFORE_LOGIN;
    private boolean closing;

    RabbitWriter(FrameOutput output) {
        this.output = output;
    }

    int maxFrameBytes() {
        return maxFrameBytes;
    }

    void maxFrameBytes(int bytes) {
        maxFrameBytes = bytes;
    }

    void method(int channel, MethodId method, Consumer<FieldWriter> fields) {
        if (!closing || method == MethodId.CONNECTION_CLOSE_OK) {
            FrameLayout.method(output.begin(), channel, method, fields);
            output.end(false);
            closing = method == MethodId.CONNECTION_CLOSE || method == MethodId.CONNECTION_CLOSE_OK;
        }
    }

    void message(int channel, MethodId method, Consumer<FieldWriter> fields, RabbitMessage message) {
        message(channel, method, fields, message, method == MethodId.BASIC_DELIVER);
    }

    /** @param bounded by a prefetch or a reservation. Other messages count as answers, which the client must read. */
    void message(int channel, MethodId method, Consumer<FieldWriter> fields, RabbitMessage message, boolean bounded) {
        if (!closing) {
            ByteBuf out = output.begin();
            FrameLayout.method(out, channel, method, fields);
            FrameLayout.content(
                    out, channel, fitting(message.properties(), maxFrameBytes), message.body(), maxFrameBytes);
            output.end(bounded);
        }
    }

    void deliver(int channel, String consumerTag, long tag, boolean redelivered, RabbitMessage message) {
        message(
                channel,
                MethodId.BASIC_DELIVER,
                out -> out.shortText(consumerTag)
                        .i64(tag)
                        .flag(redelivered)
                        .shortText(message.exchange())
                        .shortText(message.routingKey()),
                message);
    }

    /** Channel 0 stands for the connection. */
    void close(int channel, ReplyException reason, MethodId cause) {
        method(
                channel,
                channel == 0 ? MethodId.CONNECTION_CLOSE : MethodId.CHANNEL_CLOSE,
                out -> out.u16(reason.code().number())
                        .shortText(String.valueOf(reason.getMessage()))
                        .u32(cause.wire()));
    }

    void heartbeat() {
        FrameLayout.heartbeat(output.begin());
        output.end(false);
    }

    /** The answer to the header of another protocol. */
    void protocolHeader() {
        output.begin().writeLong(FrameLayout.PROTOCOL_HEADER);
        output.end(false);
        closing = true;
    }

    /** A client closes its connection for a frame that is too large, so the reason of a failure must not cause one. */
    private static ContentProperties fitting(ContentProperties properties, int maxFrameBytes) {
        return properties.sizeBytes() + CONTENT_HEADER_BYTES <= maxFrameBytes
                ? properties
                : properties
                        .withoutHeader(LastFailure.REASON_HEADER)
                        .withoutHeader(LastFailure.TIME_HEADER)
                        .withoutHeader(LastFailure.CONSUMER_HEADER);
    }
}
