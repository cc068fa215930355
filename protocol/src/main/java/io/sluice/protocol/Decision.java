package io.sluice.protocol;

import java.util.Locale;

/** What can be done with a message that waits under a {@link Deferral}. Logs and frames contain the ordinals. */
public enum Decision {
    /** Drops a scheduled message, or a repeating schedule. */
    CANCEL,
    /** Lets a prepared message enter its queue. */
    COMMIT,
    /** Drops a prepared message. */
    ROLL_BACK,
    /**
     * Lets a scheduled message enter its queue now, or a repeating schedule send an occurrence now. This and the
     * following ones respond with {@link DeferralOutcome#COMMITTED} if they apply; see {@link ScheduleOutcome#of}.
     */
    MAKE_DUE,
    /** Stops the occurrences of a repeating schedule. */
    PAUSE,
    /** Continues a repeating schedule with its next due time from now on. */
    RESUME;

    /** Returns whether this is for a prepared message, as opposed to a scheduled or a repeating one. */
    public boolean isForPrepared() {
        return this == COMMIT || this == ROLL_BACK;
    }

    /** Returns the feature of the format that has brought this decision. */
    public FormatFeature feature() {
        return this == CANCEL || isForPrepared() ? FormatFeature.DEFERRED_MESSAGES : FormatFeature.SCHEDULES;
    }

    /** Returns a response to this decision as the JSON protocol and the admin API spell it, such as {@code too-late}. */
    public String wordFor(DeferralOutcome response) {
        Enum<?> outcome = feature() == FormatFeature.SCHEDULES ? ScheduleOutcome.of(this, response) : response;
        return outcome.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the response that this decision gets if it applies. */
    public DeferralOutcome outcome() {
        return this == CANCEL
                ? DeferralOutcome.CANCELLED
                : this == ROLL_BACK ? DeferralOutcome.ROLLED_BACK : DeferralOutcome.COMMITTED;
    }
}
