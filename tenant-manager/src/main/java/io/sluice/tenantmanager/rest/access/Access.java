package io.sluice.tenantmanager.rest.access;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AdminTokens;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.identity.LoginRefused;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates each request of the admin API, and stores its {@link Caller} in the routing context. {@link RoleAccess}
 * and {@link OperationAccess} check permissions later.
 *
 * <p>The {@code Authorization} header has either a {@code Bearer} token (the admin token, a named operator's token, or
 * the JWT of a person who has signed in), or a tenant's name and API key as {@code Basic}. The time that the check
 * takes does not help to guess a secret.
 */
public final class Access implements Handler<RoutingContext> {
    private static final String BEARER = "bearer ";
    private static final String BASIC = "basic ";
    private static final Pattern TENANT_PATH = Pattern.compile("/v1/tenants/([^/]+)");

    private final AdminTokens adminTokens;
    private final Directory directory;
    private final BearerTokens bearers;

    public Access(AdminTokens adminTokens, ControlService control) {
        this.adminTokens = adminTokens;
        this.directory = control.directory();
        this.bearers = new BearerTokens(control.state(), control.directory(), control::nowMs);
    }

    /** Returns whether the {@code Authorization} header has a valid credential. */
    public boolean admits(@Nullable String header) {
        return find(header, "").caller() != null;
    }

    /** Returns whether the {@code Authorization} header has the credential of an operator, in any role. */
    public boolean admitsOperator(@Nullable String header) {
        Caller caller = isBasic(header) ? null : find(header, "").caller();
        return caller != null && caller.isOperator();
    }

    private static boolean isBasic(@Nullable String header) {
        return header != null && header.regionMatches(true, 0, BASIC, 0, BASIC.length());
    }

    @Override
    public void handle(RoutingContext ctx) {
        Matcher path = TENANT_PATH.matcher(ctx.normalizedPath());
        Found found = find(ctx.request().getHeader("Authorization"), path.lookingAt() ? path.group(1) : "");
        if (found.problem() != null) {
            found.problem().send(ctx);
        } else if (found.caller() != null) {
            found.caller().put(ctx);
            if (found.adminToken() != null) {
                endWithToken(ctx, found.adminToken());
            }
            ctx.next();
        }
    }

    /**
     * Arranges for the request's connection to be aborted if its admin token is removed while the request runs. An
     * export or a slow upload would otherwise continue without a valid token.
     */
    private void endWithToken(RoutingContext ctx, String token) {
        HttpConnection connection = ctx.request().connection();
        Runnable release = adminTokens.beginRequest(token, () -> VertxSockets.abort(VertxSockets.channel(connection)));
        ctx.addEndHandler(ended -> release.run());
    }

    /**
     * The result of an authentication: either the caller or the error.
     *
     * @param adminToken the admin token that the caller sent, if any
     */
    private record Found(
            @Nullable Caller caller,
            @Nullable Problem problem,
            @Nullable String adminToken) {
        Found(@Nullable Caller caller, @Nullable Problem problem) {
            this(caller, problem, null);
        }

        static Found of(Problem problem) {
            return new Found(null, problem);
        }
    }

    private Found find(@Nullable String header, String pathTenant) {
        if (header != null && isBasic(header)) {
            return tenant(header.substring(BASIC.length()).strip());
        }
        // If the token is empty, the header also lacks the space after "Bearer".
        String value = header == null ? "" : header + " ";
        boolean bearer = value.regionMatches(true, 0, BEARER, 0, BEARER.length());
        String given = bearer ? value.substring(BEARER.length()).strip() : "";
        if (adminTokens.use(given)) {
            return new Found(Caller.OPERATOR, null, given);
        } else if (!bearer) {
            return unauthenticated("send Authorization: Bearer TOKEN with the admin token (SLUICE_ADMIN_TOKEN, or"
                    + " DATA/admin.token), or as a tenant its name and API key as user and password");
        } else if (directory.isMissingChanges()) {
            return Found.of(Problem.unavailable(Directory.MISSING_CHANGES + ", or use the admin token"));
        }
        try {
            Caller caller = new Credential.Key("", given).isToken()
                    ? bearers.holderOfJwt(given, pathTenant)
                    : bearers.operator(given);
            if (caller != null) {
                return new Found(caller, null);
            }
        } catch (LoginRefused refused) {
            return Found.of(problemOf(refused.result()));
        }
        return unauthenticated(
                given.isEmpty()
                        ? "the token in the Authorization header is empty: if it comes from a variable, that is not set"
                        : "the token in the Authorization header is not the admin token, nor that of an operator;"
                                + " a tenant sends its name and API key as user and password");
    }

    private Found tenant(String encoded) {
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return unauthenticated("send the admin token as Bearer, or TENANT:KEY in base64 as Basic");
        }
        int colon = pair.indexOf(':');
        // RabbitMQ's tools send the user of their AMQP connection, which may be TENANT/APPLICATION.
        String tenant = pair.substring(0, Math.max(0, colon)).split("/", 2)[0];
        AuthResult result = directory.authenticate(new Credential.Key(tenant, pair.substring(colon + 1)));
        if (result instanceof AuthResult.Granted granted) {
            return new Found(Caller.ofTenant(granted), null);
        }
        return Found.of(problemOf((AuthResult.Refused) result));
    }

    public static Problem problemOf(AuthResult.Refused refused) {
        return switch (refused.code()) {
            case UNAVAILABLE -> Problem.unavailable(refused.message());
            case TENANT_SUSPENDED -> Problem.forbidden(refused.message());
            default ->
                new Problem(
                        401,
                        ErrorCode.UNAUTHENTICATED.name(),
                        "A valid token or API key is needed",
                        "",
                        refused.message());
        };
    }

    private static Found unauthenticated(String detail) {
        return Found.of(problemOf(new AuthResult.Refused(ErrorCode.UNAUTHENTICATED, detail)));
    }
}
