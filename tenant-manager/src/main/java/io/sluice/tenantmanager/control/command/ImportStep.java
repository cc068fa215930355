package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/** The commands that bring in an exported tenant. It is invisible between them. */
public sealed interface ImportStep extends ControlCommand {
    @Override
    default int since() {
        return 3;
    }

    private static int compressionSince(LimitSettings settings) {
        return settings.compression() == null ? 1 : FormatFeature.COMPRESSION.since();
    }

    /**
     * Gives the tenant its ids and shards, and cancels an earlier import under its name.
     *
     * @param tenant as it was exported
     * @param node that reads the archive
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
                    tenant.ownership() == null ? 1 : FormatFeature.TENANT_OWNERS.since());
        }
    }

    /**
     * Makes the tenant visible, once the shards have adopted its groups.
     *
     * @param keys with secrets that are sealed for its new id
     * @param plan made if there is none of its name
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

    /** Brings keys that do not sign, if there are too many for one entry. The other steps then leave those out. */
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

    /** Has the shards release what has arrived. Does nothing after the import has finished. */
    record CancelImport(String target, long tenantId) implements ImportStep {
        @Override
        public String action() {
            return "cancel import";
        }
    }
}
