package io.sluice.tenantmanager.control.limits;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.LimitScopes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A limit that a tenant has in addition to those of its plan and its own settings. It is a rate limit for one group,
 * queue or API key, or an observed or temporary limit of the whole tenant.
 *
 * @param scope the object to which it applies; see {@link io.sluice.tenantmanager.api.LimitScopes}
 * @param observe whether exceeding it is only reported; an enforced rule for the same limit may exist as well
 * @param untilMs when a temporary rule ends, or 0 for a permanent one. A temporary rule overrides the permanent one,
 *     except that a tenant's rule never overrides an operator's
 * @param byTenant true if the tenant may change it; null for an operator's rule
 * @param dormant true while the group, queue or API key of an operator's rule does not exist; otherwise null
 */
public record LimitRule(
        String scope,
        LimitName limit,
        Amount amount,
        boolean observe,
        long untilMs,
        @Nullable Boolean byTenant,
        @Nullable Boolean dormant) {

    /** The format version that a command with these rules needs. */
    public static int since(List<LimitRule> rules) {
        return rules.stream().anyMatch(LimitRule::isDormant)
                ? FormatFeature.DORMANT_LIMIT_RULES.since()
                : FormatFeature.LIMIT_RULES.since();
    }

    public boolean isDormant() {
        return dormant != null;
    }

    public LimitRule withDormant(boolean value) {
        return new LimitRule(scope, limit, amount, observe, untilMs, byTenant, value ? Boolean.TRUE : null);
    }

    /** Returns the rule's name, which is unique within its tenant. A permanent rule sorts before its temporary one. */
    public String name() {
        return slot() + (isTemporary() ? " (temporary)" : "");
    }

    /** Returns the name that a permanent rule shares with the temporary rule that overrides it. */
    public String slot() {
        return scope + " " + limit.label() + (observe ? " (observed)" : "");
    }

    public boolean isOfOperator() {
        return byTenant == null;
    }

    public boolean isTemporary() {
        return untilMs != 0;
    }

    public boolean hasEnded(long nowMs) {
        return isTemporary() && untilMs <= nowMs;
    }

    /** Returns whether the rule replaces one of the limits of the whole tenant, instead of applying in addition. */
    public boolean overridesTenant() {
        return scope.equals(LimitScopes.TENANT) && !observe;
    }
}
