package io.sluice.tenantmanager.control.placement;

import java.util.Locale;

/**
 * The role of a data shard, which decides which new queue groups are placed in it. The names of the constants are
 * stored in the control log: never rename one.
 */
public enum ShardRole {
    /** Gets the groups of any tenant. */
    GENERAL,
    /** Gets the groups with streams, so that long-lived and short-lived messages do not share log segments. */
    KEEP,
    /** Gets the groups of one tenant. */
    DEDICATED,
    /** Gets no groups. It is the first choice for the next dedicated shard. */
    SPARE;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
