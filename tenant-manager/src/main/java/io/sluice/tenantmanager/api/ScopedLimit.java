package io.sluice.tenantmanager.api;

/**
 * A limit in force beside the tenant's {@link Limits}: one of a group, queue or key, or one that is only observed.
 *
 * @param scope see {@link LimitScopes}
 * @param limit for example {@code publish.messagesPerSecond}
 * @param burst 0 for a quota
 */
public record ScopedLimit(String scope, String limit, long value, long burst, boolean observe) {}
