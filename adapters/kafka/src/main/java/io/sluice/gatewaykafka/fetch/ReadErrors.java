package io.sluice.gatewaykafka.fetch;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;

/** The errors of partitions in Fetch and ListOffsets. Java's consumer throws at any that it does not expect there. */
final class ReadErrors {
    private ReadErrors() {}

    static KafkaError of(TopicLookup.Found found) {
        return found.error() == KafkaError.INVALID_TOPIC_EXCEPTION
                ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION
                : found.error();
    }

    static KafkaError of(StreamReader.Status status) {
        return switch (status) {
            case OK -> KafkaError.NONE;
            case OUT_OF_RANGE -> KafkaError.OFFSET_OUT_OF_RANGE;
            case NOT_FOUND -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
            case FORBIDDEN -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case UNAVAILABLE -> KafkaError.NOT_LEADER_OR_FOLLOWER;
        };
    }
}
