package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.metrics.Event;
import io.sluice.protocol.Times;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.EventList;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Handles the requests that list recent events of the cluster or of one tenant. */
public final class EventHandlers {
    private static final int DEFAULT_LIMIT = 100;

    private final ControlState state;
    private final EventList events;

    public EventHandlers(ControlState state, EventList events) {
        this.state = state;
        this.events = events;
    }

    public void listAll(Request request) {
        list(request, "");
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        list(request, tenant.name());
    }

    private void list(Request request, String tenant) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        events.find(new EventList.Search(
                        tenant,
                        request.parameter("kind", ""),
                        request.parameter("find", "").toLowerCase(Locale.ROOT),
                        before(request.parameter("before")),
                        limit + 1))
                .onSuccess(found -> request.answer(200, () -> page(found, limit)))
                .onFailure(request::fail);
    }

    private static long before(@Nullable String time) {
        try {
            return time == null ? Long.MAX_VALUE : Times.parseMs(time);
        } catch (DateTimeException e) {
            throw Declined.invalid("before", String.valueOf(e.getMessage()));
        }
    }

    private static JsonObject page(List<Event> found, int limit) {
        List<Event> page = found.subList(0, Math.min(limit, found.size()));
        return new JsonObject()
                .put("events", Views.array(page, EventHandlers::view))
                .put(
                        "next",
                        found.size() > limit ? Views.time(page.get(limit - 1).lastMs()) : null);
    }

    private static JsonObject view(Event event) {
        JsonObject json = new JsonObject()
                .put("time", Views.time(event.beganMs()))
                .put("until", Views.time(event.lastMs()))
                .put("kind", event.kind().label())
                .put("subject", event.subject())
                .put("text", event.text())
                .put("count", event.count());
        return event.tenant().isEmpty() ? json : json.put("tenant", event.tenant());
    }
}
