package io.sluice.gateway.api;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Maps an address to a number for the network that one client controls. That is an IPv4 address, or the first 64 bits
 * of an IPv6 address, because one host can use all addresses with that prefix.
 */
public final class ClientNetwork {
    private static final int IPV4_BYTES = 4;
    private static final int PREFIX_BYTES = 8;
    /** Sets IPv4 apart: no IPv6 network in use begins with 48 bits of 0 or 1 like these. */
    private static final long IPV4 = 0xFFFFL << 32;

    private ClientNetwork() {}

    /** Returns the network of an address in text form. All texts that are not addresses count as one network. */
    public static long of(String host) {
        return of(NetUtil.createByteArrayFromIpAddressString(host));
    }

    public static long of(InetAddress address) {
        return of(address.getAddress());
    }

    private static long of(byte @Nullable [] address) {
        if (address == null) {
            return 0;
        }
        long network = 0;
        for (int i = 0; i < Math.min(address.length, PREFIX_BYTES); i++) {
            network = network << 8 | address[i] & 0xFF;
        }
        return address.length == IPV4_BYTES ? IPV4 | network : network;
    }
}
