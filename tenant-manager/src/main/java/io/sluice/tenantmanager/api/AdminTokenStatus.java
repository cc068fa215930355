package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * What a node tells of its admin tokens. It reveals none of them. Immutable.
 *
 * @param tokens in the order of their file
 * @param problem why the node does not follow that file now, or empty
 */
public record AdminTokenStatus(List<Token> tokens, String problem) {
    public static final long NEVER = 0;

    /** Of a node that has not told, such as one of format 5. */
    public static final AdminTokenStatus UNKNOWN = new AdminTokenStatus(List.of(), "");

    /**
     * @param fingerprint the same for the same token on all nodes of a cluster
     * @param sinceMs when the node started, or later found the token
     * @param lastUsedMs since then, or {@link #NEVER}
     */
    public record Token(String fingerprint, long sinceMs, long lastUsedMs) {}

    public AdminTokenStatus {
        tokens = List.copyOf(tokens);
    }
}
