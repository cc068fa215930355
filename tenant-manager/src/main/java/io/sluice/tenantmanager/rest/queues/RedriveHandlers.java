package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Selector;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.RedriveArrivals;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.service.change.Redrives.Order;
import io.sluice.tenantmanager.service.change.Redrives.Source;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Handles the requests that start and stop a redrive, and that discard messages selected by their positions. A
 * <em>redrive</em> moves dead letters back to the queue that they came from, or to another queue.
 */
public final class RedriveHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final Redrives redrives;
    private final RedriveArrivals arrivals;

    public RedriveHandlers(ControlState state, ChangeResponder changes, Redrives redrives, RedriveArrivals arrivals) {
        this.state = state;
        this.changes = changes;
        this.redrives = redrives;
        this.arrivals = arrivals;
    }

    public void redrive(Request request) {
        JsonObject body = request.body();
        Order order = new Order(
                body.getString("to"),
                body.getLong("messages", Long.MAX_VALUE),
                body.getInteger("messagesPerSecond", 0),
                positions(body),
                where(body));
        answer(
                request,
                from -> redrives.start(from, order),
                !order.positions().isEmpty(),
                messages -> new JsonObject().put("to", order.to()).put("messages", messages));
    }

    public void stop(Request request) {
        answer(
                request,
                from -> redrives.stop(from),
                /* awaitsArrival= */ false,
                none -> new JsonObject().put("stopped", true));
    }

    public void discard(Request request) {
        List<Long> positions = positions(request.body());
        answer(
                request,
                from -> redrives.discard(from, positions),
                /* awaitsArrival= */ false,
                count -> new JsonObject().put("discarded", count));
    }

    private void answer(
            Request request,
            Function<Source, ChangeOrder> order,
            boolean awaitsArrival,
            LongFunction<JsonObject> view) {
        QueuePath at = QueuePath.find(state, request);
        Source source = new Source(at.tenant(), at.parts());
        changes.then(request, order.apply(source), made -> {
            JsonObject response = view.apply(made.count()).put("queue", at.address());
            if (awaitsArrival && made.count() > 0) {
                arrivals.await(source).onComplete(arrived -> request.answer(200, response));
            } else {
                request.answer(200, response);
            }
        });
    }

    private static List<Long> positions(JsonObject body) {
        JsonArray positions = body.getJsonArray("positions", new JsonArray());
        return positions.stream()
                .map(position -> ((Number) position).longValue())
                .toList();
    }

    private Selector where(JsonObject body) {
        String text = body.getString("where", "");
        String problem = Selector.problem(text, FormatFeature.SELECTORS.since());
        if (!text.isEmpty() && body.containsKey("positions")) {
            problem = "'where' cannot be combined with 'positions': leave one of them out";
        } else if (!text.isEmpty() && !state.has(FormatFeature.SELECTORS)) {
            problem = "needs format version 3: " + FormatVersion.REMEDY;
        }
        if (problem != null) {
            throw Declined.invalid("where", problem);
        }
        return Selector.parse(text);
    }
}
