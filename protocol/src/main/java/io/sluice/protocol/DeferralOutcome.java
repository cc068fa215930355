package io.sluice.protocol;

/**
 * What has become of a scheduled or prepared message, as the response to a {@link Decision}. The first decision wins,
 * so a later one gets the outcome of the first. Frames contain the ordinals.
 */
public enum DeferralOutcome {
    /** No message waits under this id, and no outcome is remembered for it. Nothing was changed. */
    UNKNOWN,
    /** The scheduled message was cancelled in time, and is never delivered. */
    CANCELLED,
    /** The scheduled message was due before the cancellation. It is in its queue, or on its way there. */
    TOO_LATE,
    /** The prepared message is in its queue, or on its way there. */
    COMMITTED,
    /** The prepared message is never delivered. */
    ROLLED_BACK
}
