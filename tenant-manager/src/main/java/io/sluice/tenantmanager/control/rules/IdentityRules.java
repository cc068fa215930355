package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.OperatorToken;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that change {@link Identities}: operators' tokens, identity providers, and
 * tenants' rules for logins by JWT or certificate. {@link #decide} records the changes in the {@link ChangeSet} and
 * returns null, or returns a refusal.
 */
public final class IdentityRules {
    private static final int MAX_OPERATORS = 256;
    /** The limit for one tenant's list of revoked logins. A command that would exceed it is refused. */
    private static final int MAX_REVOKED_LOGINS = 1_000;

    private IdentityRules() {}

    public static @Nullable Refused decide(ChangeSet pending, IdentityCommand command) {
        if (command instanceof IdentityCommand.AddOperator add) {
            return add(pending, add);
        } else if (command instanceof IdentityCommand.RotateOperator rotate) {
            return rotate(pending, rotate);
        } else if (command instanceof IdentityCommand.RevokeOperator revoke) {
            return revoke(pending, revoke.name());
        } else if (command instanceof IdentityCommand.PutProviders put) {
            return putProviders(pending, put);
        } else if (command instanceof IdentityCommand.PutTrust put) {
            ClientTrust before = pending.identities.trustOf(put.tenant());
            return putTrust(
                    pending,
                    put.tenant(),
                    put.keepsRevoked() ? put.trust().withRevoked(before.revoked()) : put.trust(),
                    put.seed());
        }
        IdentityCommand.RevokeLogin revoke = (IdentityCommand.RevokeLogin) command;
        ClientTrust trust = pending.identities.trustOf(revoke.tenant());
        TreeSet<String> revoked = new TreeSet<>(trust.revoked());
        revoked.add(revoke.claim());
        return putTrust(pending, revoke.tenant(), trust.withRevoked(revoked), "");
    }

    private static @Nullable Refused add(ChangeSet pending, IdentityCommand.AddOperator add) {
        if (isRepeated(pending, add.name(), add.hash())) {
            return null;
        }
        if (pending.identities.operators().containsKey(add.name())) {
            return Refused.conflict(
                    "name",
                    "there is an operator '" + add.name() + "' already: choose another name, or rotate its token"
                            + " if that was lost");
        }
        if (pending.identities.operators().size() >= MAX_OPERATORS) {
            return Refused.quota("", "at most " + MAX_OPERATORS + " operators are allowed: revoke one first");
        }
        var secret = new OperatorToken.Secret(add.hash(), pending.timeMs() + add.validMs());
        pending.identities = pending.identities.withOperator(
                add.name(), new OperatorToken(add.name(), add.role(), pending.timeMs(), secret, null));
        pending.created = true;
        pending.changes.add(Change.create(
                "operator " + add.name() + " with the role " + add.role().label()));
        return null;
    }

    private static @Nullable Refused rotate(ChangeSet pending, IdentityCommand.RotateOperator rotate) {
        OperatorToken token = pending.identities.operators().get(rotate.name());
        if (token == null) {
            return noOperator(rotate.name());
        }
        if (isRepeated(pending, rotate.name(), rotate.hash())) {
            return null;
        }
        long oldEndsMs = Math.min(token.secret().endsMs(), pending.timeMs() + rotate.oldValidMs());
        OperatorToken rotated = new OperatorToken(
                token.name(),
                token.role(),
                token.createdMs(),
                new OperatorToken.Secret(rotate.hash(), pending.timeMs() + rotate.validMs()),
                oldEndsMs > pending.timeMs()
                        ? new OperatorToken.Secret(token.secret().hash(), oldEndsMs)
                        : null);
        pending.identities = pending.identities.withOperator(token.name(), rotated);
        pending.changes.add(Change.create("token of operator " + token.name()));
        return null;
    }

    /**
     * Returns whether the command is a retry, which carries the operator's current token. Applying a rotation twice
     * would end the previous token, which may still be in use.
     */
    private static boolean isRepeated(ChangeSet pending, String name, String hash) {
        return pending.state().has(FormatFeature.REPEATED_OPERATOR_TOKENS) && pending.identities.hasToken(name, hash);
    }

    private static @Nullable Refused revoke(ChangeSet pending, String name) {
        if (!pending.identities.operators().containsKey(name)) {
            return noOperator(name);
        }
        pending.identities = pending.identities.withOperator(name, null);
        pending.changes.add(Change.delete("operator " + name));
        return null;
    }

    private static Refused noOperator(String name) {
        return Refused.notFound("there is no operator '" + name + "'");
    }

    private static @Nullable Refused putProviders(ChangeSet pending, IdentityCommand.PutProviders put) {
        SignInProvider signIn = put.providers().signIn();
        if (signIn != null) {
            for (SignInProvider.Grant grant : signIn.grants()) {
                if (grant.tenant() != null && pending.state().tenant(grant.tenant()) == null) {
                    return Refused.invalid(
                            "signIn.grants", "there is no tenant '" + grant.tenant() + "': make it first");
                }
            }
        }
        differences(pending, lines(pending.identities.providers()), lines(put.providers()));
        pending.identities = pending.identities.withProviders(put.providers(), put.seed());
        return null;
    }

    private static @Nullable Refused putTrust(ChangeSet pending, String tenant, ClientTrust trust, String seed) {
        if (pending.state().tenant(tenant) == null) {
            return TenantRules.noTenant(tenant);
        }
        if (trust.revoked().size() > MAX_REVOKED_LOGINS) {
            return Refused.quota(
                    "revoked",
                    "at most " + MAX_REVOKED_LOGINS + " revocations are kept: remove those that have expired");
        }
        differences(pending, lines(pending.identities.trustOf(tenant)), lines(trust));
        pending.identities = pending.identities.withTrust(tenant, trust, seed);
        return null;
    }

    private static void differences(ChangeSet pending, Set<String> before, Set<String> after) {
        after.stream()
                .filter(line -> !before.contains(line))
                .map(Change::create)
                .forEach(pending.changes::add);
        before.stream()
                .filter(line -> !after.contains(line))
                .map(Change::delete)
                .forEach(pending.changes::add);
    }

    /** Describes the providers as lines, whose differences the audit log and dry runs show. */
    private static Set<String> lines(Identities.Providers providers) {
        Set<String> lines = new LinkedHashSet<>();
        providers.origins().forEach(origin -> lines.add("origin " + origin));
        SignInProvider signIn = providers.signIn();
        if (signIn != null) {
            lines.add("sign-in at %s as %s (audience %s, scope %s, claims %s and %s)"
                    .formatted(
                            signIn.issuer(),
                            signIn.clientId(),
                            Objects.requireNonNullElse(signIn.audience(), signIn.clientId()),
                            signIn.scope(),
                            signIn.nameClaim(),
                            signIn.groupsClaim()));
            for (SignInProvider.Grant grant : signIn.grants()) {
                String what =
                        grant.role() != null ? "role " + grant.role() : grant.permissions() + " in " + grant.tenant();
                lines.add("grant of " + what + " to group " + grant.group());
            }
            signIn.revoked().forEach(claim -> lines.add("revocation " + claim));
        }
        return lines;
    }

    private static Set<String> lines(ClientTrust trust) {
        Set<String> lines = new LinkedHashSet<>();
        TokenIssuer jwt = trust.jwt();
        if (jwt != null) {
            String keys = jwt.jwks() != null
                    ? fingerprint(jwt.jwks())
                    : Objects.requireNonNullElse(jwt.jwksUrl(), "by discovery");
            lines.add("issuer " + jwt.issuer() + " for " + jwt.audience() + " with keys " + keys);
        }
        if (trust.ca() != null) {
            lines.add("authorities " + fingerprint(trust.ca()));
        }
        int place = 1;
        for (ClientTrust.Rule rule : trust.rules()) {
            lines.add("rule %s %s: %s with %s=%s may %s"
                    .formatted(place++, rule.name(), rule.by(), rule.claim(), rule.value(), rule.permissions()));
        }
        trust.revoked().forEach(claim -> lines.add("revocation " + claim));
        return lines;
    }

    /** Returns a short hash that stands for a long text. */
    private static String fingerprint(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
