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
 * Finds the queues of a group that hand an option over to a policy, or get a dead-letter exchange that the same run
 * creates or binds. Such a queue keeps its old definition until the routing and the policies are in place. Otherwise it
 * would have no route for a moment, and drop its dead letters.
 *
 * @param known the group as it is, or a missing node
 * @param wanted the group as its file declares it
 * @param unrouted the queues whose new dead-letter exchange gets its route in this run
 */
record HeldQueues(JsonNode known, JsonNode wanted, Set<String> unrouted) {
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
     * @param routing returns the present routing of a group; called only if a dead-letter exchange changes
     */
    static HeldQueues of(JsonNode before, JsonNode wanted, Function<JsonNode, GroupRouting> routing) {
        JsonNode known = ApplyPlanner.byName(before.path("groups"))
                .getOrDefault(wanted.path("name").asText(), AdminApi.JSON.missingNode());
        String option = QueueOption.DEAD_LETTER_EXCHANGE.label();
        Map<String, JsonNode> present = ApplyPlanner.byName(known.path(QUEUES));
        Map<String, String> exchanges = new TreeMap<>();
        ApplyPlanner.byName(wanted.path(QUEUES)).forEach((name, queue) -> {
            JsonNode old = present.get(name);
            if (old != null && queue.has(option) && !queue.path(option).equals(old.path(option))) {
                exchanges.put(name, queue.path(option).asText());
            }
        });
        if (!exchanges.isEmpty()) {
            exchanges.values().retainAll(newlyRouted(wanted, routing.apply(known)));
        }
        return new HeldQueues(known, wanted, exchanges.keySet());
    }

    /** Returns the exchanges that the run creates, or gives their first binding. */
    private static Set<String> newlyRouted(JsonNode wanted, GroupRouting now) {
        Set<String> names =
                new TreeSet<>(ApplyPlanner.byName(wanted.path("exchanges")).keySet());
        names.removeAll(now.exchanges().keySet());
        wanted.path("bindings")
                .forEach(binding -> names.add(binding.path("source").asText()));
        now.bindings().forEach(binding -> names.remove(binding.source()));
        return names;
    }

    Set<String> names() {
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
                    && (unrouted.contains(name)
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

    /** Gives the held queues of a request's group their present definitions. */
    void holdIn(JsonNode group) {
        replace(group, known);
    }

    /** Returns the present group in which only the held queues have their new definitions. */
    ObjectNode released() {
        ObjectNode group = known.deepCopy();
        replace(group, wanted);
        return group;
    }

    private void replace(JsonNode group, JsonNode source) {
        Set<String> names = names();
        Map<String, JsonNode> definitions = ApplyPlanner.byName(source.path(QUEUES));
        for (int i = 0; i < group.path(QUEUES).size(); i++) {
            String name = group.path(QUEUES).path(i).path("name").asText();
            if (names.contains(name) && group.path(QUEUES) instanceof ArrayNode queues) {
                queues.set(i, Objects.requireNonNull(definitions.get(name)).<JsonNode>deepCopy());
            }
        }
    }

    /** Returns the new definitions of the other existing queues that differ from their present ones. */
    ArrayNode changedOthers() {
        Set<String> names = names();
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
