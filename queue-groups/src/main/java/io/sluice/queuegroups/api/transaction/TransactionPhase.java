package io.sluice.queuegroups.api.transaction;

/** What became of the latest transaction of a transactional id. The ordinals are stored. */
public enum TransactionPhase {
    /** The epoch has had none. */
    EMPTY,
    OPEN,
    COMMITTED,
    ABORTED,
    /** An operator, a restore, or a timeout before version 6 has aborted it. Its producer needs a new epoch. */
    FENCED,
    /** Its timeout has aborted it. Its producer must abort it too, or get a new epoch, before it goes on. */
    TIMED_OUT
}
