package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Handles the requests that list, pause, purge and seek a queue's subscriptions, and that set their mode. Subscriptions
 * are created elsewhere: by consumers, or with their queue.
 */
public final class SubscriptionHandlers {

    private static final int DEFAULT_LIMIT = 100;

    private final ControlState state;
    private final ChangeResponder changes;
    private final DataShards shards;

    public SubscriptionHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
        this.state = state;
        this.changes = changes;
        this.shards = shards;
    }

    public void list(Request request) {
        QueuePath at = QueuePath.find(state, request);
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        String after = request.parameter("after", "");
        new PartitionStats(shards)
                .subscriptions(at.parts(), after, limit + 1)
                .onSuccess(found -> request.answer(200, page(found, limit)))
                .onFailure(failure -> request.shardFailed(at.group(), failure));
    }

    private static JsonObject page(List<SubscriptionStats> found, int limit) {
        List<SubscriptionStats> page = found.subList(0, Math.min(limit, found.size()));
        return new JsonObject()
                .put("subscriptions", Views.array(page, SubscriptionHandlers::view))
                .put("next", found.size() > limit ? page.get(limit - 1).name() : null);
    }

    private static JsonObject view(SubscriptionStats subscription) {
        JsonObject view = new JsonObject()
                .put("name", subscription.name())
                .put("filter", subscription.filter())
                .put("where", subscription.where())
                .put("mode", subscription.mode().label())
                .put("durable", subscription.durable())
                .put("paused", subscription.paused())
                .put("consumers", subscription.consumers())
                .put("in", subscription.in())
                .put("out", subscription.out())
                .put("lag", subscription.lag())
                .put("lagBytes", subscription.lagBytes())
                .put("oldestAgeMs", subscription.oldestAgeMs())
                .put("unacked", subscription.unacked())
                .put("missed", subscription.missed());
        return subscription.offset() == 0 ? view : view.put("offset", subscription.offset());
    }

    public void patch(Request request) {
        QueuePath at = QueuePath.find(state, request);
        String name = request.path("subscription");
        boolean paused = request.body().getBoolean("paused");
        changes.run(
                request,
                changes.inShards().pause(at.tenant(), at.parts(), name, paused),
                JsonObject.of("queue", at.address(), "subscription", name, "paused", paused));
    }

    public void putMode(Request request) {
        QueuePath at = QueuePath.find(state, request);
        String name = request.path("subscription");
        String label = request.body().getString("mode");
        if (!SubscriptionMode.isText(label) && !label.equals(SubscriptionMode.DEFAULT.label())) {
            throw Declined.invalid("mode", "mode must be shared, single, keyed or default");
        }
        if (!FormatFeature.SUBSCRIPTION_MODES.isIn(state.cluster().version())) {
            throw Declined.invalid("mode", "not all nodes allow a subscription's mode yet: " + FormatVersion.REMEDY);
        }
        SubscriptionMode mode =
                SubscriptionMode.isText(label) ? SubscriptionMode.parse(label) : SubscriptionMode.DEFAULT;
        changes.run(
                request,
                changes.inShards().setMode(at.tenant(), at.parts(), name, mode),
                JsonObject.of("queue", at.address(), "subscription", name, "mode", label));
    }

    public void seek(Request request) {
        QueuePath at = QueuePath.find(state, request);
        StartPosition to = target(request, at);
        String name = request.path("subscription");
        changes.run(
                request,
                changes.inShards().seek(at.tenant(), at.parts(), name, to),
                JsonObject.of("queue", at.address(), "subscription", name, "to", to.toString()));
    }

    private static StartPosition target(Request request, QueuePath at) {
        if (at.queue().form() != GroupForm.STREAM) {
            throw Declined.invalid(
                    "to",
                    "queue " + at.address() + " has the queue type '"
                            + at.queue().form() + "': only a subscription of a stream can seek");
        }
        try {
            StartPosition to = StartPosition.parse(request.body().getString("to"));
            if (to.kind() == StartPosition.Kind.OFFSET && at.parts().size() > 1) {
                throw Declined.invalid(
                        "to",
                        "each partition has its own offsets: seek to a time, or name one partition, such as "
                                + at.parts().get(0).address());
            }
            return to;
        } catch (IllegalArgumentException e) {
            throw Declined.invalid("to", String.valueOf(e.getMessage()));
        }
    }

    public void purge(Request request) {
        String group = request.path("group");
        String queue = request.path("queue");
        String name = request.path("subscription");
        changes.run(
                request,
                changes.inShards()
                        .dropSubscription(new ControlCommand.DropSubscription(
                                request.path("tenant"), group, queue, name, /* delete= */ false)),
                new JsonObject()
                        .put("queue", group + "/" + queue)
                        .put("subscription", name)
                        .put("purged", true));
    }
}
