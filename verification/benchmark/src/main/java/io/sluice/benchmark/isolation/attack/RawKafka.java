package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.benchmark.drivers.KafkaFrames;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;

/** Writes Kafka's requests for a {@link RawLink}, which does not parse the responses. */
final class RawKafka {
    private static final String CLIENT_ID = "hostile";

    private RawKafka() {}

    /** Returns a connection that has logged in, with its first request buffered. */
    static RawLink open(Target target, ByteBuffer request) throws IOException {
        String user = target.self().name() + "/" + Order.GROUP;
        return Inflation.converse(
                target.open("kafka"),
                encode(KafkaFrames.handshake(), /* version= */ 1),
                encode(KafkaFrames.authenticate(user, target.self().key()), /* version= */ 0),
                request.duplicate());
    }

    private static ByteBuffer encode(ApiMessage request, int version) {
        RequestHeader header = KafkaFrames.header(request, version, CLIENT_ID, /* correlationId= */ 1);
        return ByteBuffer.wrap(KafkaFrames.encode(header, request));
    }

    static ByteBuf head(int api, int version) {
        return text(
                Unpooled.buffer()
                        .writeInt(0)
                        .writeShort(api)
                        .writeShort(version)
                        .writeInt(1),
                CLIENT_ID);
    }

    static ByteBuf text(ByteBuf out, String ascii) {
        return out.writeShort(ascii.length()).writeBytes(ascii.getBytes(UTF_8));
    }

    static ByteBuffer framed(ByteBuf request) {
        return request.setInt(0, request.readableBytes() - Integer.BYTES).nioBuffer();
    }
}
