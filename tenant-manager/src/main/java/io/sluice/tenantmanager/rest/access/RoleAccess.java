package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.http.HttpMethod;
import io.vertx.openapi.contract.Operation;
import org.jspecify.annotations.Nullable;

/**
 * The minimum role (such as viewer or admin) that an operator needs for one operation of the admin API. A viewer may
 * also make dry runs of the operations that need the role operator.
 *
 * @param hasDryRun whether the operation has the parameter {@code dryRun}
 */
public record RoleAccess(OperatorRole needed, boolean hasDryRun) {
    /**
     * Reads the operation's {@code x-role} from the OpenAPI description. The default is viewer for GET, and operator
     * for other methods.
     */
    public static RoleAccess of(Operation operation) {
        OperatorRole usual =
                operation.getHttpMethod().equals(HttpMethod.GET) ? OperatorRole.VIEWER : OperatorRole.OPERATOR;
        return new RoleAccess(
                OperatorRole.of(operation.getOpenAPIModel().getString("x-role", usual.label())),
                operation.getParameters().stream()
                        .anyMatch(parameter -> parameter.getName().equals("dryRun")));
    }

    /** Returns the error for an operator whose role is too low, or null. {@link OperationAccess} checks tenants. */
    public @Nullable Problem check(Request request) {
        Caller caller = request.caller();
        OperatorRole role = caller.role();
        // Dry runs of admin operations still need the admin role: they call identity providers, and read archives.
        OperatorRole min =
                needed == OperatorRole.OPERATOR && hasDryRun && request.dryRun() ? OperatorRole.VIEWER : needed;
        return role == null || role.includes(min)
                ? null
                : Problem.forbidden(
                        caller.name() + " has the role " + role.label() + ", and this needs the role " + min.label());
    }
}
