package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Takes one compressed message over AMQP 0-9-1, by turns as a consumer and with {@code basic.get}. */
final class RabbitInflation implements Inflation.Client {
    private static final int CONNECTION = 10;
    private static final int CHANNEL = 20;
    private static final int BASIC = 60;
    private static final int FRAME_END = 0xCE;

    private final Target target;
    private boolean gets;

    RabbitInflation(Target target) {
        this.target = target;
    }

    @Override
    public RawLink open() throws IOException {
        byte[] token = ("\0" + target.self().name() + "\0" + target.self().key()).getBytes(UTF_8);
        ByteBuf startOk = text(method(0, CONNECTION, 11).writeInt(0), "PLAIN");
        text(startOk.writeInt(token.length).writeBytes(token), "en_US");
        ByteBuf tuneOk =
                method(0, CONNECTION, 31).writeShort(1).writeInt(131_072).writeShort(0);
        ByteBuf open = text(method(0, CONNECTION, 40), target.self().name() + "/" + Order.GROUP)
                .writeShort(0);
        ByteBuf qos = method(1, BASIC, 10).writeInt(0).writeShort(1).writeByte(0);
        gets = !gets;
        ByteBuf take = text(method(1, BASIC, gets ? 70 : 20).writeShort(0), target.queue());
        // No flags. A consumer also has an empty tag and an empty table.
        take.writeZero(gets ? 1 : 6);
        return Inflation.converse(
                target.open("amqp"),
                WebSockets.ascii("AMQP\0\0\t\1"),
                frames(startOk),
                frames(tuneOk, open),
                frames(method(1, CHANNEL, 10).writeByte(0)),
                frames(qos, take));
    }

    private static ByteBuf method(int channel, int kind, int number) {
        return Unpooled.buffer()
                .writeByte(1)
                .writeShort(channel)
                .writeInt(0)
                .writeShort(kind)
                .writeShort(number);
    }

    private static ByteBuf text(ByteBuf out, String ascii) {
        return out.writeByte(ascii.length()).writeBytes(ascii.getBytes(UTF_8));
    }

    private static ByteBuffer frames(ByteBuf... methods) {
        ByteBuf out = Unpooled.buffer();
        for (ByteBuf method : methods) {
            out.writeBytes(method.setInt(3, method.readableBytes() - 7)).writeByte(FRAME_END);
        }
        return out.nioBuffer();
    }
}
