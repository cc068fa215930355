package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.PartitionCalls;
import io.sluice.tenantmanager.service.PartitionFigures;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Subscriptions of a topic. They are made by consumers, or with their queue. */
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
        if (at == null) {
            return;
        }
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        String after = request.parameter("after", "");
        new PartitionFigures(shards)
                .subscriptions(at.parts(), after, limit + 1)
                .onSuccess(found -> request.answer(200, page(found, limit)))
                .onFailure(failure -> at.shardFailed(request, failure));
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
        Refused refused = request.requester().refuse(request.path("group"), request.path("queue"));
        if (refused != null) {
            request.refuse(Problem.of(refused));
            return;
        }
        QueuePath at = QueuePath.find(state, request);
        if (at != null) {
            pause(request, at, request.path("subscription"), request.body().getBoolean("paused"));
        }
    }

    private void pause(Request request, QueuePath at, String name, boolean paused) {
        PartitionCalls.each(
                        at.parts(),
                        part -> shards.pauseSubscription(
                                part.group().shard(),
                                at.tenant().id(),
                                part.group().id(),
                                part.queue().id(),
                                name,
                                paused))
                .onFailure(failure -> at.shardFailed(request, failure))
                .onSuccess(known -> {
                    if (!known.contains(true)) {
                        request.refuse(
                                Problem.notFound("queue " + at.address() + " has no subscription '" + name + "'"));
                        return;
                    }
                    String target = at.tenant().name() + ":" + at.address() + "/" + name;
                    changes.note(request, paused ? "pause subscription" : "resume subscription", target, "");
                    request.answer(
                            200,
                            new JsonObject()
                                    .put("queue", at.address())
                                    .put("subscription", name)
                                    .put("paused", paused));
                });
    }

    public void seek(Request request) {
        Refused refused = request.requester().refuse(request.path("group"), request.path("queue"));
        if (refused != null) {
            request.refuse(Problem.of(refused));
            return;
        }
        QueuePath at = QueuePath.find(state, request);
        StartPosition to = at == null ? null : target(request, at);
        if (at == null || to == null) {
            return;
        }
        String name = request.path("subscription");
        changes.checked(
                request,
                changes.consequences().ofSeek(at.tenant().name(), at.parts(), name, to, request.requester()),
                told -> seek(request, at, name, to, told));
    }

    private void seek(Request request, QueuePath at, String name, StartPosition to, UnaryOperator<JsonObject> told) {
        PartitionCalls.each(
                        at.parts(),
                        part -> shards.seek(
                                part.group().shard(),
                                at.tenant().id(),
                                part.group().id(),
                                new SeekCommand(part.queue().id(), name, to)))
                .map(SubscriptionHandlers::refusal)
                .onFailure(failure -> at.shardFailed(request, failure))
                .onSuccess(failed -> {
                    if (failed.isPresent()) {
                        String why = failed.get().message();
                        request.refuse(
                                failed.get().code() == ErrorCode.NOT_FOUND
                                        ? Problem.notFound(why)
                                        : invalidTarget(why));
                        return;
                    }
                    changes.note(
                            request,
                            "seek subscription",
                            at.tenant().name() + ":" + at.address() + "/" + name,
                            "to " + to);
                    request.answer(
                            200,
                            told.apply(
                                    JsonObject.of("queue", at.address(), "subscription", name, "to", to.toString())));
                });
    }

    /** A subscription need not be in all partitions. */
    private static Optional<ShardEvent.Failed> refusal(List<Optional<ShardEvent.Failed>> answers) {
        boolean known = answers.contains(Optional.empty());
        return answers.stream()
                .flatMap(Optional::stream)
                .filter(failed -> !known || failed.code() != ErrorCode.NOT_FOUND)
                .findFirst();
    }

    /** Null where the request was refused. */
    private static @Nullable StartPosition target(Request request, QueuePath at) {
        if (at.queue().form() != GroupForm.STREAM) {
            request.refuse(invalidTarget("queue " + at.address() + " has form '"
                    + at.queue().form() + "': only a subscription of a stream can seek"));
            return null;
        }
        try {
            StartPosition to = StartPosition.parse(request.body().getString("to"));
            if (to.kind() == StartPosition.Kind.OFFSET && at.parts().size() > 1) {
                request.refuse(invalidTarget(
                        "each partition has its own offsets: seek to a time, or name one partition, such as "
                                + at.parts().get(0).address()));
                return null;
            }
            return to;
        } catch (IllegalArgumentException e) {
            request.refuse(invalidTarget(String.valueOf(e.getMessage())));
            return null;
        }
    }

    private static Problem invalidTarget(String why) {
        return Problem.of(new Refused(Reason.INVALID, "to", why));
    }

    public void purge(Request request) {
        drop(request, false);
    }

    public void delete(Request request) {
        drop(request, true);
    }

    private void drop(Request request, boolean delete) {
        String group = request.path("group");
        String queue = request.path("queue");
        String name = request.path("subscription");
        changes.drop(
                request,
                new ControlCommand.DropSubscription(request.path("tenant"), group, queue, name, delete),
                new JsonObject()
                        .put("queue", group + "/" + queue)
                        .put("subscription", name)
                        .put(delete ? "deleted" : "purged", true));
    }
}
