package io.sluice.benchmark.isolation.attack;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the JVM of the attackers is told, as one line of JSON.
 *
 * @param attacks labels of {@link AttackKind}
 * @param tcp {@code host:port} of each node's TCP listener
 * @param http address of each node's admin interface
 * @param adapters {@code host:port} of each node, by the scheme of a protocol in {@link #SCHEMES}
 * @param adminToken for attacks that take the operator's help, such as the deletion of a tenant
 * @param victim name of the tenant that is to suffer
 * @param tenants what the attackers call their own; each has a queue for each attack, named by its label
 * @param seconds how long the attacks are measured
 */
public record Order(
        List<String> attacks,
        List<String> tcp,
        List<String> http,
        Map<String, List<String>> adapters,
        String adminToken,
        String victim,
        List<Hostile> tenants,
        int seconds) {
    /** The queue group of each hostile tenant. */
    public static final String GROUP = "bench";

    /** The protocols that have ports of their own. */
    public static final List<String> SCHEMES = List.of("amqp", "mqtt", "kafka");

    /** A tenant of the attackers, with a valid key. */
    public record Hostile(String name, String key) {
        @Override
        public String toString() {
            return name;
        }
    }

    public String encode() {
        JsonArray members = new JsonArray();
        tenants.forEach(tenant ->
                members.add(new JsonObject().put("name", tenant.name()).put("key", tenant.key())));
        return new JsonObject()
                .put("attacks", attacks)
                .put("tcp", tcp)
                .put("http", http)
                .put("adapters", adapters)
                .put("adminToken", adminToken)
                .put("victim", victim)
                .put("tenants", members)
                .put("seconds", seconds)
                .encode();
    }

    static Order decode(String line) {
        JsonObject json = new JsonObject(line);
        List<Hostile> members = json.getJsonArray("tenants").stream()
                .map(JsonObject.class::cast)
                .map(tenant -> new Hostile(tenant.getString("name"), tenant.getString("key")))
                .toList();
        Map<String, List<String>> adapters = new HashMap<>();
        JsonObject ports = json.getJsonObject("adapters");
        ports.fieldNames().forEach(scheme -> adapters.put(scheme, strings(ports, scheme)));
        return new Order(
                strings(json, "attacks"),
                strings(json, "tcp"),
                strings(json, "http"),
                adapters,
                json.getString("adminToken"),
                json.getString("victim"),
                members,
                json.getInteger("seconds"));
    }

    private static List<String> strings(JsonObject json, String field) {
        return json.getJsonArray(field).stream().map(String::valueOf).toList();
    }
}
