package io.sluice.gatewaykafka.brokers;

import java.util.List;

/** A cluster for tests, in which this node is broker 1. At first it is alone. */
public final class FixedCluster implements KafkaCluster {
    public static final Broker SELF = new Broker(1, "127.0.0.1", 9092, null);

    private Brokers brokers = new Brokers(List.of(SELF), List.of());

    public void set(Brokers now) {
        brokers = now;
    }

    @Override
    public String clusterId() {
        return "test";
    }

    @Override
    public int selfId() {
        return SELF.id();
    }

    @Override
    public Brokers brokers(boolean tls) {
        return brokers;
    }

    @Override
    public int coordinatorId(int shard) {
        return brokers.leader(shard).id();
    }
}
