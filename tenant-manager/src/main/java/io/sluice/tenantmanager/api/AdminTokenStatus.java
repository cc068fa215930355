package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * A node's report of which admin tokens it accepts, and when each was used. It contains only fingerprints. Immutable.
 *
 * @param tokens in the order of the token file
 * @param problem why the node could not load the current token file, or empty
 */
public record AdminTokenStatus(List<Token> tokens, String problem) {
    public static final long NEVER = 0;

    /** The status of a node that has sent no report, such as a node of format version 5. */
    public static final AdminTokenStatus UNKNOWN = new AdminTokenStatus(List.of(), "");

    /**
     * @param fingerprint the same for the same token on all nodes of a cluster
     * @param sinceMs when the node started, or when it later loaded the token
     * @param lastUsedMs when the token was last used on the node, or {@link #NEVER}
     */
    public record Token(String fingerprint, long sinceMs, long lastUsedMs) {}

    public AdminTokenStatus {
        tokens = List.copyOf(tokens);
    }
}
