package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.ext.web.RoutingContext;
import io.vertx.openapi.contract.Operation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The permission that a tenant's API key needs for an operation, from {@code x-permission} in the OpenAPI description.
 * Operators pass this check; {@link RoleAccess} checks their roles.
 */
public enum OperationAccess {
    /** Only operators. */
    OPERATOR,
    /** Any API key of the tenant that the path names. */
    TENANT,
    /** An API key that may consume from the queue. */
    CONSUME,
    /** An API key that may change the group's queues. */
    MANAGE,
    /** An API key that may create and revoke API keys. */
    KEYS;

    public static OperationAccess of(Operation operation) {
        String name = operation.getOpenAPIModel().getString("x-permission");
        if (name == null) {
            throw new IllegalStateException("operation " + operation.getOperationId() + " has no x-permission");
        }
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the error for a caller that lacks the permission, or null. Another tenant's path gets 404, which hides
     * whether that tenant exists.
     */
    public @Nullable Problem check(RoutingContext ctx) {
        Principal key = Caller.of(ctx).tenant();
        if (key == null) {
            return null;
        }
        String tenant = ctx.pathParam("tenant");
        if (tenant != null && !tenant.equals(key.tenant())) {
            return Problem.notFound("there is no tenant '" + tenant + "'");
        }
        if (this == OPERATOR) {
            return Problem.forbidden("only the operator may do this: send the admin token");
        }
        String needed = missing(key.permissions(), ctx.pathParam("group"), ctx.pathParam("queue"));
        return needed == null
                ? null
                : Problem.forbidden("API key '" + key.keyName() + "' needs the permission " + needed + " for this");
    }

    private @Nullable String missing(Permissions permissions, @Nullable String group, @Nullable String queue) {
        String name = group == null ? "*" : group;
        return switch (this) {
            case OPERATOR, TENANT -> null;
            case CONSUME ->
                queue == null || permissions.mayConsume(name, queue) ? null : "consume:" + name + "/" + queue;
            case MANAGE -> {
                String part = queue == null ? "*" : queue;
                yield permissions.mayManage(name, part) ? null : "manage:" + name + "/" + part;
            }
            case KEYS -> permissions.mayManageKeys() ? null : "manage:keys";
        };
    }
}
