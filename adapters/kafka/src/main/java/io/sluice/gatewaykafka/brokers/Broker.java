package io.sluice.gatewaykafka.brokers;

import org.jspecify.annotations.Nullable;

/**
 * A node and its advertised address. Immutable.
 *
 * @param id the node's number in the cluster, or {@link #SHARED_ID}
 * @param host an IPv6 address has no brackets
 * @param rack the node's zone; null if it names none
 */
public record Broker(
        int id, String host, int port, @Nullable String rack) {
    /** The id of the single broker that represents all nodes behind one address. No node has this number. */
    public static final int SHARED_ID = 0;
}
