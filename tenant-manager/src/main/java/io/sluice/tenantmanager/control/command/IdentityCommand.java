package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.OperatorRole;

/**
 * The control commands that change {@link Identities}: the tokens of named operators, the identity providers, and each
 * tenant's settings for logins by JWT or certificate.
 */
public sealed interface IdentityCommand extends ControlCommand {
    @Override
    default int since() {
        return 3;
    }

    /** Adds a named operator. It is refused if the name is taken. */
    record AddOperator(String name, OperatorRole role, String hash, long validMs) implements IdentityCommand {
        @Override
        public String action() {
            return "make operator";
        }

        @Override
        public String target() {
            return name;
        }
    }

    /**
     * Gives an operator a new token. The current one stays valid for at most {@code oldValidMs}, and an older one ends.
     */
    record RotateOperator(String name, String hash, long validMs, long oldValidMs) implements IdentityCommand {
        @Override
        public String action() {
            return "rotate operator";
        }

        @Override
        public String target() {
            return name;
        }
    }

    /** Ends all tokens of an operator. */
    record RevokeOperator(String name) implements IdentityCommand {
        @Override
        public String action() {
            return "revoke operator";
        }

        @Override
        public String target() {
            return name;
        }
    }

    /**
     * Replaces the identity providers.
     *
     * @param seed a random {@link Identities#seed}; used only if there is none yet
     */
    record PutProviders(Identities.Providers providers, String seed) implements IdentityCommand {
        @Override
        public String action() {
            return "put identity";
        }

        @Override
        public String target() {
            return "identity";
        }
    }

    /**
     * Replaces a tenant's issuer, authorities and login rules.
     *
     * @param keepsRevoked whether its current revocations stay
     */
    record PutTrust(String tenant, ClientTrust trust, boolean keepsRevoked, String seed) implements IdentityCommand {
        @Override
        public String action() {
            return "put logins";
        }

        @Override
        public String target() {
            return tenant + ":logins";
        }
    }

    /**
     * Revokes the tenant's logins by JWT or certificate that have this claim.
     *
     * @param claim {@code CLAIM=VALUE}
     */
    record RevokeLogin(String tenant, String claim) implements IdentityCommand {
        @Override
        public String action() {
            return "revoke login";
        }

        @Override
        public String target() {
            return tenant + ":logins";
        }
    }
}
