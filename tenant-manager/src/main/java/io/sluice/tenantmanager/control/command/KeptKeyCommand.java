package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import java.util.List;

/** The commands that revoke a tenant's API keys with a grace period, undelete them, and erase them. */
public sealed interface KeptKeyCommand extends ControlCommand {
    String tenant();

    @Override
    default int since() {
        return FormatFeature.KEPT_KEYS.since();
    }

    /** Revokes a key with a grace period. */
    record RetireKey(String tenant, String key, long keepMs) implements KeptKeyCommand {
        @Override
        public String action() {
            return "revoke key";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /**
     * Revokes an API key permanently, but spares the soft-deleted keys of that name that the requester may not erase.
     */
    record RevokeSparing(String tenant, String key, boolean made, List<Long> sparedIds) implements KeptKeyCommand {
        public RevokeKey revocation() {
            return new RevokeKey(tenant, key, made);
        }

        @Override
        public String action() {
            return revocation().action();
        }

        @Override
        public String target() {
            return revocation().target();
        }
    }

    /** @param replace whether a key that has its name now is revoked, with a grace period of its own */
    record UndeleteKey(String tenant, long id, String key, boolean replace) implements KeptKeyCommand {
        @Override
        public String action() {
            return "undelete key";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /** Erases soft-deleted API keys permanently. The tenant may itself be soft-deleted. */
    record EraseKeys(String tenant, long tenantId, List<Long> ids, String reason) implements KeptKeyCommand {
        @Override
        public String action() {
            return "erase deleted";
        }

        @Override
        public String target() {
            return tenant;
        }
    }
}
