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
 * Handles the requests that cancel a scheduled message, or commit or roll back a prepared one. Both kinds wait outside
 * their queue under an id: a <em>scheduled</em> message until it is due, and a <em>prepared</em> one until it is
 * committed. The id is in the request's body, since it may have any characters.
 */
public record DecisionHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("cancelScheduled", request -> decide(request, Decision.CANCEL, "cancelled"));
        handlers.put("commitPrepared", request -> decide(request, Decision.COMMIT, "committed"));
        handlers.put("rollBackPrepared", request -> decide(request, Decision.ROLL_BACK, "rolled-back"));
    }

    private void decide(Request request, Decision decision, String outcome) {
        QueuePath at = homeOf(state, request);
        String id = request.body().getString("id");
        String problem = Deferral.nameProblem("id", id);
        if (problem != null) {
            throw Declined.invalid("id", problem);
        }
        changes.run(
                request,
                new DeferredDecisions(shards).decide(at.tenant(), new QueuePart(at.group(), at.queue()), decision, id),
                JsonObject.of("queue", at.address(), "id", id, "outcome", outcome));
    }

    /**
     * Returns the queue of a request about scheduled or prepared messages. These routes accept no partition, so the
     * result has the queue's <em>home group</em>: the one with partition 0, which stores all such messages.
     *
     * @throws Declined if the queue is not defined, or the cluster has not enabled {@code DEFERRED_MESSAGES}
     */
    static QueuePath homeOf(ControlState state, Request request) {
        QueuePath at = QueuePath.find(state, request);
        if (!state.has(FormatFeature.DEFERRED_MESSAGES)) {
            throw Declined.invalid(
                    "",
                    "scheduled and prepared messages need format version " + FormatFeature.DEFERRED_MESSAGES.since()
                            + ": " + FormatVersion.REMEDY);
        }
        return at;
    }
}
