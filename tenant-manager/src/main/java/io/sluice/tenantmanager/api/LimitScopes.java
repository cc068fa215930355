package io.sluice.tenantmanager.api;

/**
 * The names of the scopes to which a limit rule ({@link ScopedLimit}) applies: the tenant, a group, a queue or an API
 * key. An example is {@code queue:orders/created}. The names are stored, and users see them.
 */
public final class LimitScopes {
    public static final String TENANT = "tenant";
    /** Followed by the group's name. */
    public static final String GROUP = "group:";
    /** Followed by {@code group/queue}. */
    public static final String QUEUE = "queue:";
    /** Followed by the key's name. */
    public static final String KEY = "key:";

    private LimitScopes() {}

    /** Returns the name of the scope's group, queue or API key, which follows the colon. */
    public static String name(String scope) {
        return scope.substring(scope.indexOf(':') + 1);
    }
}
