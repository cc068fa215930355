package io.sluice.queuegroups.api;

/**
 * The role of a consumer in a subscription in the mode {@code single}. Between two demotions it only changes to a
 * later constant, so the latest of several reports has the most demotions, and then the greatest role. Events between
 * nodes contain the ordinal.
 */
public enum ConsumerRole {
    /** The subscription is in another mode. */
    NONE,
    STANDBY,
    ACTIVE,
    /** The consumer only settles its remaining messages. */
    STOPPED
}
