package io.sluice.protocol;

/** What a request has done to a scheduled message, or to a repeating schedule. Frames contain the ordinals. */
public enum ScheduleOutcome {
    /** Nothing waits under this id to which the request applies. Nothing was changed. */
    UNKNOWN,
    /** The message is stored, and nothing waited under its id. */
    SCHEDULED,
    /** The message is stored in place of the one that waited under its id. */
    REPLACED,
    /** The message is stored. Its first confirm was lost, and whether it replaced another one is no longer known. */
    STORED,
    /** The message is in its queue, or on its way there. Of a repeating schedule, one occurrence is due. */
    MADE_DUE,
    /** The message was due before the request. */
    TOO_LATE,
    /** The message or the schedule was cancelled before the request. */
    CANCELLED,
    PAUSED,
    RESUMED;

    /** Returns the meaning of the response to {@link Decision#MAKE_DUE}, to a pause or to a resume. */
    public static ScheduleOutcome of(Decision decision, DeferralOutcome response) {
        return switch (response) {
            case COMMITTED -> decision == Decision.PAUSE ? PAUSED : decision == Decision.RESUME ? RESUMED : MADE_DUE;
            case CANCELLED -> CANCELLED;
            case TOO_LATE -> TOO_LATE;
            case UNKNOWN, ROLLED_BACK -> UNKNOWN;
        };
    }
}
