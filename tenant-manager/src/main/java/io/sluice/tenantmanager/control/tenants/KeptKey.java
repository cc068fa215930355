package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import java.util.List;

/**
 * A soft-deleted API key: one that was revoked with a grace period. Its secrets are invalid unless it is undeleted.
 * Immutable.
 *
 * @param id the control index of its revocation
 * @param rules the limit rules that its tenant had set for it; the operator's stay in place, dormant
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
