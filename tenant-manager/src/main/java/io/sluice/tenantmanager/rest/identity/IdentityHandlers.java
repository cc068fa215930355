package io.sluice.tenantmanager.rest.identity;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.identity.IssuerCache;
import io.sluice.tenantmanager.identity.KeySet;
import io.sluice.tenantmanager.identity.ProviderCalls;
import io.sluice.tenantmanager.identity.SignedClaims;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that read and change the cluster's identity providers, and each tenant's configuration for
 * logins by JWT or client certificate. Before it accepts a new issuer, it fetches that issuer's keys as a test.
 */
public final class IdentityHandlers {
    private final ControlState state;
    private final IssuerCache issuers;
    private final OperatorTokenHandlers operators;
    private final ChangeResponder changes;
    private final IdentityBodies bodies = new IdentityBodies();
    private final KeyMaterial material = new KeyMaterial();

    public IdentityHandlers(ControlService control, ChangeResponder changes) {
        this.state = control.state();
        this.issuers = control.directory().providers().issuers();
        this.changes = changes;
        this.operators =
                new OperatorTokenHandlers(state, changes, control.secrets().keys());
    }

    /** Adds these handlers, and also those for the caller's session and for named operators. */
    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getSession", new SessionHandler(state)::get);
        handlers.put("listOperators", operators::list);
        handlers.put("makeOperator", operators::make);
        handlers.put("rotateOperator", operators::rotate);
        handlers.put("revokeOperator", operators::revoke);
        handlers.put(
                "getIdentity",
                request -> request.answer(200, bodies.view(state.identities().providers())));
        handlers.put("putIdentity", this::putProviders);
        handlers.put("getLogins", this::getLogins);
        handlers.put("putLogins", this::putLogins);
        handlers.put("revokeLogin", this::revokeLogin);
    }

    private void putProviders(Request request) {
        Identities.Providers providers = bodies.providers(request.body());
        Identities.Providers before = state.identities().providers();
        if (before.signIn() != null && providers.signIn() != null) {
            warnOfReadmitted(
                    request, before.signIn().revoked(), providers.signIn().revoked());
        }
        TokenIssuer issuer = issuerOf(providers);
        boolean known =
                Objects.equals(issuer, issuerOf(before)) && providers.origins().containsAll(before.origins());
        var command =
                new IdentityCommand.PutProviders(providers, material.make().hash());
        probeAndRun(request, known ? null : issuer, providers.origins(), "signIn.issuer", command);
    }

    private static @Nullable TokenIssuer issuerOf(Identities.Providers providers) {
        return providers.signIn() == null ? null : providers.signIn().tokens();
    }

    private void getLogins(Request request) {
        TenantRecord tenant = request.tenant(state);
        request.answer(200, bodies.view(state.identities().trustOf(tenant.name())));
    }

    private void putLogins(Request request) {
        String tenant = request.path("tenant");
        ClientTrust trust = bodies.trust(request.body());
        ClientTrust before = state.identities().trustOf(tenant);
        var command = new IdentityCommand.PutTrust(
                tenant,
                trust,
                !request.body().containsKey("revoked"),
                material.make().hash());
        if (!command.keepsRevoked()) {
            warnOfReadmitted(request, before.revoked(), trust.revoked());
        }
        TokenIssuer fresh = Objects.equals(trust.jwt(), before.jwt()) ? null : trust.jwt();
        probeAndRun(request, fresh, state.identities().providers().origins(), "jwt", command);
    }

    private void revokeLogin(Request request) {
        run(
                request,
                new IdentityCommand.RevokeLogin(
                        request.path("tenant"),
                        SignedClaims.revocation(request.body().getString("claim"))));
    }

    /**
     * Checks that the issuer has a usable signing key, and then runs the command. Callers pass null for an unchanged
     * issuer, so that rules can change while a provider is down.
     */
    private void probeAndRun(
            Request request, @Nullable TokenIssuer issuer, List<String> origins, String field, ControlCommand command) {
        if (issuer == null) {
            run(request, command);
            return;
        }
        Future.fromCompletionStage(
                        issuers.probe(issuer, origins), request.ctx().vertx().getOrCreateContext())
                .onFailure(failure -> {
                    Throwable cause = failure instanceof CompletionException
                            ? Objects.requireNonNull(failure.getCause())
                            : failure;
                    request.refuse(Problem.invalid(field, String.valueOf(cause.getMessage())));
                })
                .onSuccess(found -> {
                    List<String> skipped = found.keys().skipped().stream()
                            .map(KeySet.Skipped::sentence)
                            .toList();
                    if (found.keys().usable().isEmpty()) {
                        request.refuse(Problem.invalid(
                                field,
                                "the issuer needs an EC signing key, or an RSA signing key with 2048 to 4096 bits"
                                        + (skipped.isEmpty() ? "" : ": " + String.join("; ", skipped))));
                        return;
                    }
                    skipped.forEach(request::warn);
                    String tokenUrl = found.discovered().tokenUrl();
                    if (command instanceof IdentityCommand.PutProviders
                            && !tokenUrl.isEmpty()
                            && !ProviderCalls.isListed(tokenUrl, origins)) {
                        request.warn(
                                "nobody can sign in to the console until the origin of " + tokenUrl + " is listed");
                    }
                    run(request, command);
                });
    }

    private static void warnOfReadmitted(Request request, Set<String> revokedBefore, Set<String> revoked) {
        List<String> lifted =
                revokedBefore.stream().filter(claim -> !revoked.contains(claim)).toList();
        if (!lifted.isEmpty()) {
            request.warn("this readmits " + String.join(", ", lifted) + ": to keep them out, list them under revoked");
        }
    }

    private void run(Request request, ControlCommand command) {
        changes.run(request, command, done -> new JsonObject());
    }
}
