package io.sluice.gatewaykafka.groups.epochs;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the topics for one change of the protocol, each name once. Even a short name can cost a hash. */
final class BoundedLookup {
    static final int MAX_NAMES = 10_000;

    private final EpochHost host;
    private final Map<String, TopicCatalog.@Nullable Listed> found = new HashMap<>();
    private boolean exceeded;

    BoundedLookup(EpochHost host) {
        this.host = host;
    }

    /** Null if there is no such topic, or if the name is beyond the limit. */
    TopicCatalog.@Nullable Listed topic(String name) {
        if (!found.containsKey(name)) {
            exceeded = found.size() == MAX_NAMES;
            if (!exceeded) {
                found.put(name, host.topic(name));
            }
        }
        return found.get(name);
    }

    int nameCount() {
        return found.size();
    }

    /** Whether a topic may have been missed. */
    boolean isExceeded() {
        return exceeded;
    }
}
