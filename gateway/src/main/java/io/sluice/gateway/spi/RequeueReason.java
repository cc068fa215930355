package io.sluice.gateway.spi;

import io.sluice.queuegroups.api.command.ReturnReason;

/**
 * The reasons that a protocol may give when it requeues a message. The reason decides whether the requeue counts as a
 * failed delivery. Each constant stands for the {@link ReturnReason} of the same name, which documents it. Adapters
 * need this type because they must not import the shards' commands. Only the gateway itself uses the other return
 * reasons.
 */
public enum RequeueReason {
    NONE(ReturnReason.NONE),
    NOT_REJECTED(ReturnReason.NOT_REJECTED),
    BEHIND(ReturnReason.BEHIND),
    LEAVING(ReturnReason.LEAVING),
    TIMED_OUT(ReturnReason.TIMED_OUT),
    TIMED_OUT_AGAIN(ReturnReason.TIMED_OUT_AGAIN);

    private final ReturnReason logged;

    RequeueReason(ReturnReason logged) {
        this.logged = logged;
    }

    /** Returns the reason as it is stored in the Raft log. */
    public ReturnReason logged() {
        return logged;
    }
}
