package io.sluice.gatewaykafka.brokers;

import java.util.List;

/** A cluster for tests, in which broker 1 is alone at first. */
public final class FixedCluster implements KafkaCluster {
    public static final Broker SELF = new Broker(1, "127.0.0.1", 9092, null);

    public boolean memberEpochs = true;

    private Brokers brokers = new Brokers(List.of(SELF), List.of());

    private final int selfId;
    private final boolean relays;
    private int hiddenCoordinatorId;

    /** For broker 1, which relays nothing. */
    public FixedCluster() {
        this(SELF.id(), false);
    }

    public FixedCluster(int selfId, boolean relays) {
        this.selfId = selfId;
        this.relays = relays;
    }

    public void set(Brokers now) {
        brokers = now;
        hiddenCoordinatorId = 0;
    }

    /** All nodes are behind that broker. */
    public void share(Broker only, int coordinatorId) {
        brokers = new Brokers(List.of(only), List.of());
        hiddenCoordinatorId = coordinatorId;
    }

    @Override
    public boolean hasMemberEpochs() {
        return memberEpochs;
    }

    @Override
    public boolean relays() {
        return relays;
    }

    @Override
    public String clusterId() {
        return "test";
    }

    @Override
    public int selfId() {
        return selfId;
    }

    @Override
    public Brokers brokers(boolean tls) {
        return brokers;
    }

    @Override
    public int coordinatorId(int shard) {
        return hiddenCoordinatorId == 0 ? brokers.leader(shard).id() : hiddenCoordinatorId;
    }
}
