package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** No key sees or changes what it may not, by itself or by leading messages from one queue to another. */
public final class PermissionRule {
    /** All that a key of each name was ever allowed, since a revocation takes its time. */
    private final Map<String, Set<String>> granted = new HashMap<>();

    private final Map<Way, String> forbiddenWays = new HashMap<>();
    private final Set<Target> allowedDestinations = new HashSet<>();

    private record Way(Target from, Target to) {}

    /** Notes the permissions of the {@code keys} in an answer. */
    public void learn(JsonObject view) {
        for (JsonObject key : Reply.rows(view, "keys")) {
            key.getJsonArray("permissions", new JsonArray())
                    .forEach(permission -> granted.computeIfAbsent(key.getString("name"), name -> new TreeSet<>())
                            .add((String) permission));
        }
    }

    private boolean may(String key, String permission) {
        return key.equals(Operation.OPERATOR)
                || granted.getOrDefault(key, Set.of()).stream()
                        .anyMatch(pattern ->
                                permission.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q")));
    }

    private String describe(String key) {
        return "the key " + key + " with " + granted.getOrDefault(key, Set.of());
    }

    /** The operation has done something that needs this permission. */
    public void used(Operation operation, String permission) {
        if (!may(operation.key(), permission)) {
            throw new Finding(Finding.Rule.PERMISSIONS, describe(operation.key()) + " did what needs " + permission);
        }
    }

    /** For protocols in which one of several permissions on a queue will do. */
    public void usedOneOf(Operation operation, Target queue, String... actions) {
        if (Stream.of(actions).noneMatch(action -> may(operation.key(), action + ":" + queue))) {
            used(operation, actions[0] + ":" + queue);
        }
    }

    /** The operation has done something that any key of the tenant may. */
    public void usedAnyKey(Operation operation) {
        if (operation.key().equals(Operation.STRANGER)) {
            throw new Finding(Finding.Rule.PERMISSIONS, "a key of another tenant is served");
        }
    }

    /** The operation has opened a way for messages. It is judged when a message takes it. */
    public void leads(Operation operation, Target from, Target to) {
        String key = operation.key();
        boolean reads = may(key, "consume:" + to) && !may(key, "consume:" + from);
        boolean owns = may(key, "manage:" + to) && (may(key, "consume:" + to) || !may(key, "publish:" + from));
        boolean writes = !may(key, "publish:" + to) && !owns;
        if (reads || writes) {
            String gain = reads ? " can read" : " has written";
            forbiddenWays.put(new Way(from, to), "through " + operation.name() + ", " + describe(key) + gain);
        } else {
            allowedDestinations.add(to);
        }
    }

    void checkWays(Ledger ledger, Census now) {
        Ledger.places(now).forEach((id, places) -> {
            Set<Target> earlier = ledger.entry(id).places;
            forbiddenWays.forEach((way, text) -> {
                if (earlier.contains(way.from())
                        && !earlier.contains(way.to())
                        && places.contains(way.to())
                        && !allowedDestinations.contains(way.to())) {
                    throw new Finding(
                            Finding.Rule.PERMISSIONS, text + " " + id + " of " + way.from() + " in " + way.to());
                }
            });
        });
    }

    /** Only a key that may manage a queue makes or deletes it. Temporary queues and Sluice's own come and go. */
    void checkQueues(Operation operation, Census before, Census now) {
        Map<Target, QueueState> changed = new HashMap<>(before.queues());
        changed.putAll(now.queues());
        changed.forEach((queue, state) -> {
            if (before.queues().containsKey(queue) != now.queues().containsKey(queue)
                    && !state.temporary().contains(QueueState.ITSELF)
                    && !queue.queue().startsWith("amq.")
                    && !may(operation.key(), "manage:" + queue)) {
                throw Finding.suspected(
                        Finding.Rule.PERMISSIONS, describe(operation.key()) + " made or deleted " + queue);
            }
        });
    }
}
