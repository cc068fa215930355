package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import java.util.List;

/**
 * The control commands that soft-delete, undelete and erase a tenant's API keys. A soft-deleted key, which names call
 * <em>kept</em>, is revoked at once, but can be undeleted until its grace period ends.
 */
public sealed interface KeptKeyCommand extends ControlCommand {
    String tenant();

    @Override
    default int since() {
        return FormatFeature.KEPT_KEYS.since();
    }

    /** Soft-deletes a key, with the grace period {@code keepMs}. */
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

    /**
     * Makes a soft-deleted key valid again.
     *
     * @param replace whether another key that has taken the name is soft-deleted. Otherwise the command is then refused
     */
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
