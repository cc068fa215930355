package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.DeferredPage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Serves the ops for scheduled and prepared messages. {@code schedule} and {@code prepare} are separate ops and not
 * fields of {@code publish}, because an older node would ignore such fields and deliver the message at once.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
record JsonDeferrals(ClientConnection connection, JsonClient client, JsonPublishes publishes) {
    static final List<String> OPS = List.of(
            "schedule", "prepare", "cancel", "commit", "rollBack", "listScheduled", "listPrepared", "checkPrepared");

    private static final int DEFAULT_LIST_COUNT = 100;
    private static final int DEFAULT_CHECK_COUNT = 10;
    /** JavaScript would round a larger number. */
    private static final long MAX_TOKEN = (1L << 53) - 1;

    /** @param op one of {@link #OPS} */
    void serve(String op, JsonFields fields) {
        refuseForeignFields(op, fields);
        switch (op) {
            case "schedule" -> defer(fields, schedule(fields));
            case "prepare" -> defer(fields, preparation(fields));
            case "cancel" -> decide(fields, Decision.CANCEL);
            case "commit" -> decide(fields, Decision.COMMIT);
            case "rollBack" -> decide(fields, Decision.ROLL_BACK);
            case "checkPrepared" -> check(fields);
            default -> list(fields, op.equals("listPrepared"));
        }
    }

    /** Refuses a field of another op, since the caller expects an effect that it would not have. */
    static void refuseForeignFields(String op, JsonFields fields) {
        JsonOperation operation = JsonOperation.of(op);
        for (String field : fields.names()) {
            if (!operation.reads(field)) {
                fields.fail(field + " does not apply to " + op + ": remove it. The fields of " + op + " are "
                        + String.join(", ", operation.fields()));
            }
        }
    }

    private static Deferral schedule(JsonFields fields) {
        String messageId = fields.required("messageId");
        if (fields.has("afterMs") == fields.has("atMs")) {
            fields.fail("give either afterMs (a delay) or atMs (milliseconds since 1970)");
        }
        return fields.has("atMs")
                ? Deferral.atTime(messageId, fields.required("atMs", 0, Long.MAX_VALUE))
                : Deferral.afterDelay(messageId, fields.required("afterMs", 0, MessageValidator.MAX_DURATION_MS));
    }

    private static Deferral preparation(JsonFields fields) {
        return Deferral.prepared(
                fields.required("messageId"),
                fields.required("owner"),
                fields.number("checkAfterMs", Deferral.DEFAULT_CHECK_AFTER_MS, 0, MessageValidator.MAX_DURATION_MS));
    }

    private void defer(JsonFields fields, Deferral deferral) {
        int partition = (int) fields.number("partition", Partitioner.ANY, 0, Partitions.MAX_COUNT - 1);
        fields.check(deferral.problem());
        publishes.publish(fields, JsonRequests.message(fields), deferral.inPartition(partition));
    }

    private void decide(JsonFields fields, Decision decision) {
        Object id = fields.id();
        String queue = JsonRequests.queue(fields);
        String messageId = fields.required("messageId");
        long token = fields.number("token", ThreadLocalRandom.current().nextLong(), 0, MAX_TOKEN);
        if (fields.problem() == null) {
            client.answer(
                    id,
                    connection.ask(session -> session.decide(queue, messageId, decision, token)),
                    outcome -> JsonFrames.op("decided", id)
                            .put(
                                    "outcome",
                                    outcome.name().toLowerCase(Locale.ROOT).replace('_', '-')));
        }
    }

    private void list(JsonFields fields, boolean prepared) {
        Object id = fields.id();
        String queue = JsonRequests.queue(fields);
        String after = fields.string("after", "");
        int maxMessages = (int) fields.number("maxMessages", DEFAULT_LIST_COUNT, 1, DeferredPage.MAX_COUNT);
        if (fields.problem() == null) {
            String group = Partitions.home(queue.substring(0, Math.max(0, queue.indexOf('/'))));
            respond(id, group, connection.ask(session -> session.listDeferred(queue, prepared, after, maxMessages)));
        }
    }

    private void check(JsonFields fields) {
        Object id = fields.id();
        String group = JsonRequests.name(fields, "group");
        String owner = fields.required("owner");
        int maxMessages = (int) fields.number("maxMessages", DEFAULT_CHECK_COUNT, 1, DeferredPage.MAX_COUNT);
        if (fields.problem() == null) {
            respond(
                    id,
                    group,
                    connection
                            .ask(session -> session.checkPrepared(group, owner, maxMessages))
                            .map(overdue -> new DeferredPage(overdue, DeferredPage.Cursor.START)));
        }
    }

    private void respond(@Nullable Object id, String group, Future<DeferredPage> outcome) {
        outcome.onComplete(
                page -> {
                    JsonArray messages = new JsonArray();
                    page.items().forEach(item -> messages.add(toJson(group, item)));
                    JsonObject json = JsonFrames.op("deferredListed", id).put("messages", messages);
                    client.answer(json.put("next", page.next().toText()), !messages.isEmpty());
                },
                cause -> client.refused(id, (Refusal) cause));
    }

    private static JsonObject toJson(String group, DeferredPage.Item item) {
        Deferral deferral = item.deferral();
        JsonObject json = new JsonObject()
                .put("queue", group + "/" + item.queue())
                .put("messageId", deferral.id())
                .put("storedMs", item.storedMs())
                .put("dueMs", item.dueMs());
        if (deferral.isPrepared()) {
            json.put("owner", deferral.owner())
                    .put("checkCount", item.checkCount())
                    .put("parked", item.parked());
        }
        JsonFrames.message(item.content(), 0, json);
        return json;
    }
}
