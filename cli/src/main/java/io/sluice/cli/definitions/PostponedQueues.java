package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.QueueOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the queues of a group whose change must be postponed within a run of {@code apply}. These queues leave an
 * option to a policy, or get a dead-letter route whose exchange the same run creates or binds. Such a queue keeps its
 * old definition until the policies or the routing are in place. Otherwise it would have no route for a moment, and
 * drop its dead letters.
 * @param known the group's present definition, or a missing node
 * @param wanted the group as its file declares it
 * @param unrouted the queues with a new dead-letter exchange or routing key, whose exchange this run creates or binds
 */
record PostponedQueues(JsonNode known, JsonNode wanted, Set<String> unrouted) {
    private static final String QUEUES = "queues";

    private static final Map<QueueOption<?>, PolicyKey> KEYS = Map.of(
            QueueOption.DEAD_LETTER_EXCHANGE, PolicyKey.DEAD_LETTER_EXCHANGE,
            QueueOption.DEAD_LETTER_KEY, PolicyKey.DEAD_LETTER_ROUTING_KEY,
            QueueOption.TTL_MS, PolicyKey.MESSAGE_TTL,
            QueueOption.MAX_AGE_MS, PolicyKey.MAX_AGE,
            QueueOption.MAX_MESSAGES, PolicyKey.MAX_LENGTH,
            QueueOption.MAX_BYTES, PolicyKey.MAX_LENGTH_BYTES,
            QueueOption.MAX_DELIVERIES, PolicyKey.DELIVERY_LIMIT,
            QueueOption.ACK_TIMEOUT_MS, PolicyKey.CONSUMER_TIMEOUT);

    /**
     * Compares a declared group with the present one.
     *
     * @param before the tenant's present definition
     * @param routing returns the present routing of a group; called only if a dead-letter exchange or key changes
     */
    static PostponedQueues of(JsonNode before, JsonNode wanted, Function<JsonNode, GroupRouting> routing) {
        JsonNode known = ApplyPlanner.byName(before.path("groups"))
                .getOrDefault(wanted.path("name").asText(), AdminApi.JSON.missingNode());
        String option = QueueOption.DEAD_LETTER_EXCHANGE.label();
        String key = QueueOption.DEAD_LETTER_KEY.label();
        Map<String, JsonNode> present = ApplyPlanner.byName(known.path(QUEUES));
        Map<String, String> exchanges = new TreeMap<>();
        ApplyPlanner.byName(wanted.path(QUEUES)).forEach((name, queue) -> {
            JsonNode old = present.get(name);
            if (old != null
                    && queue.has(option)
                    && !(queue.path(option).equals(old.path(option))
                            && queue.path(key).equals(old.path(key)))) {
                exchanges.put(name, queue.path(option).asText());
            }
        });
        if (!exchanges.isEmpty()) {
            exchanges.values().retainAll(newlyRouted(wanted, routing.apply(known)));
        }
        return new PostponedQueues(known, wanted, exchanges.keySet());
    }

    /** Returns the exchanges that the run creates, or from which it adds a binding. */
    private static Set<String> newlyRouted(JsonNode wanted, GroupRouting now) {
        Set<String> names =
                new TreeSet<>(ApplyPlanner.byName(wanted.path("exchanges")).keySet());
        names.removeAll(now.exchanges().keySet());
        GroupRouting.read(wanted).bindings().stream()
                .filter(binding -> !now.bindings().contains(binding))
                .forEach(binding -> names.add(binding.source()));
        return names;
    }

    /** Returns the names of all postponed queues. */
    Set<String> names() {
        return select(unrouted);
    }

    /** Returns the names of the postponed queues that leave an option to a policy. */
    Set<String> awaitingPolicies() {
        return select(Set.of());
    }

    private Set<String> select(Set<String> awaitingRoutes) {
        List<String> options = KEYS.entrySet().stream()
                .filter(each ->
                        wanted.path("policies").findValue(each.getValue().label()) != null)
                .map(each -> each.getKey().label())
                .toList();
        Map<String, JsonNode> present = ApplyPlanner.byName(known.path(QUEUES));
        Set<String> names = new TreeSet<>();
        ApplyPlanner.byName(wanted.path(QUEUES)).forEach((name, queue) -> {
            JsonNode old = present.get(name);
            if (old != null
                    && canWait(old, queue)
                    && (awaitingRoutes.contains(name)
                            || options.stream().anyMatch(each -> old.has(each) && !queue.has(each)))) {
                names.add(name);
            }
        });
        return names;
    }

    /** These options decide whether a policy is valid for the queue, or whether another queue can be pruned. */
    private boolean canWait(JsonNode old, JsonNode queue) {
        String form = QueueOption.FORM.label();
        String deadLetters = QueueOption.DEAD_LETTER_QUEUE.label();
        String partitions = QueueOption.PARTITIONS.label();
        return old.path(form)
                        .asText()
                        .equals(queue.path(form).asText(wanted.path(form).asText("work")))
                && old.path(deadLetters).asText().equals(queue.path(deadLetters).asText())
                && old.path(partitions).asInt(1) >= queue.path(partitions).asInt(1);
    }

    /** Gives these queues of a request's group their present definitions. */
    void postponeIn(JsonNode group, Set<String> names) {
        replace(group, known, names);
    }

    /** Returns the present group in which only these queues have their new definitions. */
    ObjectNode released(Set<String> names) {
        ObjectNode group = known.deepCopy();
        replace(group, wanted, names);
        return group;
    }

    private static void replace(JsonNode group, JsonNode source, Set<String> names) {
        Map<String, JsonNode> definitions = ApplyPlanner.byName(source.path(QUEUES));
        for (int i = 0; i < group.path(QUEUES).size(); i++) {
            String name = group.path(QUEUES).path(i).path("name").asText();
            if (names.contains(name) && group.path(QUEUES) instanceof ArrayNode queues) {
                queues.set(i, Objects.requireNonNull(definitions.get(name)).<JsonNode>deepCopy());
            }
        }
    }

    /** Returns the new definitions of the existing queues that change, except for the named ones. */
    ArrayNode changedExcept(Set<String> names) {
        Map<String, JsonNode> present = ApplyPlanner.byName(known.path(QUEUES));
        ArrayNode changed = AdminApi.JSON.createArrayNode();
        ApplyPlanner.byName(wanted.path(QUEUES)).forEach((name, queue) -> {
            if (present.containsKey(name) && !queue.equals(present.get(name)) && !names.contains(name)) {
                changed.add(queue);
            }
        });
        return changed;
    }
}
