package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.PolicySpec;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Serves the queue routes of RabbitMQ's management API, which Sluice imitates for autoscalers and monitors; a vhost is
 * one of the tenant's queue groups. It finds the defined queues in the control state and the temporary (client-created)
 * ones in the data shards, and queries the shards for statistics and policies. A list takes tokens of the tenant's
 * operations rate in proportion to its work.
 */
record ManagedQueues(DataShards shards, Admission admission) {
    /** The maximum number of queues in one query, since each query blocks its shard briefly. */
    private static final int QUEUES_PER_QUERY = 100;

    private static final int SEARCHED_PER_OPERATION = 10;
    private static final int STEPS_PER_OPERATION = 10_000;

    /** Serves the aliveness test: it succeeds if the shard of the vhost's group responds. */
    Future<?> probe(ManagementCall call) {
        GroupRecord group = call.group();
        return call.await(group, shards.stats(group.shard(), List.of()))
                .compose(none -> call.answer(JsonObject.of("status", "ok")));
    }

    Future<?> get(ManagementCall call) {
        return find(call, call.group(), MappedNames.queue(call.name()))
                .compose(queue -> views(call, List.of(queue)))
                .compose(views -> call.answer(views.findFirst().orElseThrow(() -> call.missing("queue"))));
    }

    private Future<RabbitQueue> find(ManagementCall call, GroupRecord group, String name) {
        QueueRecord defined = group.queues().get(name);
        if (defined != null) {
            return Future.succeededFuture(RabbitQueue.of(group, defined));
        }
        return call.await(group, TemporaryQueueLookup.find(call.state(), shards, group, name))
                .map(found -> found.map(row -> RabbitQueue.of(group, row)).orElseThrow(() -> call.missing("queue")));
    }

    private Future<List<LocalsPage.TemporaryQueueRow>> temporaryQueues(
            ManagementCall call, GroupRecord group, String after, int max) {
        if (!call.state().has(FormatFeature.LOCAL_QUEUES)) {
            return Future.succeededFuture(List.of());
        }
        LocalsPage.Query query =
                new LocalsPage.Query(group.id(), /* ofPresences= */ false, after, /* afterId= */ 0, max);
        return call.await(group, shards.ask(group.shard(), ShardQuestion.LOCALS, query))
                .map(LocalsPage::queues);
    }

    Future<?> list(ManagementCall call) {
        QueueChoice choice = QueueChoice.of(call.request());
        List<GroupRecord> groups = call.groups();
        List<RabbitQueue> all = new ArrayList<>();
        groups.forEach(group -> group.queues().values().forEach(queue -> all.add(RabbitQueue.of(group, queue))));
        Future<?> gathered = Future.succeededFuture();
        for (GroupRecord group : groups) {
            gathered = gathered.compose(earlier -> addTemporaryQueues(call, group, "", all));
        }
        return gathered.compose(done -> {
                    charge(
                            call,
                            groups.size()
                                    + all.size() / SEARCHED_PER_OPERATION
                                    + (int) (choice.steps(all) / STEPS_PER_OPERATION));
                    return call.request().offLoop(() -> choice.matches(all));
                })
                .compose(matches -> {
                    List<RabbitQueue> shown = choice.shown(matches);
                    charge(call, shown.size());
                    Buffer body = Buffer.buffer(choice.opening(all.size(), matches.size()));
                    return write(call, shown, body, 0)
                            .compose(count -> call.request().answer(200, body.appendString(choice.closing(count))));
                });
    }

    private void charge(ManagementCall call, int operationCount) {
        if (operationCount > 0) {
            admission.gate(call.tenant().id()).chargeOperations(operationCount);
        }
    }

    private Future<Void> addTemporaryQueues(
            ManagementCall call, GroupRecord group, String after, List<RabbitQueue> all) {
        return temporaryQueues(call, group, after, QUEUES_PER_QUERY).compose(rows -> {
            rows.forEach(row -> all.add(RabbitQueue.of(group, row)));
            return rows.size() < QUEUES_PER_QUERY
                    ? Future.succeededFuture()
                    : addTemporaryQueues(
                            call, group, rows.get(QUEUES_PER_QUERY - 1).name(), all);
        });
    }

    /**
     * Appends the queues to the body, and returns the number of queues in it. It encodes a batch at a time, since a
     * JSON tree needs many times the heap of its text.
     */
    private Future<Integer> write(ManagementCall call, List<RabbitQueue> rest, Buffer body, int writtenCount) {
        if (rest.isEmpty()) {
            return Future.succeededFuture(writtenCount);
        }
        long groupId = rest.get(0).group().id();
        List<RabbitQueue> some = rest.stream()
                .limit(QUEUES_PER_QUERY)
                .takeWhile(queue -> queue.group().id() == groupId)
                .toList();
        return views(call, some)
                .compose(views -> call.request().offLoop(() -> {
                    int count = writtenCount;
                    for (JsonObject view : views.toList()) {
                        body.appendString(count++ == 0 ? "" : ",").appendBuffer(view.toBuffer());
                    }
                    return count;
                }))
                .compose(count -> write(call, rest.subList(some.size(), rest.size()), body, count));
    }

    /** Returns the JSON of queues of one group. Queues that the group's shard does not have are left out. */
    private Future<Stream<JsonObject>> views(ManagementCall call, List<RabbitQueue> queues) {
        GroupRecord group = queues.get(0).group();
        List<Long> ids = queues.stream().map(RabbitQueue::id).toList();
        Future<Map<Long, QueueReports.Report>> reports = new PartitionStats(shards)
                .known(queues.stream()
                        .flatMap(queue -> queue.parts(call.tenant()).stream())
                        .toList());
        Future<Map<Long, PolicySpec>> policies = call.state().has(FormatFeature.POLICIES)
                ? shards.policiesOf(group.shard(), group.id(), ids)
                : Future.succeededFuture(Map.of());
        return call.await(group, Future.all(reports, policies))
                .map(both -> queues.stream()
                        .flatMap(queue -> sum(queue.parts(call.tenant()), reports.result()).stream()
                                .map(report -> queue.view(
                                        call.vhostOf(group),
                                        report,
                                        policies.result().get(queue.id())))));
    }

    /**
     * Returns the summed statistics of a queue's partitions. If one of several is missing, the request fails with 503,
     * because a queue that is getting more partitions must not appear deleted.
     */
    private static Optional<QueueReports.Report> sum(List<QueuePart> parts, Map<Long, QueueReports.Report> found) {
        Optional<QueueReports.Report> sum = PartitionStats.allOf(parts, found).map(PartitionSums::of);
        if (sum.isEmpty() && parts.size() > 1) {
            throw new Declined(Problem.unavailable("not all partitions of queue '"
                    + parts.get(0).queue().name() + "' responded: send the request again"));
        }
        return sum;
    }
}
