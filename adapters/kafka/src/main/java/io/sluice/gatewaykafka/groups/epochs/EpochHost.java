package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The services that a coordinator provides to an {@link EpochMembership}. A write that fails may have been applied in
 * part.
 */
public interface EpochHost {
    /** Removes all other member entries, and then writes the head and these. */
    Future<Void> replace(ConsumerGroupEntries.Head head, Map<String, String> entries);

    /**
     * As {@link #replace}, but writes the head first. So the remains of a classic group cannot be mistaken for a group
     * whose partitions have no owners.
     */
    Future<Void> replaceClassic(ConsumerGroupEntries.Head head, Map<String, String> entries);

    /**
     * Writes entries; an empty value removes one. Even without entries, it fails if another coordinator has claimed the
     * group.
     */
    Future<Void> write(Map<String, String> entries);

    /** Stops coordinating the group, because its stored state is uncertain. */
    void resign();

    /** Charges heap, or returns false if the heap account refuses it. */
    boolean reserve(long bytes);

    /**
     * Records an event.
     *
     * @param what continues a sentence whose subject is the group
     */
    void report(String what);

    /** Returns the topic regardless of the members' permissions, or null if it does not exist. */
    TopicCatalog.@Nullable Listed topic(String name);

    /** Returns whether all nodes support the feature, so that each can take the group over. */
    boolean allows(FormatFeature feature);

    int sessionTimeoutMs();

    int heartbeatIntervalMs();
}
