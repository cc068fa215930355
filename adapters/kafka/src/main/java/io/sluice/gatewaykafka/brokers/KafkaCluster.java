package io.sluice.gatewaykafka.brokers;

import org.jspecify.annotations.Nullable;

/** This node's view of the cluster. The methods are quick, and safe for any thread. */
public interface KafkaCluster {
    /** The same on all nodes, and after a restart. */
    String clusterId();

    /** The number of this node in the cluster. */
    int selfId();

    /** Returns the id under which this node is advertised to the clients of a port. */
    default int brokerId(boolean tls) {
        return brokers(tls).byId(Broker.SHARED_ID) == null ? selfId() : Broker.SHARED_ID;
    }

    /** Whether all nodes can relay the requests about consumer groups to their coordinator. */
    boolean relays();

    /** Whether all nodes support consumer groups with {@code group.protocol=consumer}. */
    boolean hasMemberEpochs();

    /** Use one result for a whole response. @param tls whether the client that asks has connected with TLS */
    Brokers brokers(boolean tls);

    /**
     * Returns the id of the node that coordinates the consumer groups of a shard, for clients of both ports. It is the
     * shard's leader or a substitute. Two nodes may disagree for a while, so the result gives no mutual exclusion.
     */
    int coordinatorId(int shard);

    /**
     * Returns the broker that is advertised to the clients of a port as that coordinator, or null if none of their
     * brokers can reach it.
     */
    default @Nullable Broker coordinator(boolean tls, int shard) {
        Brokers brokers = brokers(tls);
        Broker itself = brokers.byId(coordinatorId(shard));
        return itself == null && relays() && !brokers.all().isEmpty() ? brokers.leader(shard) : itself;
    }
}
