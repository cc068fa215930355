package io.sluice.log.api;

/** Reports that a change of a log's members has failed. The message gives the reason and the remedy. */
public final class MembershipException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Reason reason;

    public MembershipException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** Why a change was not made. */
    public enum Reason {
        /** Another change or a transfer is in progress, or the leader was just elected. The caller should retry. */
        BUSY,
        /** This replica is not the leader. */
        NOT_LEADER,
        /** The log has no such member. */
        UNKNOWN,
        /** The learner is too far behind to become a voter. */
        NOT_CAUGHT_UP,
        /** No majority of the remaining voters responds. */
        WOULD_LOSE_MAJORITY,
        /** The change has started, but did not finish in time. It may still take effect. */
        TIMEOUT,
        /** JRaft has aborted the change. The message is JRaft's. */
        FAILED
    }
}
