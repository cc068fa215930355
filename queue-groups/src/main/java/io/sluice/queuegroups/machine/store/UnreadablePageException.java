package io.sluice.queuegroups.machine.store;

import org.jspecify.annotations.Nullable;

/**
 * This replica cannot read an index page that its state refers to. Other replicas may read it, so no group is
 * quarantined for it: a replica that needs the page to apply an entry stops.
 */
public final class UnreadablePageException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    UnreadablePageException(long index, String problem, @Nullable Throwable cause) {
        super(
                "the index page in entry " + index + " cannot be read (" + problem
                        + "): replace this replica, or restore a backup",
                cause);
    }
}
