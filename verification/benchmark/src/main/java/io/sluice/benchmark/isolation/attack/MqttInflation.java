package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Takes one compressed message of a work queue over MQTT 5. */
final class MqttInflation implements Inflation.Client {
    private static final int CONNECT = 0x10;
    private static final int SUBSCRIBE = 0x82;
    private static final int USER_PASSWORD_CLEAN = 0xC2;
    private static final int RECEIVE_MAXIMUM = 0x21;

    private final Target target;

    MqttInflation(Target target) {
        this.target = target;
    }

    @Override
    public RawLink open() throws IOException {
        ByteBuf connect = text(Unpooled.buffer(), "MQTT")
                .writeByte(5)
                .writeByte(USER_PASSWORD_CLEAN)
                .writeShort(0);
        connect.writeByte(3).writeByte(RECEIVE_MAXIMUM).writeShort(1);
        text(text(text(connect, ""), target.self().name()), target.self().key());
        ByteBuf subscribe = text(Unpooled.buffer().writeShort(1).writeByte(0), "$queue/" + target.address());
        return Inflation.converse(
                target.open("mqtt"), packet(CONNECT, connect), packet(SUBSCRIBE, subscribe.writeByte(1)));
    }

    private static ByteBuf text(ByteBuf out, String ascii) {
        return out.writeShort(ascii.length()).writeBytes(ascii.getBytes(UTF_8));
    }

    private static ByteBuffer packet(int type, ByteBuf body) {
        ByteBuf out = Unpooled.buffer().writeByte(type);
        int rest = body.readableBytes();
        for (; rest > 0x7F; rest >>>= 7) {
            out.writeByte(rest | 0x80);
        }
        return out.writeByte(rest).writeBytes(body).nioBuffer();
    }
}
