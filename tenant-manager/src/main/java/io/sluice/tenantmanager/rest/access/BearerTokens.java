package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.control.identity.OperatorToken;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.identity.LoginRefused;
import io.sluice.tenantmanager.identity.SignedInPerson;
import io.sluice.tenantmanager.rest.request.Caller;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the caller behind a bearer token other than the admin token, for {@link Access}. That is the token of a
 * named operator, or the JWT of a person from the cluster's OpenID Connect provider. Safe for any thread.
 */
final class BearerTokens {
    private final ControlState state;
    private final TenantDirectory directory;
    private final LongSupplier nowMs;

    BearerTokens(ControlState state, TenantDirectory directory, LongSupplier nowMs) {
        this.state = state;
        this.directory = directory;
        this.nowMs = nowMs;
    }

    /** Returns the named operator that has this token, or null. */
    @Nullable
    Caller operator(String token) throws LoginRefused {
        // The comparison need not take constant time: it compares hashes of tokens with 256 random bits.
        String hash = HexFormat.of().formatHex(KeyMaterial.hash(token));
        for (OperatorToken operator : state.identities().operators().values()) {
            OperatorToken.Secret secret = operator.secret().hash().equals(hash) ? operator.secret() : operator.old();
            if (secret != null && secret.hash().equals(hash)) {
                if (secret.endsMs() <= nowMs.getAsLong()) {
                    throw new LoginRefused("this token of operator " + operator.name() + " expired at "
                            + Instant.ofEpochMilli(secret.endsMs())
                            + ": an admin can rotate it. After a rotation, use the new token");
                }
                return Caller.operator("operator " + operator.name(), operator.role());
            }
        }
        return null;
    }

    /**
     * Returns the caller that the JWT identifies. A person with a role is an operator. Any other person acts in the
     * tenant of the path if that is one of the person's tenants, and otherwise in the first of them.
     *
     * @param pathTenant empty if the path names no tenant
     */
    Caller holderOfJwt(String token, String pathTenant) throws LoginRefused {
        SignedInPerson person = directory.providers().person(token);
        Optional<OperatorRole> role = person.role();
        if (role.isPresent()) {
            return Caller.operator("person " + person.name(), role.get());
        }
        String tenant = person.tenants().contains(pathTenant)
                ? pathTenant
                : person.tenants().get(0);
        AuthResult result = directory.authenticate(new Credential.Key(tenant, token));
        if (result instanceof AuthResult.Refused refused) {
            throw new LoginRefused(refused.code(), refused.message());
        }
        return Caller.ofTenant((AuthResult.Granted) result);
    }
}
