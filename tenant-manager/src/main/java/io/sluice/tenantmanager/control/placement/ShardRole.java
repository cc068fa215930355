package io.sluice.tenantmanager.control.placement;

import java.util.Locale;

/** The role of a data shard, which decides which new groups it gets. The names are stored in the log. */
public enum ShardRole {
    /** Gets the groups of any tenant. */
    GENERAL,
    /** Gets the groups with streams, so that long-lived and short-lived messages do not share segments. */
    KEEP,
    /** Gets the groups of one tenant. */
    DEDICATED,
    /** Gets no groups. It is the first choice for the next dedicated shard. */
    SPARE;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
