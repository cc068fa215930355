package io.sluice.tenantmanager.rest;

import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import io.vertx.openapi.contract.Location;
import io.vertx.openapi.contract.Operation;
import io.vertx.openapi.contract.Parameter;
import io.vertx.openapi.validation.RequestParameter;
import io.vertx.openapi.validation.ValidatableRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Presents a request to the OpenAPI validator with the same parameter values that the handlers get. It replaces the
 * library's own extractor, with which the validator URL-decodes a query twice. The validator would then refuse
 * valid strings such as {@code 50%}.
 */
record LiteralParameters(
        Map<String, RequestParameter> headers,
        Map<String, RequestParameter> path,
        Map<String, RequestParameter> query,
        RequestParameter body,
        @Nullable String contentType)
        implements ValidatableRequest {
    private record Given(@Nullable Object value) implements RequestParameter {
        @Override
        public @Nullable Object get() {
            return value;
        }
    }

    static Future<ValidatableRequest> extract(RoutingContext ctx, Operation operation) {
        return Future.succeededFuture(new LiteralParameters(
                values(operation, Location.HEADER, ctx.request()::getHeader),
                values(operation, Location.PATH, ctx::pathParam),
                values(operation, Location.QUERY, ctx.queryParams()::get),
                new Given(ctx.body().buffer()),
                ctx.request().getHeader("Content-Type")));
    }

    @Override
    public Map<String, RequestParameter> getCookies() {
        return Map.of();
    }

    @Override
    public Map<String, RequestParameter> getHeaders() {
        return headers;
    }

    @Override
    public Map<String, RequestParameter> getPathParameters() {
        return path;
    }

    @Override
    public Map<String, RequestParameter> getQuery() {
        return query;
    }

    @Override
    public RequestParameter getBody() {
        return body;
    }

    @Override
    public @Nullable String getContentType() {
        return contentType;
    }

    private static Map<String, RequestParameter> values(
            Operation operation, Location place, Function<String, @Nullable String> given) {
        Map<String, RequestParameter> values = new HashMap<>();
        for (Parameter parameter : operation.getParameters()) {
            if (parameter.getIn() == place) {
                values.put(parameter.getName(), new Given(given.apply(parameter.getName())));
            }
        }
        return values;
    }
}
