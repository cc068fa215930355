package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What an {@link EpochMembership} needs of its coordinator. A write that fails may be done in part. */
public interface EpochHost {
    /** Removes all other member entries, and then writes the head and these. */
    Future<Void> replace(ConsumerGroupEntries.Head head, Map<String, String> entries);

    /** The same, but the head goes first. So what is left of a classic group cannot pass for one without owners. */
    Future<Void> replaceClassic(ConsumerGroupEntries.Head head, Map<String, String> entries);

    /** An empty value removes an entry. Also without entries, it fails if another coordinator has the group. */
    Future<Void> write(Map<String, String> entries);

    /** Gives up the group, whose stored state is in doubt. */
    void resign();

    /** Returns false if the heap account has no room. */
    boolean reserve(long bytes);

    /** Leaves an event. @param what continues a sentence whose subject is the group */
    void report(String what);

    /** Whatever the members may do with it. Null if there is no such topic. */
    TopicCatalog.@Nullable Listed topic(String name);

    /** Whether all nodes know the feature, so that each can take the group over. */
    boolean allows(FormatFeature feature);

    int sessionTimeoutMs();

    int heartbeatIntervalMs();
}
