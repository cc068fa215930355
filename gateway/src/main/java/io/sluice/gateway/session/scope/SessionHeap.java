package io.sluice.gateway.session.scope;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.link.AccountedHeap;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;

/**
 * The heap charges of one connection, and the sizes of the objects that the gateway stores for it.
 * {@code ClientChargesIT} measures these sizes.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class SessionHeap {
    public static final int PRODUCER_BYTES = 1_700;
    static final int SESSION_STATE_BYTES = 300;
    public static final int PARTITION_PULL_BYTES = 480;
    /** The size of an entry in a map by name, without the name's characters. */
    public static final int NAME_BYTES = 110;

    private static final int SESSION_BYTES = 2_650;
    /** An internal connection has no charge for a socket, but its owner keeps further objects. */
    private static final int INTERNAL_SESSION_BYTES = 4_650;

    private static final int CONSUMER_BYTES = 2_350;
    private static final int PARTITION_BYTES = 1_750;
    private static final int RECEIVE_BYTES = 1_000;
    /** The heap for about 200 unacked deliveries, which a connection may have even on a full node. */
    private static final int MIN_UNACKED_BYTES = 16 * 1024;

    /** The charge for the connection itself, and for its producers, consumers and requests. */
    public final HeapCharge clients;
    /** The charge for tracking unacked deliveries. */
    public final HeapCharge unacked;

    final LinkTraits protocol;

    /** Charges the connection itself at once, without a check. The caller has checked {@link #connectionBytes}. */
    public SessionHeap(HeapAccount account, long tenantId, ClientLink link) {
        this.clients = new AccountedHeap(account, tenantId, HeapUse.CLIENTS);
        this.unacked = new AccountedHeap(account, tenantId, HeapUse.UNACKED);
        this.protocol = link.traits();
        clients.add(connectionBytes(link));
    }

    public static long connectionBytes(ClientLink link) {
        long sessionBytes = link.traits().has(LinkTraits.Trait.INTERNAL) ? INTERNAL_SESSION_BYTES : SESSION_BYTES;
        return sessionBytes + link.peer().socketBytes() + link.traits().connectionBytes();
    }

    /** Returns the heap of a consumer, including its parts if it reads more than one partition. */
    public long consumerBytes(String queue, SubscriptionSpec spec, int partitions) {
        long partsBytes = partitions == 1 ? 0 : partitions * (PARTITION_BYTES + textBytes("", spec));
        return textBytes(queue, spec) + CONSUMER_BYTES + protocol.consumerBytes() + partsBytes;
    }

    public long receiveBytes(String queue, SubscriptionSpec spec) {
        return textBytes(queue, spec) + RECEIVE_BYTES + protocol.receiveBytes();
    }

    private static long textBytes(String queue, SubscriptionSpec spec) {
        return (long) TextHeap.bytes(queue)
                + TextHeap.bytes(spec.name())
                + 2L * TextHeap.bytes(spec.filter())
                + TextHeap.bytes(spec.where());
    }

    /**
     * Returns whether the client must settle deliveries before it gets more: the tenant has no heap left, and this
     * connection's unacked deliveries take more than {@link #MIN_UNACKED_BYTES}.
     */
    public boolean blocksDeliveries() {
        return unacked.bytes() > MIN_UNACKED_BYTES && !unacked.hasRoomFor(0);
    }

    public void close() {
        clients.close();
        unacked.close();
    }
}
