package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import org.jspecify.annotations.Nullable;

/**
 * A soft-deleted tenant, with all that an undelete must restore. Its groups on disk stay in their shards until it is
 * purged, normally when its grace period ends at {@code purgeMs}. Immutable.
 *
 * @param contents its messages at the deletion; null if a shard did not respond
 * @param trust its settings for logins by JWT or certificate
 * @param signIn the sign-in provider at the deletion, with only the grants for this tenant
 * @param dedicatedShard the shard that only this tenant used; -1 if it had none
 * @param pinned whether the operator had chosen that shard's nodes
 * @param terms null if it was deleted before the cluster enabled {@code KEPT_GRACE}
 */
public record DeletedTenant(
        TenantRecord record,
        long deletedMs,
        String deletedBy,
        long purgeMs,
        @Nullable TenantContents contents,
        ClientTrust trust,
        @Nullable SignInProvider signIn,
        int dedicatedShard,
        boolean pinned,
        @Nullable GraceTerms terms) {

    /** Whether an operator chose its grace period. Without terms, that is assumed for any length but the default. */
    public boolean hasChosenGrace() {
        return terms == null ? purgeMs - deletedMs != Offboarding.DEFAULT_KEEP_MS : terms.chosen();
    }

    /** Returns whether the tenant lived for less than a week. A grace period that was chosen counts as life. */
    public boolean wasShortLived() {
        return (hasChosenGrace() ? purgeMs : deletedMs) - record.createdMs() < ShortLived.MAX_LIFE_MS;
    }

    public DeletedTenant with(TenantRecord changed) {
        return new DeletedTenant(
                changed, deletedMs, deletedBy, purgeMs, contents, trust, signIn, dedicatedShard, pinned, terms);
    }

    public DeletedTenant keptLonger(long moreMs) {
        return new DeletedTenant(
                record, deletedMs, deletedBy, purgeMs + moreMs, contents, trust, signIn, dedicatedShard, pinned, terms);
    }
}
