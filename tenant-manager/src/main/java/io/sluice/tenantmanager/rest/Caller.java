package io.sluice.tenantmanager.rest;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.OperatorRole;
import io.sluice.tenantmanager.service.Requester;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request.
 *
 * @param tenant the tenant's key that was shown; null for an operator
 * @param role null for a tenant
 * @param name of an operator, as in the audit log; or of the holder of a JWT
 * @param permissions of the holder of a JWT in the tenant
 */
record Caller(@Nullable Principal tenant, @Nullable OperatorRole role, String name, List<String> permissions) {
    static final Caller OPERATOR = operator(Requester.ADMIN, OperatorRole.ADMIN);

    private static final String KEY = "sluice.caller";

    static Caller operator(String name, OperatorRole role) {
        return new Caller(null, role, name, List.of());
    }

    static Caller ofTenant(AuthResult.Granted granted) {
        List<String> permissions =
                granted.external() == null ? List.of() : granted.external().permissions();
        return new Caller(granted.principal(), null, granted.principal().subject(), permissions);
    }

    /** The caller that {@link Access} found. */
    static Caller of(RoutingContext ctx) {
        return Objects.requireNonNull(ctx.get(KEY), "the request passed no Access");
    }

    void put(RoutingContext ctx) {
        ctx.put(KEY, this);
    }

    boolean isOperator() {
        return tenant == null;
    }
}
