package io.sluice.app.grid;

import io.netty.buffer.ByteBuf;
import io.sluice.log.api.PeerGreeting;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link PeerGreeting} on the event bus.
 *
 * <p>The greeting is the address of a ping in the format of Vert.x: {@code u32 length, u8 version, u8 codec, u8 kind},
 * then the address, the reply address and the called node, each after a {@code u32} length, then the headers. So a
 * release before format 7 responds with a pong, which is the byte 1. Later ones respond with {@code u8 2, u16 length}
 * and their refusal, which is empty if they accept the caller.
 */
final class BusGreeting {
    private static final String ADDRESS = "sluice.greeting:";
    private static final byte WIRE_VERSION = 2;
    private static final byte PING_CODEC = 1;
    private static final byte PONG = 1;
    private static final byte RESPONSE = 2;
    private static final int RESPONSE_HEAD_BYTES = 3;
    private static final int CODEC_AT = Integer.BYTES + 1;

    private BusGreeting() {}

    /** Vert.x's own pings name the called node too. @param greeting null in one of those */
    record Ping(String calledNode, @Nullable String greeting) {}

    static Buffer request(String greeting, String calledNode) {
        Buffer ping = Buffer.buffer().appendInt(0).appendBytes(new byte[] {WIRE_VERSION, PING_CODEC, 0});
        for (String text : new String[] {ADDRESS + greeting, "", calledNode}) {
            Buffer bytes = Buffer.buffer(text);
            ping.appendInt(bytes.length()).appendBuffer(bytes);
        }
        return ping.appendInt(Integer.BYTES).setInt(0, ping.length() - Integer.BYTES);
    }

    /**
     * Returns null for any other message.
     *
     * @throws IndexOutOfBoundsException if it is not a message of the bus
     */
    static @Nullable Ping pingIn(ByteBuf message) {
        ByteBuf rest = message.slice().skipBytes(CODEC_AT);
        if (rest.readByte() != PING_CODEC) {
            return null;
        }
        String address = text(rest.skipBytes(1));
        rest.skipBytes(rest.readInt());
        return new Ping(text(rest), address.startsWith(ADDRESS) ? address.substring(ADDRESS.length()) : null);
    }

    private static String text(ByteBuf in) {
        return in.readSlice(in.readInt()).toString(StandardCharsets.UTF_8);
    }

    static Buffer response(String refusal) {
        Buffer text = Buffer.buffer(refusal);
        return Buffer.buffer()
                .appendByte(RESPONSE)
                .appendUnsignedShort(text.length())
                .appendBuffer(text);
    }

    static boolean isPong(Buffer response) {
        return response.getByte(0) == PONG;
    }

    /** Returns null while the response is incomplete. */
    static @Nullable String refusalIn(Buffer response) {
        if (response.getByte(0) != RESPONSE) {
            return "it is not the event bus of a node: check the ports in cluster.nodes";
        }
        if (response.length() < RESPONSE_HEAD_BYTES) {
            return null;
        }
        int end = RESPONSE_HEAD_BYTES + response.getUnsignedShort(1);
        return response.length() < end ? null : response.getString(RESPONSE_HEAD_BYTES, end);
    }
}
