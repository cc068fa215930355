package io.sluice.queuegroups.api;

/**
 * What the target of an outbox would do with the outbox's first message. The outbox's leader asks for it after a
 * refusal, because the target's log would store each further attempt. Immutable.
 *
 * @param term the Raft term of the shard's leader; change counts of different terms are unrelated
 * @param changeCount grows with each change of the tenant's queue groups in that shard
 */
public record ForwardProspect(State state, long term, long changeCount) {

    /** Whether the queue keeps its room for the outbox. */
    public boolean isClaimed() {
        return state == State.FULL || state == State.ROOM;
    }

    public enum State {
        /** The group is quarantined, is moving, or is not in this shard. It accepts no command. */
        UNAVAILABLE,
        /** The queue has refused the message, and still has no room for it. */
        FULL,
        /** The queue keeps its room for this outbox, and has enough for the message. */
        ROOM,
        /** Only an attempt can tell. After a refusal, it ends the same way until the change count grows. */
        UNKNOWN
    }

    /**
     * Names the message as its FORWARD does.
     *
     * @param groupId the target group
     */
    public record Query(long groupId, long queueId, long fromGroupId, long position) {}
}
