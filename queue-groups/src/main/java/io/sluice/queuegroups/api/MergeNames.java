package io.sluice.queuegroups.api;

import io.sluice.protocol.MappedNames;

/** Names a deleted queue while it is merged into its successor, the queue that has taken its name. */
public final class MergeNames {
    private static final String PREFIX = "amq.merging.";

    private MergeNames() {}

    /** The name of the queue that gives its messages and bindings to that one. */
    public static String sourceOf(String successor) {
        return MappedNames.queue(PREFIX + successor);
    }

    public static boolean isSource(String name) {
        return name.startsWith(PREFIX);
    }
}
