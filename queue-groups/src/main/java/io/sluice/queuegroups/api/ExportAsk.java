package io.sluice.queuegroups.api;

import java.util.List;

/**
 * One step of a tenant's export from one shard. Each may be repeated.
 *
 * @param exportId the same in all steps
 * @param groups all of the tenant's for CAPTURE, one for MESSAGES and IMAGE
 * @param position a place in the log for MESSAGES, an offset for IMAGE
 */
public record ExportAsk(Step step, long exportId, long tenantId, List<GroupRef> groups, long position) {
    /** The refusal of a PAUSE that can succeed later. Nodes of other releases send and recognize this exact text. */
    public static final String NO_MEMORY = "its leader has no memory for another export until one ends";

    /** The id of a group. */
    public record GroupRef(long id) {}

    /** In the order of their use. Ordinals are on the wire. */
    public enum Step {
        /** Stops the tenant's outboxes, so that no message passes between the captures of two shards. */
        PAUSE,
        CAPTURE,
        /** Fails if the pause has timed out. Repeat it to keep the export open. */
        RESUME,
        MESSAGES,
        IMAGE,
        CLOSE
    }
}
