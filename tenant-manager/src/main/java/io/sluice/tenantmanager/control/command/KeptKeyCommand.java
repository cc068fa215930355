package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import java.util.List;

/** Everything that changes the kept keys of a tenant. */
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

    /** A final revocation that leaves some kept keys of that name, which its requester may not erase. */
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

    /** Ends their grace period. The tenant may be a deleted one. */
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
