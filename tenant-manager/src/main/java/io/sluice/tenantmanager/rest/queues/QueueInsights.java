package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.RoutingViews;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Handles two requests about one queue, which may be defined or temporary: for its statistics in each minute of the
 * last hour, and for the bindings that route to it. Both query the data shards.
 */
public record QueueInsights(ControlState state, DataShards shards) {
    private static final int DEFAULT_LIMIT = 100;
    private static final long SECOND_MS = 1_000;
    private static final List<String> FIELDS =
            List.of("timeMs", "waiting", "unacked", "oldestAgeMs", "inPerSecond", "outPerSecond");

    public void history(Request request) {
        answer(
                request,
                at -> PartitionCalls.each(
                                at.parts(),
                                part -> shards.ask(
                                        part.group().shard(),
                                        ShardQuestion.QUEUE_PAST,
                                        new QueuePast.Query(
                                                part.group().id(), part.queue().id())))
                        .map(parts -> JsonObject.of(
                                "queue",
                                at.address(),
                                "stepMs",
                                QueuePast.STEP_MS,
                                "fields",
                                FIELDS,
                                "points",
                                points(parts))));
    }

    /**
     * Sums the histories of a queue's partitions into one point for each minute. It leaves out a minute that a
     * partition lacks, since the sum would be too low.
     */
    static JsonArray points(List<QueuePast> parts) {
        Map<Long, List<QueuePast.Point>> bySteps = new TreeMap<>();
        parts.forEach(part -> part.points()
                .forEach(point -> bySteps.computeIfAbsent(point.step(), any -> new ArrayList<>())
                        .add(point)));
        bySteps.values().removeIf(step -> step.size() < parts.size());
        JsonArray points = new JsonArray();
        bySteps.values()
                .forEach(step -> points.add(JsonArray.of(
                        step.stream().mapToLong(QueuePast.Point::endMs).max().orElseThrow(),
                        step.stream().mapToLong(QueuePast.Point::waiting).sum(),
                        step.stream().mapToLong(QueuePast.Point::unacked).sum(),
                        step.stream()
                                .mapToLong(QueuePast.Point::oldestAgeMs)
                                .max()
                                .orElseThrow(),
                        perSecond(step, QueuePast.Point::in),
                        perSecond(step, QueuePast.Point::out))));
        return points;
    }

    private static double perSecond(List<QueuePast.Point> step, ToLongFunction<QueuePast.Point> count) {
        return Views.rounded(step.stream()
                .mapToDouble(
                        point -> (double) SECOND_MS * count.applyAsLong(point) / Math.max(SECOND_MS, point.spanMs()))
                .sum());
    }

    public void bindings(Request request) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        long after = request.longParameter("after", 0);
        answer(
                request,
                at -> shards.ask(
                                at.group().shard(),
                                ShardQuestion.QUEUE_BINDINGS,
                                new RoutingPage.OfQueue(
                                        at.group().id(), at.queue().id(), after, limit + 1))
                        .map(RoutingPage::items)
                        .map(items -> new JsonObject()
                                .put(
                                        "bindings",
                                        Views.array(
                                                items.subList(0, Math.min(limit, items.size())),
                                                item -> RoutingViews.of(item.decoded())))
                                .put(
                                        "next",
                                        items.size() > limit
                                                ? items.get(limit - 1).id()
                                                : null)));
    }

    private void answer(Request request, Function<QueuePath, Future<JsonObject>> view) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        requireVersion(state);
        String name = request.path("queue");
        QueueRecord defined = group.queues().get(name);
        Future<Optional<QueuePath>> queue = defined != null
                ? Future.succeededFuture(Optional.of(new QueuePath(tenant, group, defined, request.path("group"))))
                : TemporaryQueueLookup.find(state, shards, group, name)
                        .map(found -> found.map(row -> QueuePath.ofTemporary(tenant, group, row)));
        queue.compose(found -> found.map(view).orElseGet(Future::succeededFuture))
                .timeout(ChangeRequests.CONFIRM_WAIT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.shardFailed(group, failure))
                .onSuccess(body -> {
                    if (queue.result().isPresent()) {
                        request.answer(200, () -> body);
                    } else {
                        request.refuse(Problem.notFound("group '" + group.name() + "' has no queue '" + name + "'"));
                    }
                });
    }

    /** @throws Declined if the format version is so old that a shard's leader may not support the query */
    private static void requireVersion(ControlState state) {
        if (!state.has(FormatFeature.QUEUE_INSIGHTS)) {
            throw Declined.invalid(
                    "",
                    "this needs format version " + FormatFeature.QUEUE_INSIGHTS.since() + ": the operator must "
                            + FormatVersion.REMEDY);
        }
    }
}
