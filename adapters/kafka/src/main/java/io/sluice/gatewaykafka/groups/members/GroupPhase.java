package io.sluice.gatewaykafka.groups.members;

/** Where a consumer group is in its cycle of rebalances. */
public enum GroupPhase {
    EMPTY("Empty"),
    /** It waits for its members to join again. */
    JOINING("PreparingRebalance"),
    /** It waits for the leader's assignment, and for that to be stored. */
    ASSIGNING("CompletingRebalance"),
    /** With member epochs: the targets of its members are outdated. */
    TARGETING("Assigning"),
    /** With member epochs: some members have not reached their targets. */
    RECONCILING("Reconciling"),
    STABLE("Stable");

    public final String kafkaName;

    GroupPhase(String kafkaName) {
        this.kafkaName = kafkaName;
    }
}
