package io.sluice.benchmark.isolation.attack;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What one thread of an attack aims at, and by which means.
 *
 * @param order the same for all
 * @param self the tenant whose key this thread has
 * @param queue of that tenant, for this attack alone
 * @param tally of the attack
 * @param scratch what this thread reads into
 */
record Target(Order order, Order.Hostile self, String queue, Tally tally, ByteBuffer scratch) {
    private static final int SCRATCH_BYTES = 256 << 10;
    private static final boolean MANY_ADDRESSES =
            System.getProperty("os.name", "").startsWith("Linux");

    static Target of(Order order, Order.Hostile self, String queue, Tally tally) {
        return new Target(order, self, queue, tally, ByteBuffer.allocate(SCRATCH_BYTES));
    }

    Target withQueue(String other) {
        return new Target(order, self, other, tally, scratch);
    }

    /** {@code group/queue}. */
    String address() {
        return Order.GROUP + "/" + queue;
    }

    /** A connection without a session to any node, from an address of the attackers. */
    RawLink open() throws IOException {
        return RawLink.open(tcp(), ownAddress(), scratch);
    }

    /** The same with a session of the thread's tenant. */
    RawLink login() throws IOException {
        return login(0);
    }

    /**
     * @param receiveBytes how much of what is never read fits into this side's socket buffer; 0 for the system's choice
     */
    RawLink login(int receiveBytes) throws IOException {
        return RawLink.open(tcp(), ownAddress(), scratch, receiveBytes).login(self.name(), self.key());
    }

    /** A connection to the port of that protocol, at any node. */
    RawLink open(String scheme) throws IOException {
        return RawLink.open(address(any(Objects.requireNonNull(order.adapters().get(scheme)))), ownAddress(), scratch);
    }

    /** The TCP listener of any node. */
    InetSocketAddress tcp() {
        return address(any(order.tcp()));
    }

    /** The HTTP listener of any node. */
    InetSocketAddress http() {
        return address(URI.create(any(order.http())).getAuthority());
    }

    /** Any address of this machine that is not the victim's, where the system has many; else that of all. */
    static InetSocketAddress ownAddress() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new InetSocketAddress(
                MANY_ADDRESSES ? "127." + random.nextInt(1, 255) + "." + random.nextInt(256) + ".9" : "127.0.0.1", 0);
    }

    private static InetSocketAddress address(String hostPort) {
        int colon = hostPort.lastIndexOf(':');
        return new InetSocketAddress(hostPort.substring(0, colon), Integer.parseInt(hostPort.substring(colon + 1)));
    }

    static <T> T any(List<T> choices) {
        return choices.get(ThreadLocalRandom.current().nextInt(choices.size()));
    }
}
