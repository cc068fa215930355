package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import java.util.List;

/**
 * A soft-deleted API key: one that is revoked, but can be undeleted until its grace period ends. Its secrets are
 * invalid meanwhile. Immutable.
 *
 * @param id the index of its revocation in the control log
 * @param rules the limit rules that the tenant had set for the key, which an undelete restores. An operator's rules are
 *     not here, because they stay in the tenant's limits
 */
public record KeptKey(
        long id, long tenantId, Key key, List<LimitRule> rules, long deletedMs, String deletedBy, long eraseMs) {
    private static final int BYTES_PER_RECORD = 300;

    /** Returns the end of the grace period, which is no later than the key's own expiry. */
    public long untilMs() {
        return Math.min(eraseMs, key.expiresMs());
    }

    public long heapBytes() {
        return DefinitionSizes.inControl(key) + BYTES_PER_RECORD * (1L + rules.size());
    }

    public KeptKey with(Key changed) {
        return new KeptKey(id, tenantId, changed, rules, deletedMs, deletedBy, eraseMs);
    }

    KeptKey keptLonger(long moreMs) {
        return new KeptKey(id, tenantId, key, rules, deletedMs, deletedBy, eraseMs + moreMs);
    }
}
