package io.sluice.gatewaykafka.brokers;

/** What this node knows of the cluster. The methods are quick, and safe for any thread. */
public interface KafkaCluster {
    /** The same on all nodes, and after a restart. */
    String clusterId();

    /** The broker id of this node. */
    int selfId();

    /** Use one result for a whole answer. @param tls whether the client that asks has connected with TLS */
    Brokers brokers(boolean tls);

    /**
     * The id of the node that coordinates the consumer groups of a shard, for clients of both ports. It is the shard's
     * leader or a substitute. Two nodes may disagree for a while, so this is no lock.
     */
    int coordinatorId(int shard);
}
