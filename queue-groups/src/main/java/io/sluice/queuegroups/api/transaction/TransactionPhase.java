package io.sluice.queuegroups.api.transaction;

/** What became of the latest transaction of a transactional id. The ordinals are stored. */
public enum TransactionPhase {
    /** The epoch has had none. */
    EMPTY,
    OPEN,
    COMMITTED,
    ABORTED,
    /** A timeout, an operator or a restore has aborted it. Its producer needs a new epoch. */
    FENCED
}
