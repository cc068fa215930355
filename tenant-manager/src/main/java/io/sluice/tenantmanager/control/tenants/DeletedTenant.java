package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import org.jspecify.annotations.Nullable;

/**
 * A tenant in its grace period. Its groups on disk are still in their shards. Immutable.
 *
 * @param contents at its deletion; null if a shard did not answer
 * @param signIn the provider at its deletion, with only the grants for this tenant
 * @param dedicatedShard -1 if it had none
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
        boolean pinned) {

    public DeletedTenant with(TenantRecord changed) {
        return new DeletedTenant(
                changed, deletedMs, deletedBy, purgeMs, contents, trust, signIn, dedicatedShard, pinned);
    }

    public DeletedTenant keptLonger(long moreMs) {
        return new DeletedTenant(
                record, deletedMs, deletedBy, purgeMs + moreMs, contents, trust, signIn, dedicatedShard, pinned);
    }
}
