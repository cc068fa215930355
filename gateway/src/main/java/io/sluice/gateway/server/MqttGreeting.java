package io.sluice.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Wire;
import io.sluice.tenantmanager.api.Credential;
import org.jspecify.annotations.Nullable;

/** Finds user name and password in a CONNECT of MQTT, before its socket has an event loop and a decoder. */
final class MqttGreeting {
    static final int FIRST_BYTE = 0x10;
    private static final int USER_AND_PASSWORD = 0xC0;
    private static final int WILL = 0x04;

    private MqttGreeting() {}

    /** Whether the packet is whole, or too large for a client that has not logged in. */
    static boolean isComplete(ByteBuf bytes) {
        if (bytes.readableBytes() < 3 || bytes.readableBytes() == 3 && bytes.getByte(1) < 0) {
            return false;
        }
        ByteBuf in = bytes.duplicate().skipBytes(1);
        int length = length(in);
        return length > Wire.MAX_BYTES_BEFORE_LOGIN || length <= in.readableBytes();
    }

    /** Reads three bytes at most: a length that has more is too large anyway. */
    private static int length(ByteBuf in) {
        int first = in.readByte();
        int second = first < 0 ? in.readByte() : 0;
        int third = second < 0 ? in.readUnsignedByte() : 0;
        return (first & 0x7F) | (second & 0x7F) << 7 | third << 14;
    }

    /** Returns the user name and password as a credential, or null if the packet has none or ends before them. */
    static Credential.@Nullable Key keyIn(ByteBuf bytes) {
        try {
            ByteBuf whole = bytes.duplicate().skipBytes(1);
            ByteBuf in = whole.readSlice(length(whole));
            skipField(in);
            // A bridge sets the highest bit of the level.
            boolean hasProperties = (in.readByte() & 0x7F) >= 5;
            int flags = in.readByte();
            in.skipBytes(Short.BYTES);
            in.skipBytes(hasProperties ? length(in) : 0);
            skipField(in);
            if ((flags & WILL) != 0) {
                in.skipBytes(hasProperties ? length(in) : 0);
                skipField(in);
                skipField(in);
            }
            return (flags & USER_AND_PASSWORD) == USER_AND_PASSWORD ? new Credential.Key(text(in), text(in)) : null;
        } catch (IndexOutOfBoundsException tooShort) {
            return null;
        }
    }

    private static void skipField(ByteBuf in) {
        in.skipBytes(in.readUnsignedShort());
    }

    private static String text(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort()).toString(UTF_8);
    }
}
