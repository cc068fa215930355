package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a dry run which earlier requests of the same run it must treat as made. The server then judges each request
 * against the state that the request will meet. Before format version 6, a request may reach a node of an earlier
 * release, and so gets no assumption.
 */
final class Assumptions {
    /** The admin API accepts no longer list. */
    private static final int MAX_ITEMS = 1_000;

    private final AdminApi api;
    private @Nullable Boolean supported;

    Assumptions(AdminApi api) {
        this.api = api;
    }

    /** Asks the node once, and only if a run needs the response. */
    boolean areSupported() {
        if (supported == null) {
            try {
                supported = api.get("/v1/session").path("safeSettings").asBoolean();
            } catch (CliException e) {
                if (!e.isNotFound()) {
                    throw e;
                }
                supported = false;
            }
        }
        return supported;
    }

    /** Returns the body for a dry run that assumes these limits of the tenant's plan. */
    JsonNode withPlan(ObjectNode body, JsonNode plan) {
        return with(body, "plan", plan);
    }

    /** Returns the body for a dry run that assumes that these offers and links are removed. */
    ObjectNode withUnshared(ObjectNode body, Set<String> ids) {
        return ids.isEmpty() ? body : with(body, "unshared", AdminApi.JSON.valueToTree(ids));
    }

    /** Returns the body for a dry run that assumes these changes of a group, which are lists beside its name. */
    JsonNode withGroup(ObjectNode body, ObjectNode changes) {
        ObjectNode group = changes.deepCopy();
        group.properties()
                .removeIf(
                        field -> field.getValue().isArray() && field.getValue().isEmpty());
        boolean fits = group.properties().stream()
                .allMatch(field ->
                        field.getKey().equals("queues") || field.getValue().size() <= MAX_ITEMS);
        boolean hasChanges =
                group.properties().stream().anyMatch(field -> field.getValue().isArray());
        return fits && hasChanges ? with(body, "group", group) : body;
    }

    /**
     * Chooses the new bindings that show where dead letters can go, as many as a request may have. First comes one
     * binding for each link of an exchange, and then one for each further routing key of that link.
     */
    static List<GroupRouting.Binding> routesOf(List<GroupRouting.Binding> added) {
        Map<List<String>, GroupRouting.Binding> byLink = new LinkedHashMap<>();
        Map<List<String>, GroupRouting.Binding> byKey = new LinkedHashMap<>();
        for (GroupRouting.Binding each : added) {
            String next = each.toExchange() ? each.destination() : "";
            byLink.putIfAbsent(List.of(each.source(), next), each);
            byKey.putIfAbsent(List.of(each.source(), next, each.key()), each);
        }
        return Stream.concat(byLink.values().stream(), byKey.values().stream())
                .distinct()
                .limit(Math.max(MAX_ITEMS, byLink.size()))
                .toList();
    }

    private ObjectNode with(ObjectNode body, String part, JsonNode assumed) {
        if (!areSupported()) {
            return body;
        }
        ObjectNode copy = body.deepCopy();
        copy.withObjectProperty("assume").set(part, assumed);
        return copy;
    }
}
