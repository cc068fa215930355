package io.sluice.tenantmanager.rest.identity;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.identity.CodeFlow;
import io.sluice.tenantmanager.identity.IdentityProviders;
import io.sluice.tenantmanager.identity.LoginRefused;
import io.sluice.tenantmanager.identity.SignedInPerson;
import io.sluice.tenantmanager.rest.access.Access;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Responses;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.Objects;

/**
 * Serves {@code /v1/sign-in}, by which the web console signs a person in with OpenID Connect ({@link CodeFlow}). A GET
 * says whether a provider is configured. A POST without a code returns the provider's URL for the browser, and a POST
 * with the provider's code returns the person's token. These routes need no credential, and change nothing on the node.
 */
public final class SignInRoutes {
    private static final int MAX_BODY_BYTES = 8_192;
    /** Orders these routes before those that require a credential. */
    private static final int FIRST = -1;

    private final IdentityProviders providers;
    private final CodeFlow flow;

    public SignInRoutes(IdentityProviders providers, String clientSecret) {
        this.providers = providers;
        this.flow = providers.codeFlow(clientSecret);
    }

    public Router addTo(Router router) {
        router.get("/v1/sign-in")
                .order(FIRST)
                .handler(ctx -> answer(ctx, JsonObject.of("offered", providers.signIn() != null)));
        router.post("/v1/sign-in")
                .order(FIRST)
                .consumes("application/json")
                .handler(BodyHandler.create(false).setBodyLimit(MAX_BODY_BYTES))
                .handler(this::step);
        return router;
    }

    private void step(RoutingContext ctx) {
        SignInProvider provider = providers.signIn();
        JsonObject body = bodyOf(ctx);
        if (provider == null) {
            Problem.notFound("no provider for sign-in is set: use a token or an API key")
                    .send(ctx);
        } else if (!(body.getValue("redirect") instanceof String redirect)) {
            Problem.invalid("redirect", "send a JSON object with the console's address as redirect")
                    .send(ctx);
        } else if (body.getValue("code") instanceof String code
                && body.getValue("verifier") instanceof String verifier) {
            Future.fromCompletionStage(
                            flow.redeem(provider, redirect, code, verifier),
                            ctx.vertx().getOrCreateContext())
                    .onSuccess(token -> finish(ctx, token))
                    .onFailure(failure -> refuse(
                            ctx,
                            failure instanceof LoginRefused refused
                                    ? refused
                                    : new LoginRefused(
                                            ErrorCode.UNAVAILABLE,
                                            "the call to the provider failed: " + failure.getMessage())));
        } else {
            start(ctx, provider, redirect);
        }
    }

    private static JsonObject bodyOf(RoutingContext ctx) {
        try {
            return Objects.requireNonNullElseGet(ctx.body().asJsonObject(), JsonObject::new);
        } catch (DecodeException | ClassCastException noObject) {
            return new JsonObject();
        }
    }

    private void start(RoutingContext ctx, SignInProvider provider, String redirect) {
        try {
            CodeFlow.Start start = flow.start(provider, redirect);
            answer(ctx, JsonObject.of("url", start.url(), "state", start.state(), "verifier", start.verifier()));
        } catch (LoginRefused refused) {
            refuse(ctx, refused);
        }
    }

    private void finish(RoutingContext ctx, String token) {
        try {
            SignedInPerson person = providers.person(token);
            answer(
                    ctx,
                    JsonObject.of(
                            "token",
                            token,
                            "role",
                            person.role().map(OperatorRole::label).orElse(""),
                            "tenants",
                            person.tenants()));
        } catch (LoginRefused refused) {
            refuse(ctx, refused);
        }
    }

    private static void refuse(RoutingContext ctx, LoginRefused refused) {
        Access.problemOf(refused.result()).send(ctx);
    }

    private static void answer(RoutingContext ctx, JsonObject body) {
        ctx.response().putHeader("Cache-Control", "no-store");
        Responses.end(ctx, 200, "application/json", body.toBuffer());
    }
}
