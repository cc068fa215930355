package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import org.jspecify.annotations.Nullable;

/**
 * A soft-deleted tenant. Its groups on disk stay in their shards until its grace period ends. Immutable.
 *
 * @param contents its messages at the deletion; null if a shard did not respond
 * @param signIn the sign-in provider at the deletion, with only the grants for this tenant
 * @param dedicatedShard -1 if it had none
 * @param terms null if it was deleted before {@code KEPT_GRACE}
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

    /** See {@link ShortLived}. */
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
