package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.wire.ClientSoftware;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.transaction.StepOutcome;

/** Maps the outcomes of transaction steps to Kafka's errors. */
public final class StepErrors {
    private StepErrors() {}

    /**
     * Returns the error for a status. A limit is also recorded as an event, since these responses have no text.
     *
     * @param fenced the error for a fenced producer in the request's version
     */
    public static KafkaError of(KafkaClient client, StepOutcome.Status status, KafkaError fenced) {
        return switch (status) {
            case DONE -> KafkaError.NONE;
            case AGAIN -> KafkaError.CONCURRENT_TRANSACTIONS;
            case FENCED -> fenced;
            // The one error after which Java, librdkafka and franz-go all abort and continue.
            case TIMED_OUT -> isKafkaStreams(client) ? fenced : KafkaError.UNKNOWN_PRODUCER_ID;
            case UNKNOWN_PRODUCER -> KafkaError.INVALID_PRODUCER_ID_MAPPING;
            case WRONG_STATE -> KafkaError.INVALID_TXN_STATE;
            case DEPOSED -> KafkaError.NOT_COORDINATOR;
            case TOO_MANY_OFFSETS -> KafkaError.INVALID_COMMIT_OFFSET_SIZE;
            case TOO_MANY_IDS ->
                waits(client, "its queue group has used too many transactional ids in a minute: use fewer");
            case TOO_MANY_OPEN -> waits(client, "its queue group has too many open transactions: use fewer producers");
            case NO_HEAP ->
                waits(client, "its tenant holds too much of a node's heap: have the operator raise SLUICE_HEAP");
        };
    }

    /**
     * Returns the error for AddPartitionsToTxn, which Java sends in the background. If {@code UNKNOWN_PRODUCER_ID}
     * arrives during an abort, the producer waits forever for an epoch that it never requests. So it gets that error
     * only the second time. It needs the error then, because a producer that missed the beginning of its transaction
     * sends no abort, and continues only with a new epoch.
     */
    static KafkaError ofAdding(KafkaClient client, StepOutcome outcome, KafkaError fenced) {
        boolean abortable = outcome.status() == StepOutcome.Status.TIMED_OUT
                && ClientSoftware.JAVA.equals(client.software())
                && !isKafkaStreams(client)
                && KnownTransactions.of(client).noteTimeout(outcome);
        return abortable ? KafkaError.TRANSACTION_ABORTABLE : of(client, outcome.status(), fenced);
    }

    /**
     * Returns the error for TxnOffsetCommit. After a timeout it is that of a commit which has lost a rebalance, so that
     * clients abort.
     */
    public static KafkaError ofStaging(KafkaClient client, StepOutcome.Status status) {
        return status == StepOutcome.Status.TIMED_OUT
                ? KafkaError.ILLEGAL_GENERATION
                : of(client, status, KafkaError.INVALID_PRODUCER_EPOCH);
    }

    /** Kafka Streams replaces a fenced producer and continues. Any other error of a commit ends its thread. */
    private static boolean isKafkaStreams(KafkaClient client) {
        return client.clientId().contains("-StreamThread-");
    }

    private static KafkaError waits(KafkaClient client, String reason) {
        client.report("a transaction waits, since " + reason);
        return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    }

    /** A step whose outcome is unknown never gets a final error. */
    static KafkaError of(KafkaClient client, Refusal refusal) {
        if (refusal.code != ErrorCode.FORBIDDEN) {
            return KafkaError.COORDINATOR_NOT_AVAILABLE;
        }
        client.report("a transaction was refused: " + refusal.reason);
        return KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
}
