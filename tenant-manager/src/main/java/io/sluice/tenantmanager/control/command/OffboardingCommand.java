package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import org.jspecify.annotations.Nullable;

/**
 * The commands that protect, soft-delete, undelete and purge tenants. They identify a soft-deleted tenant by its
 * account number, because names can be reused.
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
     * Deletes a tenant.
     *
     * @param keepMs the grace period; 0 purges at once
     * @param terms null before {@code KEPT_GRACE}
     * @param reason why it is purged at once, for the receipt; null if that was requested, or without terms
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

    /** As {@link ControlCommand.SealSecret}, for a deleted tenant. */
    record SealKeptSecret(String tenant, long account, String key, long id, String sealed)
            implements OffboardingCommand {
        @Override
        public String action() {
            return "seal secret";
        }
    }
}
