package io.sluice.queuegroups.api.command;

/** Whether a consumer has timed out, as its gateway reports in each {@link SettleCommand}. */
public enum TimeoutState {
    /** The consumer has not timed out, or has recovered. */
    NONE,

    /** The client has requeued its overdue message itself, and will release its other messages on request. */
    RESPONSIVE,

    /** The gateway has requeued the overdue message. The client cannot be asked to release its other messages. */
    SILENT
}
