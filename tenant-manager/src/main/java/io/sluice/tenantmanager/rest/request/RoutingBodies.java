package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.PolicySpec;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads exchanges, bindings and policies (as in RabbitMQ) from JSON bodies of the admin API that have passed their
 * OpenAPI schema.
 */
public final class RoutingBodies {
    private RoutingBodies() {}

    public static ExchangeSpec exchange(JsonObject body) {
        return new ExchangeSpec(
                body.getString("name"),
                Objects.requireNonNull(ExchangeType.find(body.getString("type"))),
                body.getBoolean("durable", true),
                body.getBoolean("autoDelete", false),
                body.getBoolean("internal", false),
                body.getString("alternate", ""),
                arguments(body));
    }

    public static BindingSpec binding(JsonObject body) {
        return new BindingSpec(
                body.getString("source"),
                body.getString("destination"),
                body.getBoolean("toExchange", false),
                body.getString("key", ""),
                arguments(body));
    }

    public static PolicySpec policy(JsonObject body) {
        return PolicySpec.of(
                body.getString("name"),
                body.getString("pattern"),
                body.getString("applyTo", "all"),
                body.getInteger("priority", 0),
                body.getJsonObject("definition").getMap());
    }

    private static Map<String, String> arguments(JsonObject body) {
        Map<String, String> arguments = new TreeMap<>();
        Objects.requireNonNullElseGet(body.getJsonObject("arguments"), JsonObject::new)
                .forEach(each -> arguments.put(each.getKey(), String.valueOf(each.getValue())));
        return arguments;
    }
}
