package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.FormatVersion;

/** Why a batch has no offset. */
record BatchRefusal(KafkaError error, String message) {
    static final BatchRefusal TRANSACTION = new BatchRefusal(
            KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            "not all nodes allow transactions yet: " + FormatVersion.REMEDY);

    static final BatchRefusal IN_DOUBT = new BatchRefusal(
            KafkaError.REQUEST_TIMED_OUT, "the shard did not respond, so the batch may or may not be stored");

    static final BatchRefusal BEHIND = retry("an earlier batch may be missing");

    /** All clients retry this error, take it to mean "not stored", and keep their metadata and their epoch. */
    static BatchRefusal retry(String cause) {
        return new BatchRefusal(KafkaError.NOT_ENOUGH_REPLICAS, "not stored, send it again: " + cause);
    }

    boolean lacksTopic() {
        return error == KafkaError.UNKNOWN_TOPIC_OR_PARTITION || error == KafkaError.UNKNOWN_TOPIC_ID;
    }

    /** Whether clients give the batch up, or split it, rather than send it again as it is. */
    boolean isFinal() {
        return switch (error) {
            case NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT, NOT_LEADER_OR_FOLLOWER, CORRUPT_MESSAGE -> false;
            default -> !lacksTopic();
        };
    }

    static BatchRefusal of(Refusal refusal) {
        KafkaError error = switch (refusal.code) {
            case CONFLICT -> KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case ALREADY_EXISTS -> KafkaError.INVALID_PRODUCER_EPOCH;
            case FORBIDDEN -> KafkaError.POLICY_VIOLATION;
            case BAD_FRAME -> KafkaError.INVALID_RECORD;
            default -> KafkaError.of(refusal.code);
        };
        return new BatchRefusal(error, refusal.reason);
    }
}
