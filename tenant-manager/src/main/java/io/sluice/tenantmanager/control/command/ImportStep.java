package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/**
 * The control commands that import an exported tenant into a running cluster. After {@link BeginImport}, the tenant is
 * <em>staged</em>: it has ids and shards, into which its messages are copied, but clients cannot see it until
 * {@link FinishImport}.
 */
public sealed interface ImportStep extends ControlCommand {
    @Override
    default int since() {
        return 3;
    }

    private static int compressionSince(LimitSettings settings) {
        return settings.compression() == null ? 1 : FormatFeature.COMPRESSION.since();
    }

    /**
     * Stages the tenant with new ids and shards, and cancels an earlier import under the same name.
     *
     * @param tenant the record from the archive
     * @param node the node that reads the archive
     */
    record BeginImport(String target, TenantRecord tenant, String node, int shardCount) implements ImportStep {
        @Override
        public String action() {
            return "begin import";
        }

        @Override
        public int since() {
            return Math.max(
                    Math.max(LimitRule.since(tenant.limits().allRules()), compressionSince(tenant.limits())),
                    Math.max(
                            tenant.ownership() == null ? 1 : FormatFeature.TENANT_OWNERS.since(),
                            tenant.createdFormat() == null ? 1 : FormatFeature.TENANT_FORMATS.since()));
        }
    }

    /**
     * Makes the tenant visible, once the data shards have loaded its groups.
     *
     * @param keys its API keys, with their signing secrets encrypted for its new id
     * @param plan created if there is no plan of that name
     * @param seed as in {@link IdentityCommand.PutTrust}
     */
    record FinishImport(String target, long tenantId, List<Key> keys, Plan plan, ClientTrust trust, String seed)
            implements ImportStep {
        @Override
        public String action() {
            return "import tenant";
        }

        @Override
        public int since() {
            return Math.max(ImportStep.super.since(), compressionSince(plan.limits()));
        }
    }

    /**
     * Adds a batch of API keys other than signing keys. A tenant's keys might not fit into one log entry, so they are
     * sent in such batches, and the other steps omit them.
     */
    record ImportKeys(String target, long tenantId, List<Key> keys) implements ImportStep {
        @Override
        public String action() {
            return "import keys";
        }

        @Override
        public int since() {
            return FormatFeature.DEVICE_KEYS.since();
        }
    }

    /**
     * Cancels an import, and makes the shards release the data that has arrived. Does nothing if the import has
     * finished.
     */
    record CancelImport(String target, long tenantId) implements ImportStep {
        @Override
        public String action() {
            return "cancel import";
        }
    }
}
