package io.sluice.gatewaypulsar;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.tenantmanager.api.QueueView;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Pulsar's strategies for the compatibility of a new schema. Their names are stored in labels. */
enum SchemaStrategy {
    ALWAYS_COMPATIBLE,
    ALWAYS_INCOMPATIBLE,
    BACKWARD,
    FORWARD,
    FULL,
    BACKWARD_TRANSITIVE,
    FORWARD_TRANSITIVE,
    FULL_TRANSITIVE;

    static Optional<SchemaStrategy> named(@Nullable String name) {
        return Stream.of(values()).filter(each -> each.name().equals(name)).findAny();
    }

    /** @param queue a topic's stream, or a namespace's queue of schemas */
    static Optional<SchemaStrategy> setOn(@Nullable QueueView queue) {
        return named(queue == null ? null : queue.labels().get(ClientDeclaration.PULSAR_SCHEMA_STRATEGY));
    }

    /** Returns whether the new schema must read the messages of earlier ones. */
    boolean isBackward() {
        return this != FORWARD && this != FORWARD_TRANSITIVE;
    }

    /** Returns whether earlier schemas must read the messages of the new one. */
    boolean isForward() {
        return this != BACKWARD && this != BACKWARD_TRANSITIVE;
    }

    /** Returns whether all earlier schemas count, and not only the latest. */
    boolean isTransitive() {
        return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
    }

    /** Returns the strategy for a consumer's schema. */
    SchemaStrategy forConsumers() {
        return this == BACKWARD_TRANSITIVE || this == FULL_TRANSITIVE ? this : BACKWARD;
    }
}
