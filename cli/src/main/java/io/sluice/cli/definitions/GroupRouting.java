package io.sluice.cli.definitions;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.RoutingChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The exchanges, bindings and policies of a group, as its document declares them. */
record GroupRouting(Map<String, Exchange> exchanges, Set<Binding> bindings, Map<String, DeclaredPolicy> policies) {
    static final List<String> FIELDS = List.of("exchanges", "bindings", "policies");
    static final GroupRouting NONE = new GroupRouting(Map.of(), Set.of(), Map.of());

    /** With the fields and defaults of the admin API. */
    record Exchange(
            String name,
            String type,
            Boolean durable,
            boolean autoDelete,
            boolean internal,
            String alternate,
            Map<String, String> arguments) {
        Exchange {
            name = Objects.requireNonNullElse(name, "");
            type = Objects.requireNonNullElse(type, "");
            durable = Objects.requireNonNullElse(durable, true);
            alternate = Objects.requireNonNullElse(alternate, "");
            arguments = arguments == null ? Map.of() : new TreeMap<>(Map.copyOf(arguments));
        }

        @Nullable
        String problem() {
            ExchangeType known = ExchangeType.find(type);
            if (known == null || ExchangeSpec.isReserved(name)) {
                return "needs a name without the prefix amq., and the type " + ExchangeType.LABELS;
            }
            ExchangeSpec spec = new ExchangeSpec(name, known, durable, autoDelete, internal, alternate, arguments);
            String problem = new RoutingChange.DeclareExchange(spec).problem();
            return problem == null ? spec.argumentProblem() : problem;
        }
    }

    record Binding(String source, String destination, boolean toExchange, String key, Map<String, String> arguments) {
        Binding {
            source = Objects.requireNonNullElse(source, "");
            destination = Objects.requireNonNullElse(destination, "");
            destination = toExchange || destination.isEmpty() ? destination : MappedNames.queue(destination);
            key = Objects.requireNonNullElse(key, "");
            arguments = arguments == null ? Map.of() : new TreeMap<>(Map.copyOf(arguments));
        }

        @Nullable
        String problem(Set<String> exchanges, Set<String> queues) {
            if (!exchanges.contains(source)) {
                return "declare its source '" + source + "' in this group";
            }
            return (toExchange ? exchanges : queues).contains(destination)
                    ? new RoutingChange.Bind(new BindingSpec(source, destination, toExchange, key, arguments)).problem()
                    : "declare its destination '" + destination + "' in this group";
        }

        String describe(String group) {
            return "binding " + group + "/" + source + " -> " + destination + " '" + key + "'"
                    + (arguments.isEmpty() ? "" : " " + arguments);
        }
    }

    /** Reads and checks what a file says. */
    static GroupRouting declared(JsonNode group) {
        GroupRouting routing = read(group);
        Set<String> names = new HashSet<>(routing.exchanges.keySet());
        ExchangeSpec.BUILT_IN.forEach(builtIn -> names.add(builtIn.name()));
        Set<String> queues = queues(group);
        String name = group.path("name").asText();
        routing.exchanges.values().forEach(each -> refuse("exchange " + name + "/" + each.name(), each.problem()));
        routing.bindings.forEach(each -> refuse(each.describe(name), each.problem(names, queues)));
        boolean inMemory = group.path("storage").asText().equals("memory")
                || group.path("form").asText().equals("transient");
        routing.policies
                .values()
                .forEach(each -> refuse(
                        "policy " + name + "/" + each.name(),
                        inMemory
                                ? "an in-memory queue group has no policies: set the options of its queues"
                                : each.spec().problem()));
        return routing;
    }

    /** Asks the server. Bindings of temporary queues belong to their clients, and are left out. */
    static GroupRouting fetch(AdminApi api, String tenant, JsonNode group) {
        ObjectNode lists = AdminApi.JSON.createObjectNode();
        String path = AdminApi.groupPath(tenant, group.path("name").asText());
        FIELDS.forEach(field -> lists.set(field, list(api, path, field)));
        lists.path("exchanges").forEach(exchange -> ((ObjectNode) exchange).remove("delayed"));
        GroupRouting routing = read(lists);
        Set<String> queues = queues(group);
        routing.bindings.removeIf(each -> !each.toExchange() && !queues.contains(each.destination()));
        return routing;
    }

    private static JsonNode list(AdminApi api, String group, String field) {
        try {
            return api.all(group + "/" + field, field);
        } catch (CliException e) {
            // A node of an earlier release has no such route.
            if (field.equals("policies") && e.isNotFound()) {
                return AdminApi.JSON.createArrayNode();
            }
            throw e;
        }
    }

    void addTo(ObjectNode group) {
        exchanges.values().forEach(each -> group.withArray("exchanges").add(withoutDefaults(each)));
        bindings.forEach(each -> group.withArray("bindings").add(withoutDefaults(each)));
        policies.values().forEach(each -> group.withArray("policies").add(each.toJson()));
    }

    static ObjectNode withoutDefaults(Record item) {
        ObjectNode json = AdminApi.JSON.valueToTree(item);
        JsonNode defaults = AdminApi.JSON.valueToTree(AdminApi.JSON.convertValue(Map.of(), item.getClass()));
        json.properties().removeIf(field -> field.getValue().equals(defaults.get(field.getKey())));
        return json;
    }

    private static Set<String> queues(JsonNode group) {
        Set<String> names = new HashSet<>();
        group.path("queues").forEach(queue -> names.add(queue.path("name").asText()));
        return names;
    }

    static GroupRouting read(JsonNode group) {
        Map<String, Exchange> exchanges = new TreeMap<>();
        for (Exchange each : items(group, "exchanges", Exchange.class)) {
            refuse("exchange " + each.name(), exchanges.put(each.name(), each) == null ? null : "declare it once");
        }
        Map<String, DeclaredPolicy> policies = new TreeMap<>();
        for (DeclaredPolicy each : items(group, "policies", DeclaredPolicy.class)) {
            refuse("policy " + each.name(), policies.put(each.name(), each) == null ? null : "declare it once");
        }
        return new GroupRouting(exchanges, new LinkedHashSet<>(items(group, "bindings", Binding.class)), policies);
    }

    private static <T> List<T> items(JsonNode group, String field, Class<T> type) {
        String place = "group " + group.path("name").asText() + ": " + field;
        refuse(place, !group.has(field) || group.get(field).isArray() ? null : "must be a list");
        List<T> items = new ArrayList<>();
        for (JsonNode item : group.path(field)) {
            String at = place + "[" + items.size() + "]";
            refuse(at, item.isObject() ? null : "must be an object");
            try {
                items.add(AdminApi.JSON.treeToValue(item, type));
            } catch (JsonProcessingException e) {
                List<String> known = Arrays.stream(type.getRecordComponents())
                        .map(part -> part.getName())
                        .toList();
                refuse(at, item + " has an unknown field or a wrong value, or lacks one; its fields are " + known);
            }
        }
        return items;
    }

    private static void refuse(String place, @Nullable String problem) {
        if (problem != null) {
            throw new CliException(place + ": " + problem);
        }
    }
}
