package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.Times;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.change.DeferredDecisions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the request that stores or replaces a repeating schedule. It compares the schedule with the stored one, so
 * that {@code apply} can see a change although an operator may not read messages.
 */
public record ScheduleHandler(
        ControlState state, ChangeResponder changes, DataShards shards, AdmissionControl admission) {
    /** The most of a body that a list shows, and so the most that can be compared. */
    public static final int MAX_BODY_BYTES = 64 << 10;

    private static final long SHARD_TIMEOUT_MS = 10_000;

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("putSchedule", this::put);
    }

    /** The body is checked first, so that a dry run can check it before the queue exists. */
    private void put(Request request) {
        JsonObject body = request.body();
        String id = body.getString("id");
        Repetition repetition = repetition(body);
        ByteBuffer message = encode(body, id, repetition);
        QueuePath at = DecisionHandlers.homeOf(state, request, FormatFeature.SCHEDULES);
        SchedulePage.Query query = new SchedulePage.Query(
                at.tenant().id(),
                at.group().id(),
                at.queue().id(),
                DeferredPage.Cursor.START,
                1,
                id,
                /* whole= */ false);
        shards.ask(at.group().shard(), ShardQuestion.SCHEDULES, query)
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.shardFailed(at.group(), failure))
                .onSuccess(page -> request.handle(same -> put(
                        request,
                        at,
                        message,
                        page.items().isEmpty() ? null : page.items().getFirst())));
    }

    private void put(Request request, QueuePath at, ByteBuffer message, SchedulePage.@Nullable Item old) {
        String id = request.body().getString("id");
        Repetition repetition = repetition(request.body());
        boolean unchanged = old != null && old.content().equals(message);
        int bytes = message.remaining();
        if (!unchanged
                && admission.gate(at.tenant().id()).checkPublish(1, bytes, bytes) instanceof Verdict.Refused refused) {
            request.refuse(Problem.of(ControlResult.Refused.quota("", refused.message())));
            return;
        }
        JsonObject details = JsonObject.of("queue", at.address(), "id", id, "created", old == null);
        JsonObject change = JsonObject.of(
                "op", old == null ? "create" : "update", "what", "schedule " + id + " of " + at.address());
        boolean sameTimes = old != null && old.repetition().equals(repetition);
        if (old != null) {
            change.put("from", old.repetition().describe())
                    .put("to", sameTimes ? "the same with another message" : repetition.describe());
        }
        details.put("changes", unchanged ? JsonArray.of() : JsonArray.of(change));
        if (old == null || !old.paused()) {
            long nowMs = System.currentTimeMillis();
            details.put(
                    "due",
                    Views.time(
                            old != null && sameTimes ? old.dueMs() : new Recurrence(repetition, nowMs).after(nowMs)));
        }
        QueuePart home = new QueuePart(at.group(), at.queue());
        changes.runWithDetails(
                request, new DeferredDecisions(shards).putSchedule(at.tenant(), home, id, message), details::copy);
    }

    private static Repetition repetition(JsonObject body) {
        String cron = body.getString("cron", "");
        if (body.containsKey("everyMs") == !cron.isEmpty()) {
            throw Declined.invalid("", "give either everyMs (an interval) or cron (such as 30 9 * * MON-FRI)");
        }
        long startMs;
        try {
            startMs = body.containsKey("start") ? Times.parseMs(body.getString("start")) : 0;
        } catch (DateTimeException e) {
            throw Declined.invalid("start", String.valueOf(e.getMessage()));
        }
        Repetition repetition = new Repetition(
                body.getLong("everyMs", 0L), cron, body.getString("zone", cron.isEmpty() ? "" : "UTC"), startMs);
        require(Recurrence.problem(repetition));
        return repetition;
    }

    private static ByteBuffer encode(JsonObject body, String id, Repetition repetition) {
        Map<String, String> headers = new TreeMap<>();
        Objects.requireNonNullElseGet(body.getJsonObject("headers"), JsonObject::new)
                .forEach(each -> headers.put(each.getKey(), (String) each.getValue()));
        Message message = Message.of(body.getString("body", ""))
                .withKey(body.getString("key", ""))
                .withHeaders(headers)
                .withTtlMs(body.getLong("ttlMs", 0L))
                .withPriority(body.getInteger("priority", Message.NO_PRIORITY));
        Deferral deferral = Deferral.afterDelay(id, 0);
        require(deferral.problem());
        require(MessageWriter.problem(message));
        if (message.body().length > MAX_BODY_BYTES) {
            throw Declined.invalid(
                    "body", "has more than " + MAX_BODY_BYTES + " bytes: store such a schedule with a client");
        }
        ByteBuffer encoded = new ScheduleSection(repetition).attachTo(MessageWriter.toBuffer(message), deferral);
        require(new MessageValidator(Integer.MAX_VALUE)
                .check(encoded, 0, encoded.remaining(), 1, true)
                .problem());
        return encoded;
    }

    private static void require(@Nullable String problem) {
        if (problem != null) {
            throw Declined.invalid("", problem);
        }
    }
}
