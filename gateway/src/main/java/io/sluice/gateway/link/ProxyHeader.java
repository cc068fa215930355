package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * The header of PROXY protocol version 2 that a load balancer puts before a client's bytes.
 *
 * @param bytes its length
 * @param client address of the client; null for connections of the proxy itself (LOCAL, for health checks) and for
 *     unknown kinds of addresses
 */
record ProxyHeader(int bytes, @Nullable InetSocketAddress client) {
    /** Signature, version and command, family, length. */
    static final int FIXED_BYTES = 16;
    /** More than any proxy sends: addresses and some extensions. */
    static final int MAX_BYTES = 4096;

    private static final long SIGNATURE_1 = 0x0D0A0D0A000D0A51L;
    private static final int SIGNATURE_2 = 0x5549540A;
    private static final int VERSION = 2;
    private static final int LOCAL = 0;
    private static final int PROXY = 1;
    private static final int TCP_OVER_IPV4 = 0x11;
    private static final int TCP_OVER_IPV6 = 0x21;
    private static final int PORTS_BYTES = 4;

    /** Thrown if the bytes are not such a header. */
    static final class Invalid extends Exception {
        private static final long serialVersionUID = 1;

        Invalid(String message) {
            super(message);
        }
    }

    /** Parses a header at the reader index without moving that. Returns null if the header is incomplete. */
    static @Nullable ProxyHeader read(ByteBuf in) throws Invalid {
        int start = in.readerIndex();
        if (in.readableBytes() >= FIXED_BYTES) {
            checkSignature(in, start);
            int bytes = FIXED_BYTES + in.getUnsignedShort(start + FIXED_BYTES - 2);
            if (bytes > MAX_BYTES) {
                throw new Invalid("its header claims " + bytes + " bytes, at most " + MAX_BYTES + " are taken");
            }
            return in.readableBytes() < bytes ? null : new ProxyHeader(bytes, client(in, start, bytes));
        }
        if (in.isReadable() && in.getByte(start) != SIGNATURE_1 >>> 56) {
            throw noHeader();
        }
        return null;
    }

    private static void checkSignature(ByteBuf in, int start) throws Invalid {
        if (in.getLong(start) != SIGNATURE_1 || in.getInt(start + 8) != SIGNATURE_2) {
            throw noHeader();
        }
        if (in.getUnsignedByte(start + 12) >> 4 != VERSION) {
            throw new Invalid("its header is not of version 2");
        }
    }

    private static Invalid noHeader() {
        return new Invalid("it sent no PROXY protocol header of version 2");
    }

    private static @Nullable InetSocketAddress client(ByteBuf in, int start, int bytes) throws Invalid {
        int command = in.getUnsignedByte(start + 12) & 0xF;
        if (command == LOCAL) {
            return null;
        }
        if (command != PROXY) {
            throw new Invalid("its header has the unknown command " + command);
        }
        return switch (in.getUnsignedByte(start + 13)) {
            case TCP_OVER_IPV4 -> address(in, start + FIXED_BYTES, 4, bytes);
            case TCP_OVER_IPV6 -> address(in, start + FIXED_BYTES, 16, bytes);
            default -> null;
        };
    }

    private static InetSocketAddress address(ByteBuf in, int at, int addressBytes, int bytes) throws Invalid {
        if (bytes - FIXED_BYTES < 2 * addressBytes + PORTS_BYTES) {
            throw new Invalid("its header is too short for the addresses in it");
        }
        byte[] address = new byte[addressBytes];
        in.getBytes(at, address);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), in.getUnsignedShort(at + 2 * addressBytes));
        } catch (UnknownHostException impossible) {
            throw new Invalid(String.valueOf(impossible.getMessage()));
        }
    }
}
