package io.sluice.gatewaykafka.groups.members;

/** Where a consumer group is in its cycle of rebalances. */
public enum GroupPhase {
    EMPTY("Empty"),
    /** It waits for its members to join again. */
    JOINING("PreparingRebalance"),
    /** It waits for the leader's assignment, and for that to be stored. */
    ASSIGNING("CompletingRebalance"),
    STABLE("Stable");

    public final String kafkaName;

    GroupPhase(String kafkaName) {
        this.kafkaName = kafkaName;
    }
}
