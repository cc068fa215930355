package io.sluice.gateway.binary;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Wire;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.BadFrame;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.tenantmanager.api.Credential;
import org.jspecify.annotations.Nullable;

/** Inspects the first bytes of a binary client whose socket has no connection yet. Stateless. */
public final class BinaryGreeting {
    private BinaryGreeting() {}

    /** Returns the client's API key if its first bytes are a whole CONNECT, and otherwise null. */
    public static Credential.@Nullable Key keyIn(ByteBuf bytes) {
        Frame[] first = new Frame[1];
        FrameDecoder decoder = new FrameDecoder(FrameType.Sender.CLIENT, Wire.MAX_BYTES_BEFORE_LOGIN);
        BadFrame unused = decoder.decode(bytes.duplicate(), frame -> {
            first[0] = frame;
            decoder.pause();
        });
        return first[0] instanceof Connect connect ? new Credential.Key(connect.tenant(), connect.key()) : null;
    }

    /**
     * Returns whether the bytes cannot begin a frame that is allowed before the login. The buffer must not be empty.
     */
    public static boolean isWrongLength(ByteBuf bytes) {
        return bytes.getByte(0) != 0
                || bytes.readableBytes() >= Integer.BYTES
                        && (bytes.getInt(0) == 0 || bytes.getInt(0) > Wire.MAX_BYTES_BEFORE_LOGIN);
    }

    /** Returns the error frame for a client whose CONNECT has not arrived in time. */
    public static ByteBuf tooLate(long limitMs) {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(new Failure(0, ErrorCode.BAD_FRAME, "no CONNECT within " + limitMs + " ms"), out);
        return out;
    }
}
