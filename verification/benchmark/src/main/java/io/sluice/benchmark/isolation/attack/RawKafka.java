package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes Kafka's requests without a client library. */
final class RawKafka {
    private static final int SASL_HANDSHAKE = 17;
    private static final int SASL_AUTHENTICATE = 36;

    private RawKafka() {}

    /** Returns a connection that has logged in, and holds its first request. */
    static RawLink open(Target target, ByteBuffer request) throws IOException {
        byte[] token = ("\0" + target.self().name() + "/" + Order.GROUP + "\0"
                        + target.self().key())
                .getBytes(UTF_8);
        return Inflation.converse(
                target.open("kafka"),
                framed(text(head(SASL_HANDSHAKE, 1), "PLAIN")),
                framed(head(SASL_AUTHENTICATE, 0).writeInt(token.length).writeBytes(token)),
                request.duplicate());
    }

    static ByteBuf head(int api, int version) {
        return text(
                Unpooled.buffer()
                        .writeInt(0)
                        .writeShort(api)
                        .writeShort(version)
                        .writeInt(1),
                "hostile");
    }

    static ByteBuf text(ByteBuf out, String ascii) {
        return out.writeShort(ascii.length()).writeBytes(ascii.getBytes(UTF_8));
    }

    static ByteBuffer framed(ByteBuf request) {
        return request.setInt(0, request.readableBytes() - Integer.BYTES).nioBuffer();
    }
}
