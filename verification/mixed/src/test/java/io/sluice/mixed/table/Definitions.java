package io.sluice.mixed.table;

import io.sluice.mixed.clients.SqsHttpClient;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/** Draws definitions. Most are valid; the others must be refused without harm. */
final class Definitions {
    private static final Set<String> WORK_ONLY = Set.of("priority", "fairBy", "deadLetterExchange", "overflow");

    private Definitions() {}

    static JsonObject queue(Dice dice) {
        Object form = dice.any("work", "work", "work", "work", "topic", "stream", "state");
        JsonObject queue = JsonObject.of("form", form);
        if (dice.percent(30)) {
            queue.put("partitions", 2 + dice.below(2));
        }
        if (!form.equals("work") && dice.percent(70)) {
            queue.put("subscriptions", JsonObject.of("s", "#"));
            if (!form.equals("state") && dice.percent(25)) {
                queue.put("modes", JsonObject.of("s", mode(dice)));
            }
        }
        for (int count = dice.below(3); count > 0; count--) {
            JsonObject option = option(dice);
            if (form.equals("work") || option.fieldNames().stream().noneMatch(WORK_ONLY::contains)) {
                queue.mergeIn(option);
            }
        }
        return queue;
    }

    static Object mode(Dice dice) {
        return dice.any("shared", "single", "keyed");
    }

    static JsonObject option(Dice dice) {
        return (JsonObject) dice.any(
                JsonObject.of("orderByKey", true),
                JsonObject.of("orderByKey", dice.percent(70)),
                JsonObject.of("orderByKey", true, "stickyKeys", true),
                JsonObject.of("orderByKey", true, "stickyKeys", true, "balanceKeys", true),
                JsonObject.of("maxMessages", 1 + dice.below(5)),
                JsonObject.of("maxBytes", 400),
                JsonObject.of("overflow", dice.any("reject", "drop-oldest")),
                JsonObject.of("maxMessages", 2, "overflow", "dead-letter", "deadLetterQueue", dice.otherQueue()),
                JsonObject.of("deadLetterQueue", dice.otherQueue(), "maxDeliveries", 1 + dice.below(2)),
                JsonObject.of("deadLetterExchange", "x"),
                JsonObject.of("poison", "dead-letter", "maxDeliveries", 1, "ackTimeoutMs", 600_000),
                JsonObject.of("ackTimeoutMs", TimeoutRows.SHORT_TIMEOUT_MS),
                JsonObject.of("ttlMs", dice.any(0, 200, 600_000)),
                JsonObject.of("delayMs", dice.any(0, 100, 600_000)),
                JsonObject.of("form", "stream", "maxAgeMs", dice.any(200, 600_000)),
                JsonObject.of("form", "stream", "compact", true),
                JsonObject.of("form", "stream", "keepUnacked", dice.percent(80), "maxMessages", 1 + dice.below(3)),
                JsonObject.of("form", "stream", "keepUnacked", true, "evictAcked", true),
                JsonObject.of("paused", dice.percent(50)),
                JsonObject.of("priority", true),
                JsonObject.of("fairBy", "key"),
                JsonObject.of("consumerMode", dice.any("single", "exclusive", "shared")),
                JsonObject.of("subscriptions", JsonObject.of("s", "#"), "modes", JsonObject.of("s", mode(dice))),
                JsonObject.of("partitions", 2 + dice.below(3)),
                JsonObject.of("form", dice.any("work", "topic", "stream", "state")));
    }

    static JsonObject group(Dice dice) {
        JsonObject group = JsonObject.of("queues", List.of(queue(dice).put("name", dice.of(Dice.QUEUES))));
        return dice.percent(50) ? group : JsonObject.of("storage", dice.any("disk", "memory"));
    }

    static JsonObject tenant(Dice dice) {
        JsonObject queue = queue(dice).put("name", dice.target().queue());
        return JsonObject.of(
                        "groups", List.of(JsonObject.of("name", dice.target().group(), "queues", List.of(queue))))
                .put("owner", "Team " + dice.target().queue());
    }

    /** Rates are high, since the judge's own looks count for them. */
    /** The settings that both tenants and plans have: one limit, and the compression. */
    static JsonObject limits(Dice dice) {
        return JsonObject.of(
                "compression",
                dice.any("zstd", "zstd", "none"),
                "limits",
                dice.any(
                        JsonObject.of("storageBytes", dice.any(2_000, 50_000, "unlimited")),
                        JsonObject.of("queues", dice.any(4, 6, "unlimited")),
                        JsonObject.of("groups", dice.any(2, 3, "unlimited")),
                        JsonObject.of("messageBytes", dice.any(2_000, "unlimited")),
                        JsonObject.of("unackedMessages", dice.any(4, "unlimited")),
                        JsonObject.of("publish.messagesPerSecond", 500)));
    }

    static JsonObject key(String name, List<String> permissions) {
        return JsonObject.of(
                "name", name, "permissions", permissions, "signing", JsonObject.of("group", SqsHttpClient.HOME));
    }

    static JsonObject policy(Dice dice) {
        Object definition = dice.any(
                JsonObject.of("max-length", 2),
                JsonObject.of("max-length", 2, "overflow", "reject-publish"),
                JsonObject.of("message-ttl", 200),
                JsonObject.of("dead-letter-exchange", "x"),
                JsonObject.of("delivery-limit", 1));
        return JsonObject.of("pattern", dice.any("^a", "^[bc]", "."), "definition", definition);
    }
}
