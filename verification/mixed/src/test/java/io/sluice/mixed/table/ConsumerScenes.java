package io.sluice.mixed.table;

import static io.sluice.mixed.table.Scenes.scene;

import io.sluice.mixed.run.Operation;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The {@link Scenes} in which several consumers compete for the messages of one queue. */
record ConsumerScenes(Scenes scenes, Dice dice) {
    private JsonObject orderedQueue() {
        JsonObject options = JsonObject.of(
                "orderByKey", true, "form", dice.any("work", "work", "topic"), "partitions", dice.any(1, 1, 2));
        if (!options.getString("form").equals("work")) {
            options.put("subscriptions", JsonObject.of("s", "#"));
        }
        return options;
    }

    List<Operation> competingConsumers() {
        return scene(
                scenes.fresh(dice.target().queue(), orderedQueue()),
                scenes.backlog(8),
                dice.percent(25)
                        ? List.of(
                                scenes.plain("patchQueue")
                                        .with("body", JsonObject.of("partitions", 3))
                                        .with("query", JsonObject.of("force", true)),
                                scenes.backlog(4))
                        : List.of(),
                scenes.byApp("consume").with("slot", 0).with("subscription", "s"),
                scenes.oneOf("reconnect", "settle", "take").with("slot", 0),
                scenes.byApp("consume").with("slot", 1).with("subscription", "s"),
                scenes.drawn("settle").with("slot", 0),
                scenes.drawn("take").with("slot", 1));
    }

    /** A consumer changes its prefetch while it holds messages, and another one wants their keys. */
    List<Operation> changedPrefetch() {
        return scene(
                scenes.fresh(dice.target().queue(), orderedQueue()),
                scenes.backlog(8),
                scenes.byApp("consume").with("protocol", "JSON").with("slot", 0).with("subscription", "s"),
                scenes.drawn("setPrefetch").with("slot", 0),
                scenes.oneOf("settle", "settle", "reconnect").with("slot", 0),
                scenes.byApp("consume").with("slot", 1).with("subscription", "s"),
                scenes.drawn("setPrefetch").with("slot", 0),
                scenes.drawn("settle").with("slot", 0),
                scenes.drawn("take").with("slot", 1));
    }

    /** Consumers exceed the ack timeout, and a consumer with a lower priority must take over. */
    List<Operation> hungConsumers() {
        JsonObject options = (JsonObject) dice.any(
                new JsonObject(),
                JsonObject.of("consumerMode", "single"),
                JsonObject.of("orderByKey", true, "partitions", dice.any(1, 2)),
                JsonObject.of("orderByKey", true, "stickyKeys", true, "balanceKeys", dice.percent(50)));
        return scene(
                scenes.fresh(dice.target().queue(), options.put("ackTimeoutMs", TimeoutRows.SHORT_TIMEOUT_MS)),
                scenes.backlog(6),
                pushed(0),
                dice.percent(50) ? List.of(pushed(1)) : List.of(),
                scenes.byApp("takeOver"),
                scenes.drawn("settle").with("slot", 0),
                scenes.backlog(2),
                scenes.drawn("take").with("slot", 0));
    }

    private Operation pushed(int slot) {
        return scenes.byApp("consume")
                .with("slot", slot)
                .with("mode", "")
                .with("protocol", dice.any("BINARY", "JSON", "AMQP_091", "AMQP_10", "EVENT_BUS"));
    }

    /** Keys move to consumers that join, while the first consumer has some of their messages. */
    List<Operation> addedConsumers() {
        JsonObject options = JsonObject.of("form", "stream", "partitions", dice.any(1, 2))
                .put("subscriptions", JsonObject.of("s", "#"))
                .put("modes", JsonObject.of("s", dice.any("keyed", "keyed", "single")));
        if (dice.percent(40)) {
            options = JsonObject.of("orderByKey", true, "stickyKeys", true, "balanceKeys", true);
        }
        List<Operation> operations = new ArrayList<>(scenes.fresh(dice.target().queue(), options));
        for (int slot = 0; slot < 3; slot++) {
            operations.addAll(List.of(
                    scenes.backlog(6).with("keys", 6),
                    pushed(slot).with("subscription", "s").with("protocol", dice.any("BINARY", "JSON")),
                    scenes.drawn("settle").with("slot", 0).with("how", "ACK"),
                    scenes.drawn("take").with("slot", slot)));
        }
        return operations;
    }
}
