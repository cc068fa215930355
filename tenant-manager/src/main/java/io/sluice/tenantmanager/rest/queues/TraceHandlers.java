package io.sluice.tenantmanager.rest.queues;

import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.NodeLists;
import io.sluice.tenantmanager.lists.TraceList;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Handles the request that traces messages by id or message key. It responds with the recent events that the nodes have
 * recorded for those messages in one queue, and in the other queues of its group that they reached. A tenant's client
 * sees only the queues that it may consume from.
 */
public final class TraceHandlers {
    private final ControlState state;
    private final TraceList traces;

    public TraceHandlers(ControlState state, TraceList traces) {
        this.state = state;
        this.traces = traces;
    }

    public void trace(Request request) {
        String id = request.parameter("id", "");
        String key = request.parameter("key", "");
        if (id.isEmpty() && key.isEmpty()) {
            request.refuse(Problem.invalid("id", "name the message by its id or by its message key"));
            return;
        }
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        traces.find(tenant.id(), group.name(), id, key)
                .compose(found -> request.offLoop(() -> page(request, group.name(), found)))
                .onSuccess(page -> answer(request, group, page))
                .onFailure(request.ctx()::fail);
    }

    /**
     * Responds with the page, or with 404 if the queue is not defined and has no events. A temporary queue is not in
     * the control state, but may have events.
     */
    private static void answer(Request request, GroupRecord group, JsonObject page) {
        String queue = request.path("queue");
        if (page.getJsonArray("events").isEmpty() && group.queues().get(queue) == null) {
            request.refuse(Problem.notFound("group '" + group.name() + "' defines no queue '" + queue
                    + "', and no temporary queue of that name has such events"));
        } else {
            request.answer(200, () -> page);
        }
    }

    private static JsonObject page(Request request, String group, NodeLists.Answer found) {
        List<JsonObject> events = found.rows().stream()
                .flatMap(node -> node.getJsonArray("events").stream())
                .map(JsonObject.class::cast)
                .sorted(Comparator.comparing(event -> event.getLong("time")))
                .toList();
        Principal key = request.caller().tenant();
        Predicate<String> visible = queue -> key == null || key.permissions().mayConsume(group, queue);
        Map<Integer, Integer> numbers = new HashMap<>();
        for (JsonObject event : events) {
            String queue = queueOf(event);
            boolean toExchange = queue.equals("*") && !event.containsKey("delivery");
            if (queue.equals(request.path("queue")) || (toExchange && visible.test(queue))) {
                numbers.putIfAbsent(event.getInteger("message"), numbers.size() + 1);
            }
        }
        JsonArray shown = new JsonArray();
        for (JsonObject event : events) {
            Integer number = numbers.get(event.getInteger("message"));
            if (number != null && (queueOf(event).equals("*") || visible.test(queueOf(event)))) {
                shown.add(view(event.put("message", number), key == null));
            }
        }
        boolean complete =
                found.silent().isEmpty() && found.rows().stream().allMatch(node -> node.getBoolean("complete"));
        return JsonObject.of("events", shown, "complete", complete, "silent", new JsonArray(found.silent()));
    }

    private static String queueOf(JsonObject event) {
        String address = event.getString("queue");
        return address.substring(address.indexOf('/') + 1);
    }

    /** Returns the event's JSON. An operator does not get the message's id and key, which are the tenant's data. */
    private static JsonObject view(JsonObject event, boolean forOperator) {
        if (forOperator) {
            event.remove("id");
            event.remove("key");
        }
        return event.put(
                "time", Instant.ofEpochMilli(event.getLong("time") / 1_000).toString());
    }
}
