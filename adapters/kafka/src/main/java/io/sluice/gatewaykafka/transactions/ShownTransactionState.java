package io.sluice.gatewaykafka.transactions;

import io.sluice.queuegroups.api.transaction.TransactionPage;

/** Kafka's states of a transactional id. */
enum ShownTransactionState {
    EMPTY("Empty", false),
    ONGOING("Ongoing", true),
    PREPARE_COMMIT("PrepareCommit", true),
    PREPARE_ABORT("PrepareAbort", true),
    PREPARE_EPOCH_FENCE("PrepareEpochFence", true),
    COMPLETE_COMMIT("CompleteCommit", false),
    COMPLETE_ABORT("CompleteAbort", false),
    /** No id has it, but a filter may name it. */
    DEAD("Dead", false);

    final String kafkaName;
    final boolean unfinished;

    ShownTransactionState(String kafkaName, boolean unfinished) {
        this.kafkaName = kafkaName;
        this.unfinished = unfinished;
    }

    static ShownTransactionState of(TransactionPage.Row row) {
        return switch (row.phase()) {
            case EMPTY -> row.unfinished() ? PREPARE_EPOCH_FENCE : EMPTY;
            case OPEN -> ONGOING;
            case COMMITTED -> row.unfinished() ? PREPARE_COMMIT : COMPLETE_COMMIT;
            case ABORTED, FENCED, TIMED_OUT -> row.unfinished() ? PREPARE_ABORT : COMPLETE_ABORT;
        };
    }
}
