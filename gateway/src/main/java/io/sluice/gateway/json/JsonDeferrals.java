package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Refusal;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the ops for scheduled and prepared messages, and for repeating schedules. Those that publish are separate ops
 * and not fields of another, because an older node would ignore such fields and deliver the message at once.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
record JsonDeferrals(ClientConnection connection, JsonClient client, JsonPublishes publishes) {
    static final List<String> OPS = List.of(
            "schedule",
            "prepare",
            "cancel",
            "commit",
            "rollBack",
            "listScheduled",
            "listPrepared",
            "checkPrepared",
            "replace",
            "repeat",
            "makeDue",
            "pauseSchedule",
            "resumeSchedule",
            "listSchedules");

    /** Ops that are older than {@code repeat} have always accepted its fields, so they only warn of them. */
    private static final Set<String> OF_REPEAT = Set.of("everyMs", "cron", "zone", "startMs");

    private static final int DEFAULT_LIST_COUNT = 100;
    private static final int DEFAULT_CHECK_COUNT = 10;
    /** JavaScript would round a larger number. */
    private static final long MAX_TOKEN = (1L << 53) - 1;

    /** @param op one of {@link #OPS} */
    void serve(String op, JsonFields fields) {
        refuseForeignFields(op, fields);
        switch (op) {
            case "schedule" -> defer(fields, schedule(fields), null);
            case "prepare" -> defer(fields, preparation(fields), null);
            case "replace" -> defer(fields, schedule(fields), ScheduleSection.ONCE);
            case "repeat" -> defer(fields, Deferral.afterDelay(fields.required("messageId"), 0), repetition(fields));
            case "makeDue" -> decide(fields, Decision.MAKE_DUE);
            case "pauseSchedule" -> decide(fields, Decision.PAUSE);
            case "resumeSchedule" -> decide(fields, Decision.RESUME);
            case "listSchedules" -> listSchedules(fields);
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
        // With a misspelt zone or start, a schedule would run at the wrong times for good.
        List<String> unknown = op.equals("repeat") ? fields.skipped() : List.of();
        if (!unknown.isEmpty()) {
            fields.fail("there is no field " + IgnoredSettings.printable(unknown.getFirst())
                    + ". The fields of repeat are " + String.join(", ", operation.fields()));
        }
        for (String field : fields.names()) {
            if (!operation.reads(field) && (op.equals("replace") || !OF_REPEAT.contains(field))) {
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

    private static ScheduleSection repetition(JsonFields fields) {
        String cron = fields.string("cron", "");
        if (fields.has("everyMs") == !cron.isEmpty()) {
            fields.fail("give either everyMs (an interval) or cron (an expression such as 30 9 * * MON-FRI)");
        }
        Repetition repetition = new Repetition(
                fields.number("everyMs", 0, 0, Long.MAX_VALUE),
                cron,
                fields.string("zone", cron.isEmpty() ? "" : "UTC"),
                fields.number("startMs", 0, 0, Long.MAX_VALUE));
        fields.check(repetition.problem());
        return new ScheduleSection(repetition);
    }

    private void defer(JsonFields fields, Deferral deferral, @Nullable ScheduleSection section) {
        int partition = (int) fields.number("partition", Partitioner.ANY, 0, Partitions.MAX_COUNT - 1);
        fields.check(deferral.problem());
        Deferral placed = deferral.inPartition(partition);
        publishes.publish(
                fields,
                JsonRequests.message(fields),
                bytes -> section == null ? placed.attachTo(bytes) : section.attachTo(bytes, placed));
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
                    outcome -> JsonFrames.op("decided", id).put("outcome", decision.wordFor(outcome)));
        }
    }

    private void listSchedules(JsonFields fields) {
        Object id = fields.id();
        String queue = JsonRequests.queue(fields);
        String after = fields.string("after", "");
        int maxMessages = (int) fields.number("maxMessages", DEFAULT_LIST_COUNT, 1, DeferredPage.MAX_COUNT);
        if (fields.problem() == null) {
            connection
                    .ask(session -> session.listSchedules(queue, after, maxMessages))
                    .onComplete(
                            page -> respond(id, page.items().stream().map(item -> toJson(queue, item)), page.next()),
                            cause -> client.refused(id, (Refusal) cause));
        }
    }

    private static JsonObject toJson(String queue, SchedulePage.Item item) {
        Repetition repetition = item.repetition();
        JsonObject json = JsonObject.of(
                        "queue", queue, "messageId", item.deferral().id(), "storedMs", item.storedMs())
                .put("paused", item.paused())
                .put("occurrenceCount", item.occurrenceCount())
                .put("skippedCount", item.skippedCount());
        if (repetition.isCron()) {
            json.put("cron", repetition.cron()).put("zone", repetition.zone());
        }
        putUnlessZero(json, "everyMs", repetition.everyMs());
        putUnlessZero(json, "startMs", repetition.startMs());
        putUnlessZero(json, "dueMs", item.dueMs());
        putUnlessZero(json, "lastDueMs", item.lastDueMs());
        JsonFrames.message(item.content(), 0, json);
        return json;
    }

    private static void putUnlessZero(JsonObject json, String field, long value) {
        if (value != 0) {
            json.put(field, value);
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
                page -> respond(id, page.items().stream().map(item -> toJson(group, item)), page.next()),
                cause -> client.refused(id, (Refusal) cause));
    }

    private void respond(@Nullable Object id, Stream<JsonObject> items, DeferredPage.Cursor next) {
        JsonArray messages = new JsonArray(items.toList());
        JsonObject json = JsonFrames.op("deferredListed", id).put("messages", messages);
        client.answer(json.put("next", next.toText()), !messages.isEmpty());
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
