package io.sluice.protocol;

/** What can be done with a message that waits under a {@link Deferral}. Logs and frames contain the ordinals. */
public enum Decision {
    /** Drops a scheduled message. */
    CANCEL,
    /** Lets a prepared message enter its queue. */
    COMMIT,
    /** Drops a prepared message. */
    ROLL_BACK
}
