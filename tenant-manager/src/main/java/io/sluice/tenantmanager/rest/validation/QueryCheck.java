package io.sluice.tenantmanager.rest.validation;

import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.ext.web.RoutingContext;
import io.vertx.openapi.contract.Location;
import io.vertx.openapi.contract.Operation;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Refuses query parameters that an operation of the admin API does not have, that are repeated, or that have spaces
 * around their values. The OpenAPI validator would let these pass, and a request with a mistyped {@code dryRun} would
 * then make a real change.
 */
public final class QueryCheck {
    private final Set<String> known = new TreeSet<>();

    public QueryCheck(Operation operation) {
        operation.getParameters().stream()
                .filter(parameter -> parameter.getIn() == Location.QUERY)
                .forEach(parameter -> known.add(parameter.getName()));
    }

    public @Nullable Problem check(RoutingContext ctx) {
        for (String name : ctx.queryParams().names()) {
            if (!known.contains(name)) {
                return Problem.invalid(
                        name,
                        "there is no parameter '" + name + "' here"
                                + (known.isEmpty() ? "" : "; parameters are " + String.join(", ", known)));
            }
            if (ctx.queryParams().getAll(name).size() > 1) {
                return Problem.invalid(name, "parameter '" + name + "' is given more than once");
            }
            // The validator reads " true" as JSON, so it would ignore the space.
            if (!String.valueOf(ctx.queryParams().get(name))
                    .strip()
                    .equals(ctx.queryParams().get(name))) {
                return Problem.invalid(name, "parameter '" + name + "' has spaces around its value");
            }
        }
        return null;
    }
}
