package io.sluice.queuegroups.api.command;

/**
 * Where the messages of a lost consumer stood among all that its client held. Logs store the ordinal, so new constants
 * go last.
 */
public enum Standing {
    /** The client read no other partition, so the consumer's own state tells. */
    WHOLE,
    /** The client held one message, and had never been sent another. */
    FIRST,
    /** The client held one message. */
    ALONE,
    /** The client held several messages, and the last of this consumer was on trial. */
    TRIED,
    /** The client held several messages, and this consumer has the oldest. */
    OLDEST,
    /** The client's oldest message is of another partition. */
    BEHIND
}
