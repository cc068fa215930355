package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import org.jspecify.annotations.Nullable;

/**
 * The control commands that protect tenants from deletion, and that soft-delete, undelete and purge them. A
 * soft-deleted tenant can be undeleted until its grace period ends; a purge erases its data. The commands identify a
 * soft-deleted tenant by its account number, because its name can be reused.
 */
public sealed interface OffboardingCommand extends ControlCommand {
    String tenant();

    @Override
    default String target() {
        return tenant();
    }

    @Override
    default int since() {
        return FormatFeature.OFFBOARDING.since();
    }

    record ProtectTenant(String tenant, boolean on) implements OffboardingCommand {
        @Override
        public String action() {
            return on ? "protect tenant" : "unprotect tenant";
        }
    }

    /**
     * Soft-deletes a tenant.
     *
     * @param keepMs the grace period; 0 purges at once
     * @param terms null until the cluster enables {@code KEPT_GRACE}
     * @param reason why the tenant is purged at once, for its {@code PurgeReceipt}; null if the user requested that, or
     *     if {@code terms} is null
     */
    record RetireTenant(
            String tenant,
            long keepMs,
            @Nullable TenantContents contents,
            @Nullable GraceTerms terms,
            @Nullable String reason)
            implements OffboardingCommand {
        public RetireTenant(String tenant, long keepMs, @Nullable TenantContents contents) {
            this(tenant, keepMs, contents, null, null);
        }

        @Override
        public int since() {
            return (terms == null ? FormatFeature.OFFBOARDING : FormatFeature.KEPT_GRACE).since();
        }

        @Override
        public String action() {
            return "delete tenant";
        }
    }

    /** @param tenant its name from now on */
    record UndeleteTenant(String tenant, long account) implements OffboardingCommand {
        @Override
        public String action() {
            return "undelete tenant";
        }
    }

    /**
     * Erases a soft-deleted tenant permanently.
     *
     * @param deletedMs distinguishes this deletion from a later one of the same tenant
     */
    record PurgeTenant(
            String tenant,
            long account,
            long deletedMs,
            String reason,
            @Nullable TenantContents contents) implements OffboardingCommand {
        public static final String ACTION = "purge tenant";

        @Override
        public String action() {
            return ACTION;
        }
    }

    /** Stores a soft-deleted tenant's signing secret, encrypted with another key of the cluster's secret. */
    record SealKeptSecret(String tenant, long account, String key, long id, String sealed)
            implements OffboardingCommand {
        @Override
        public String action() {
            return "seal secret";
        }
    }
}
