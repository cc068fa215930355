package io.sluice.tenantmanager.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the admin API on the links that run on this node. A link copies one tenant's stream into a queue of
 * another tenant. Safe for any thread.
 */
public interface NodeLinks {
    /** Returns the status of a link, which is at most a second old, or null if the link does not run here. */
    @Nullable
    LinkStatus status(long linkId);

    /** Returns the status of each stalled link that runs here. */
    default List<LinkStatus> stalled() {
        return List.of();
    }
}
