package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Translates the definitions that RabbitMQ exports into requests of the admin API. Sends nothing. */
final class RabbitDefinitions {
    /** Where the vhosts "/" and "TENANT" of AMQP 0-9-1 lead. */
    private static final String GROUP = "amqp";

    private static final String ALTERNATE = "alternate-exchange";

    private final Map<String, String> chosen;
    private final Map<String, TenantItem> groups = new LinkedHashMap<>();

    /** Vhost, kind and name of what a binding can lead from or to. */
    private final Set<List<String>> ends = new HashSet<>();

    private final List<Step> steps = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();

    /** One thing to make in a group. @param kind vhost, queue, exchange, binding or policy */
    record Step(TenantItem group, String kind, String name, ObjectNode body) {}

    /** One thing without a counterpart. */
    record Gap(String kind, String vhost, String name, String reason) {}

    /**
     * @param chosen {@code TENANT} or {@code TENANT/GROUP} by vhost
     * @throws CliException if the export is malformed, or a vhost has no place of its own
     */
    RabbitDefinitions(JsonNode export, Map<String, String> chosen) {
        this.chosen = chosen;
        if (Stream.of("vhosts", "queues", "exchanges", "bindings", "policies").noneMatch(export::has)) {
            throw new CliException("it has no vhosts, queues, exchanges or bindings:"
                    + " `rabbitmqctl export_definitions` writes such a file");
        }
        each(export, "vhosts", this::addVhost);
        each(export, "queues", this::queue);
        each(export, "exchanges", this::exchange);
        each(export, "bindings", this::binding);
        each(
                export,
                "users",
                item -> gap(
                        "user", item, "clients log in with an API key: `sluice key create TENANT KEY -p PERMISSION`"));
        each(
                export,
                "permissions",
                item -> gap(
                        "permission",
                        item,
                        "permissions belong to an API key: `sluice key create TENANT KEY -p PERMISSION`"));
        each(
                export,
                "topic_permissions",
                item -> gap("topic permission", item, "permissions apply to a whole exchange"));
        addPolicies(export);
        each(
                export,
                "parameters",
                item -> gap(
                        "parameter",
                        item,
                        "there is no " + item.path("component").asText("such component")));
        each(export, "global_parameters", item -> gap("global parameter", item, "nodes have settings of their own"));
        for (String vhost : chosen.keySet()) {
            if (!groups.containsKey(vhost)) {
                throw new CliException("--vhost names '" + vhost + "', but the file has only " + groups.keySet());
            }
        }
    }

    /** In an order in which they can be made. */
    List<Step> steps() {
        return steps;
    }

    List<Gap> gaps() {
        return gaps;
    }

    private static void each(JsonNode export, String list, Consumer<JsonNode> reader) {
        if (export.has(list) && !export.path(list).isArray()) {
            throw new CliException("'" + list + "' must be a list");
        }
        for (int i = 0; i < export.path(list).size(); i++) {
            try {
                reader.accept(export.path(list).path(i));
            } catch (CliException e) {
                throw new CliException(list + "[" + i + "]: " + e.getMessage());
            }
        }
    }

    private static String text(JsonNode item, String field) {
        if (!item.path(field).isTextual()) {
            throw new CliException("'" + field + "' must be a string");
        }
        return item.path(field).asText();
    }

    /** The export of a single vhost does not name it. */
    private static String vhost(JsonNode item) {
        return item.has("vhost") ? text(item, "vhost") : "/";
    }

    private static boolean flag(JsonNode item, String field, boolean standard) {
        if (item.has(field) && !item.path(field).isBoolean()) {
            throw new CliException("'" + field + "' must be true or false");
        }
        return item.path(field).asBoolean(standard);
    }

    private static Map<String, JsonNode> arguments(JsonNode item) {
        return table(item, "arguments");
    }

    /** Older releases write an empty table as an empty list. */
    private static Map<String, JsonNode> table(JsonNode item, String field) {
        JsonNode table = item.path(field);
        if (table.isValueNode() || table.isArray() && !table.isEmpty()) {
            throw new CliException("'" + field + "' must be an object");
        }
        Map<String, JsonNode> arguments = new TreeMap<>();
        table.properties().forEach(each -> arguments.put(each.getKey(), each.getValue()));
        return arguments;
    }

    private TenantItem place(String vhost) {
        TenantItem known = groups.get(vhost);
        if (known != null) {
            return known;
        }
        String[] names = chosen.getOrDefault(vhost, vhost.equals("/") ? "default" : vhost)
                .split("/", 2);
        TenantItem group = new TenantItem(names[0], names.length == 1 ? GROUP : names[1]);
        if (!Names.isValid(group.tenant()) || !Names.isValid(group.name()) || groups.containsValue(group)) {
            throw new CliException(
                    "vhost '" + vhost + "' needs its own tenant or queue group, named with a-z 0-9 . _ -: add --vhost '"
                            + vhost + "=TENANT[/GROUP]'");
        }
        groups.put(vhost, group);
        ExchangeSpec.BUILT_IN.forEach(spec -> ends.add(List.of(vhost, "exchange", spec.name())));
        steps.add(new Step(group, "vhost", vhost, AdminApi.JSON.createObjectNode()));
        return group;
    }

    private void gap(String kind, JsonNode item, String reason) {
        gaps.add(new Gap(
                kind,
                item.path("vhost").asText(),
                item.path("name").asText(item.path("user").asText()),
                reason));
    }

    private void addVhost(JsonNode item) {
        String name = text(item, "name");
        place(name);
        if (!item.path("limits").isEmpty()) {
            gaps.add(new Gap(
                    "limits",
                    name,
                    item.path("limits").toString(),
                    "set the tenant's limits instead: `sluice limits set TENANT NAME=VALUE`"));
        }
    }

    private void queue(JsonNode item) {
        String name = text(item, "name");
        TenantItem group = place(vhost(item));
        Map<String, Object> values = new TreeMap<>();
        values.put(
                RabbitArguments.QUEUE_TYPE, item.path("type").asText("classic").replaceAll("^rabbit_|_queue$", ""));
        arguments(item)
                .forEach((argument, value) -> values.put(argument, AdminApi.JSON.convertValue(value, Object.class)));
        RabbitArguments arguments;
        try {
            arguments = RabbitArguments.of(values);
        } catch (IllegalArgumentException e) {
            gap("queue", item, String.valueOf(e.getMessage()));
            return;
        }
        if (flag(item, "auto_delete", false)
                || arguments.expiresMs() > 0
                || name.isEmpty()
                || name.startsWith("amq.")) {
            gap("queue", item, "it is temporary, so its clients declare it");
            return;
        }
        arguments.ignored().forEach(argument -> gap("argument of queue", item, argument + " has no effect"));
        ObjectNode body = AdminApi.JSON.valueToTree(arguments
                .options()
                .with(QueueOption.ALIAS, MappedNames.alias(name))
                .toMap());
        body.put(
                QueueOption.FORM.label(),
                arguments.options().get(QueueOption.FORM).label());
        body.putObject("labels").put(RabbitArguments.LABEL, arguments.note(flag(item, "durable", true), false));
        ends.add(List.of(vhost(item), "queue", name));
        steps.add(new Step(group, "queue", name, body));
    }

    private void exchange(JsonNode item) {
        String name = text(item, "name");
        String type = text(item, "type");
        TenantItem group = place(vhost(item));
        if (name.isEmpty()
                || ExchangeSpec.BUILT_IN.stream().anyMatch(spec -> spec.name().equals(name))) {
            return;
        }
        ExchangeType known = ExchangeType.find(type);
        if (known == null || ExchangeSpec.isReserved(name)) {
            gap(
                    "exchange",
                    item,
                    ExchangeSpec.isReserved(name) ? "it belongs to RabbitMQ itself" : "there is no type " + type);
            return;
        }
        Map<String, JsonNode> arguments = arguments(item);
        String alternate = arguments.remove(ALTERNATE) == null ? "" : text(item.path("arguments"), ALTERNATE);
        Map<String, String> kept = new TreeMap<>();
        for (String argument : arguments.keySet()) {
            if (known.isPlugIn() && ExchangeSpec.ARGUMENTS.contains(argument)) {
                kept.put(argument, text(item.path("arguments"), argument));
            } else {
                gap("argument of exchange", item, argument + " has no effect");
            }
        }
        GroupRouting.Exchange exchange = new GroupRouting.Exchange(
                name,
                type,
                flag(item, "durable", true),
                flag(item, "auto_delete", false),
                flag(item, "internal", false),
                alternate,
                kept);
        String problem = exchange.problem();
        if (problem != null) {
            gap("exchange", item, problem);
            return;
        }
        ends.add(List.of(vhost(item), "exchange", name));
        steps.add(new Step(group, "exchange", name, GroupRouting.withoutDefaults(exchange)));
    }

    private void binding(JsonNode item) {
        String source = text(item, "source");
        String destination = text(item, "destination");
        String kind = text(item, "destination_type");
        if (!kind.equals("queue") && !kind.equals("exchange")) {
            throw new CliException("'destination_type' must be queue or exchange");
        }
        String key = text(item, "routing_key");
        String name = source + " -> " + destination + (key.isEmpty() ? "" : " (" + key + ")");
        String vhost = vhost(item);
        TenantItem group = place(vhost);
        if (!source.isEmpty()
                && !ends.containsAll(List.of(List.of(vhost, "exchange", source), List.of(vhost, kind, destination)))) {
            gaps.add(new Gap(
                    "binding",
                    vhost,
                    name,
                    "its source or destination is not imported, or is missing from the file, as"
                            + " internal exchanges are"));
        } else if (arguments(item).values().stream().anyMatch(JsonNode::isContainerNode)) {
            gaps.add(new Gap("binding", vhost, name, "lists and tables cannot be matched"));
        } else if (!source.isEmpty()) {
            ObjectNode body = AdminApi.JSON
                    .createObjectNode()
                    .put("source", source)
                    .put("destination", destination)
                    .put("toExchange", kind.equals("exchange"))
                    .put("key", key);
            ObjectNode texts = body.putObject("arguments");
            arguments(item)
                    .forEach((argument, value) ->
                            texts.put(argument, value.isNull() ? BindingSpec.PRESENT : value.asText()));
            steps.add(new Step(group, "binding", name, body));
        }
    }

    /** A policy whose keys are all left out is still made, since it keeps weaker ones from its queues. */
    private void addPolicies(JsonNode export) {
        List<Map.Entry<DeclaredPolicy, TenantItem>> policies = new ArrayList<>();
        each(export, "policies", item -> {
            DeclaredPolicy policy = policy(item);
            String problem = policy.spec().problem();
            if (problem == null) {
                policies.add(Map.entry(policy, place(vhost(item))));
            } else {
                gap("policy", item, problem);
            }
        });
        policies.sort(Map.Entry.comparingByKey(DeclaredPolicy.STRONGEST_FIRST));
        policies.forEach(each -> steps.add(new Step(
                each.getValue(), "policy", each.getKey().name(), each.getKey().toJson())));
    }

    private DeclaredPolicy policy(JsonNode item) {
        JsonNode priority = item.path("priority");
        if (item.has("priority") && !(priority.canConvertToExactIntegral() && priority.canConvertToInt())) {
            throw new CliException("'priority' must be a whole number of 32 bits");
        }
        Map<String, String> definition = new TreeMap<>();
        table(item, "definition").forEach((label, value) -> {
            PolicyKey key = PolicyKey.find(label);
            String text = value.canConvertToExactIntegral() && value.canConvertToLong()
                    ? Long.toString(value.asLong())
                    : value.asText();
            String problem = value.isTextual() || value.isNumber()
                    ? PolicyKey.problem(label, text)
                    : label + " must be a number or a string";
            if (key == null || !key.hasEffect()) {
                gap("key of policy", item, label + " has no effect");
            } else if (problem != null) {
                gap("key of policy", item, problem);
            } else if (key == PolicyKey.EXPIRES) {
                gap(
                        "key of policy",
                        item,
                        "expires has no effect on imported queues, only on queues that clients declare");
            }
            if (problem == null) {
                definition.put(label, text);
            }
        });
        return new DeclaredPolicy(
                text(item, "name"),
                text(item, "pattern"),
                item.has("apply-to") ? text(item, "apply-to") : "all",
                priority.asInt(),
                definition);
    }
}
