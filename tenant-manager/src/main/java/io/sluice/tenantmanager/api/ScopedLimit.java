package io.sluice.tenantmanager.api;

/**
 * A limit rule that is in effect, and that applies in addition to the tenant's {@link Limits}. Its <em>scope</em> is
 * one group, queue or API key, or the whole tenant. With {@code observe}, exceeding the limit is reported but not
 * prevented. Only such rules have the whole tenant as their scope.
 *
 * @param scope see {@link LimitScopes}
 * @param limit for example {@code publish.messagesPerSecond}
 * @param burst 0 for a quota
 */
public record ScopedLimit(String scope, String limit, long value, long burst, boolean observe) {}
