package io.sluice.tenantmanager.rest.request;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who has sent a request of the admin API: an operator, who administers the cluster, or a client of one tenant.
 * {@code Access} authenticates the caller and stores it in the routing context.
 *
 * @param tenant the principal of the tenant's API key or JWT; null for an operator
 * @param role the operator's role; null for a tenant
 * @param name the operator's name as in the audit log, or the subject of a JWT
 * @param permissions the permissions that a JWT has in the tenant
 */
public record Caller(@Nullable Principal tenant, @Nullable OperatorRole role, String name, List<String> permissions) {
    /** The caller that has sent the admin token. */
    public static final Caller OPERATOR = operator(Requester.ADMIN, OperatorRole.ADMIN);

    private static final String KEY = "sluice.caller";

    public static Caller operator(String name, OperatorRole role) {
        return new Caller(null, role, name, List.of());
    }

    public static Caller ofTenant(AuthResult.Granted granted) {
        List<String> permissions =
                granted.external() == null ? List.of() : granted.external().permissions();
        return new Caller(granted.principal(), null, granted.principal().subject(), permissions);
    }

    /** Returns the caller that {@code Access} has authenticated. */
    public static Caller of(RoutingContext ctx) {
        return Objects.requireNonNull(ctx.get(KEY), "the request passed no Access");
    }

    public void put(RoutingContext ctx) {
        ctx.put(KEY, this);
    }

    public boolean isOperator() {
        return tenant == null;
    }
}
