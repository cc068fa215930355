package io.sluice.tenantmanager.api;

/** Names what a limit applies to. The names are stored, and users see them. */
public final class LimitScopes {
    public static final String TENANT = "tenant";
    /** Followed by the group's name. */
    public static final String GROUP = "group:";
    /** Followed by {@code group/queue}. */
    public static final String QUEUE = "queue:";
    /** Followed by the key's name. */
    public static final String KEY = "key:";

    private LimitScopes() {}

    /** What follows the colon. */
    public static String name(String scope) {
        return scope.substring(scope.indexOf(':') + 1);
    }
}
