package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.DeferredDecisions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Handles the requests that decide on a scheduled or prepared message, or on a repeating schedule. Both kinds wait outside
 * their queue under an id: a <em>scheduled</em> message until it is due, and a <em>prepared</em> one until it is
 * committed. The id is in the request's body, since it may have any characters.
 */
public record DecisionHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("cancelScheduled", request -> decide(request, Decision.CANCEL));
        handlers.put("commitPrepared", request -> decide(request, Decision.COMMIT));
        handlers.put("rollBackPrepared", request -> decide(request, Decision.ROLL_BACK));
        handlers.put("makeDue", request -> decide(request, Decision.MAKE_DUE));
        handlers.put("pauseSchedule", request -> decide(request, Decision.PAUSE));
        handlers.put("resumeSchedule", request -> decide(request, Decision.RESUME));
    }

    private void decide(Request request, Decision decision) {
        QueuePath at = homeOf(state, request, decision.feature());
        String id = request.body().getString("id");
        String problem = Deferral.nameProblem("id", id);
        if (problem != null) {
            throw Declined.invalid("id", problem);
        }
        changes.run(
                request,
                new DeferredDecisions(shards).decide(at.tenant(), new QueuePart(at.group(), at.queue()), decision, id),
                JsonObject.of("queue", at.address(), "id", id, "outcome", decision.wordFor(decision.outcome())));
    }

    /**
     * Returns the queue of a request about scheduled or prepared messages. These routes accept no partition, so the
     * result has the queue's <em>home group</em>: the one with partition 0, which stores all such messages.
     *
     * @throws Declined if the queue is not defined, or the cluster has not enabled the feature
     */
    static QueuePath homeOf(ControlState state, Request request, FormatFeature feature) {
        QueuePath at = QueuePath.find(state, request);
        if (!state.has(feature)) {
            throw Declined.invalid(
                    "",
                    (feature == FormatFeature.SCHEDULES ? "schedules" : "scheduled and prepared messages")
                            + " need format version " + feature.since() + ": " + FormatVersion.REMEDY);
        }
        return at;
    }
}
