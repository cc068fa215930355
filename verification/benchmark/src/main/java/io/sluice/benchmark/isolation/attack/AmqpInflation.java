package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Takes one compressed message over AMQP 1.0. Every third session has a window of one frame, and never opens it. */
final class AmqpInflation implements Inflation.Client {
    private static final int SASL_INIT = 0x41;
    private static final int OPEN = 0x10;
    private static final int BEGIN = 0x11;
    private static final int ATTACH = 0x12;
    private static final int FLOW = 0x13;
    private static final int SOURCE = 0x28;
    private static final int TARGET = 0x29;
    private static final int NULL = 0x40;
    private static final int TRUE = 0x41;
    private static final int UINT = 0x70;
    private static final int BINARY = 0xA0;
    private static final int STRING = 0xA1;
    private static final int SYMBOL = 0xA3;
    private static final int LIST = 0xD0;
    private static final int WIDE_WINDOW = 100_000;

    private final Target target;
    private int openedCount;

    AmqpInflation(Target target) {
        this.target = target;
    }

    @Override
    public RawLink open() throws IOException {
        String token = "\0" + target.self().name() + "\0" + target.self().key();
        int window = ++openedCount % 3 == 0 ? 1 : WIDE_WINDOW;
        ByteBuf source = list(SOURCE, text(STRING, target.address()));
        ByteBuf attach =
                list(ATTACH, text(STRING, "link"), uint(0), code(TRUE), code(NULL), code(NULL), source, list(TARGET));
        ByteBuf flow = list(FLOW, uint(0), uint(window), uint(0), uint(1), uint(0), uint(0), uint(1));
        return Inflation.converse(
                target.open("amqp"),
                WebSockets.ascii("AMQP\3\1\0\0"),
                frame(1, list(SASL_INIT, text(SYMBOL, "PLAIN"), text(BINARY, token))),
                WebSockets.ascii("AMQP\0\1\0\0"),
                frame(0, list(OPEN, text(STRING, UUID.randomUUID().toString()))),
                frame(0, list(BEGIN, code(NULL), uint(0), uint(window), uint(1))),
                frame(0, attach),
                frame(0, flow));
    }

    @Override
    public void askAgain(RawLink link) throws IOException {
        link.send(frame(0, Unpooled.EMPTY_BUFFER));
    }

    private static ByteBuf code(int code) {
        return Unpooled.buffer().writeByte(code);
    }

    private static ByteBuf uint(int value) {
        return code(UINT).writeInt(value);
    }

    private static ByteBuf text(int code, String ascii) {
        return code(code).writeByte(ascii.length()).writeBytes(ascii.getBytes(UTF_8));
    }

    private static ByteBuf list(int descriptor, ByteBuf... fields) {
        ByteBuf all = Unpooled.wrappedBuffer(fields);
        ByteBuf out = code(0).writeByte(0x53).writeByte(descriptor).writeByte(LIST);
        return out.writeInt(Integer.BYTES + all.readableBytes())
                .writeInt(fields.length)
                .writeBytes(all);
    }

    private static ByteBuffer frame(int type, ByteBuf body) {
        ByteBuf out = Unpooled.buffer().writeInt(8 + body.readableBytes());
        return out.writeByte(2).writeByte(type).writeShort(0).writeBytes(body).nioBuffer();
    }
}
