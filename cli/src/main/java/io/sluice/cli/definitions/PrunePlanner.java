package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Plans the deletion of a tenant's keys, groups and queues that its document does not declare. */
final class PrunePlanner {
    private static final String DEAD_LETTER_QUEUE = QueueOption.DEAD_LETTER_QUEUE.label();

    private final DroppingRequests requests;
    private final String tenant;
    private final List<Step> steps = new ArrayList<>();

    PrunePlanner(DroppingRequests requests, String tenant) {
        this.requests = requests;
        this.tenant = tenant;
    }

    /** Call it once. @param prunedGroups the groups for which {@link #planQueues} has been called */
    List<Step> plan(JsonNode before, JsonNode wanted, boolean byKey, Set<String> prunedGroups) {
        if (wanted.hasNonNull("keys") || !byKey && !requests.safe().on()) {
            pruneKeys(missing(before, wanted, "keys").keySet(), byKey);
        }
        Map<String, JsonNode> groups = ApplyPlanner.byName(wanted.path("groups"));
        ApplyPlanner.byName(before.path("groups")).forEach((name, group) -> {
            JsonNode stays = groups.get(name);
            if (stays == null) {
                steps.add(requests.delete(tenant, "group " + name, AdminApi.groupPath(tenant, name)));
            } else if (!prunedGroups.contains(name)) {
                pruneQueues(name, group, stays);
            }
        });
        return steps;
    }

    /** Plans only the deletion of one group's queues. Call it once, in place of {@link #plan}. */
    List<Step> planQueues(JsonNode known, JsonNode wanted) {
        pruneQueues(wanted.path("name").asText(), known, wanted);
        return steps;
    }

    /** A tenant must not lock itself out. */
    private void pruneKeys(Set<String> keys, boolean byKey) {
        AdminApi api = requests.api();
        if (byKey) {
            keys.remove(api.get("/v1/session").path("key").asText());
        }
        for (String key : keys) {
            steps.add(requests.revoke(tenant, key, path -> retire(key, path)));
        }
    }

    /** Revokes a key with a grace period, unless the node is of a release that has none. */
    private JsonNode retire(String key, String path) {
        try {
            return requests.api().delete(ApplyPlanner.with(path, "keep=true"));
        } catch (CliException e) {
            if (!e.isInvalid() || !String.valueOf(e.getMessage()).contains("no parameter 'keep'")) {
                throw e;
            }
            ObjectNode answer = (ObjectNode) requests.api().delete(path);
            answer.withArray("warnings")
                    .add("the revocation of API key " + key
                            + " is final, since this node's release has no grace period for API keys");
            return answer;
        }
    }

    /** A dead-letter queue goes after the queues that use it. */
    private void pruneQueues(String group, JsonNode before, JsonNode stays) {
        Map<String, JsonNode> known = ApplyPlanner.byName(before.path("queues"));
        Set<String> usedNow = deadLetterQueues(known);
        Set<String> usedLater = new HashSet<>();
        ApplyPlanner.byName(stays.path("queues"))
                .forEach((name, queue) ->
                        usedLater.add(deadLetterQueue(group + "/" + name, known.getOrDefault(name, queue), queue)));
        Map<String, JsonNode> left = missing(before, stays, "queues");
        // It has the rest of a merge, which deletes it.
        left.keySet().removeIf(name -> isMergeSource(group, name));
        if (known.values().stream().anyMatch(PrunePlanner::needsDefaultDeadLetters)) {
            // The node has made it. A later run deletes it if no queue needs it any more.
            left.remove(QueueOption.DEFAULT_DEAD_LETTER_QUEUE);
        }
        while (!left.isEmpty()) {
            Set<String> unused = new TreeSet<>(left.keySet());
            unused.removeAll(usedLater);
            unused.removeAll(deadLetterQueues(left));
            if (unused.isEmpty()) {
                throw new CliException(
                        "group " + group + " still uses " + left.keySet() + " for dead letters: declare them too");
            }
            for (String queue : unused) {
                String what = "queue " + group + "/" + queue;
                String path = AdminApi.groupPath(tenant, group, "queues", queue);
                steps.add(
                        usedNow.contains(queue)
                                ? requests.deleteDeadLetterQueue(tenant, what, path)
                                : requests.delete(tenant, what, path));
            }
            left.keySet().removeAll(unused);
        }
    }

    /** A source of format 5 has no role, and is known by its redrive. A queue whose state is not known is spared. */
    private boolean isMergeSource(String group, String name) {
        if (!name.startsWith("amq.merging.")) {
            return false;
        }
        JsonNode queue = requests.api().get(AdminApi.groupPath(tenant, group, "queues", name));
        return queue.has("mergesInto")
                ? !queue.path("mergesInto").asText().isEmpty()
                : queue.has("redrive") || !queue.path("status").asText().equals("ready");
    }

    private static boolean needsDefaultDeadLetters(JsonNode queue) {
        return queue.path(QueueOption.PARTITIONS.label()).asInt() > 1
                && queue.path(QueueOption.POISON.label()).asText().equals("dead-letter")
                && queue.path(DEAD_LETTER_QUEUE).asText().isEmpty();
    }

    private static Set<String> deadLetterQueues(Map<String, JsonNode> queues) {
        return queues.values().stream()
                .map(queue -> queue.path(DEAD_LETTER_QUEUE).asText())
                .collect(Collectors.toSet());
    }

    /** The one that the file names, or else the one that a client has declared. */
    private static String deadLetterQueue(String address, JsonNode before, JsonNode wanted) {
        if (wanted.has(DEAD_LETTER_QUEUE) || !before.has(DEAD_LETTER_QUEUE)) {
            return wanted.path(DEAD_LETTER_QUEUE).asText();
        }
        return declaration(address, before, wanted).options().contains(DEAD_LETTER_QUEUE)
                ? before.path(DEAD_LETTER_QUEUE).asText()
                : "";
    }

    /** What a client has declared for the queue, unless the file takes it over. */
    static ClientDeclaration declaration(String address, JsonNode before, JsonNode wanted) {
        Map<String, String> marks = texts(before);
        marks.keySet().retainAll(Set.of(QueueOption.FORM.label(), QueueOption.OUTCOME_RULE.label()));
        return ClientDeclaration.kept(
                address,
                QueueOptions.DEFAULT.with(marks),
                texts(before.path("labels")),
                texts(wanted),
                texts(wanted.path("labels")).keySet());
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new HashMap<>();
        object.properties()
                .forEach(field -> texts.put(field.getKey(), field.getValue().asText()));
        return texts;
    }

    private static Map<String, JsonNode> missing(JsonNode before, JsonNode wanted, String list) {
        Map<String, JsonNode> items = ApplyPlanner.byName(before.path(list));
        items.keySet().removeAll(ApplyPlanner.byName(wanted.path(list)).keySet());
        return items;
    }
}
