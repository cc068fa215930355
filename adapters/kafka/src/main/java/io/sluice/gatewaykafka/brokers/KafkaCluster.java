package io.sluice.gatewaykafka.brokers;

import org.jspecify.annotations.Nullable;

/** What this node knows of the cluster. The methods are quick, and safe for any thread. */
public interface KafkaCluster {
    /** The same on all nodes, and after a restart. */
    String clusterId();

    /** The number of this node in the cluster. */
    int selfId();

    /** The id by which the clients of a port know this node. */
    default int brokerId(boolean tls) {
        return brokers(tls).byId(Broker.SHARED_ID) == null ? selfId() : Broker.SHARED_ID;
    }

    /** Whether all nodes can relay the requests about consumer groups to their coordinator. */
    boolean relays();

    /** Whether all nodes know consumer groups with {@code group.protocol=consumer}. */
    boolean hasMemberEpochs();

    /** Use one result for a whole answer. @param tls whether the client that asks has connected with TLS */
    Brokers brokers(boolean tls);

    /**
     * The id of the node that coordinates the consumer groups of a shard, for clients of both ports. It is the shard's
     * leader or a substitute. Two nodes may disagree for a while, so this is no lock.
     */
    int coordinatorId(int shard);

    /** The broker that the clients of a port know as that coordinator; null if none of theirs can reach it. */
    default @Nullable Broker coordinator(boolean tls, int shard) {
        Brokers brokers = brokers(tls);
        Broker itself = brokers.byId(coordinatorId(shard));
        return itself == null && relays() && !brokers.all().isEmpty() ? brokers.leader(shard) : itself;
    }
}
