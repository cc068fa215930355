package io.sluice.tenantmanager.api;

/**
 * An effective limit rule, which applies in addition to the tenant's {@link Limits}. It limits one group, queue or API
 * key, or it is only observed, which means that exceeding it is reported but not prevented.
 *
 * @param scope see {@link LimitScopes}
 * @param limit for example {@code publish.messagesPerSecond}
 * @param burst 0 for a quota
 */
public record ScopedLimit(String scope, String limit, long value, long burst, boolean observe) {}
