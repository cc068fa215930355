package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles the request that deletes a <em>temporary queue</em>: one that a client has created, and that has no
 * definition in the control shard. Where possible the deletion is soft, so that the queue can be undeleted during a
 * grace period.
 *
 * <p>A temporary queue's id is derived from its name, so a soft-deleted one would collide with the next queue of that
 * name. It is therefore first turned into a defined queue, which is then soft-deleted. A failure in between leaves a
 * defined queue with all messages.
 *
 * @param forGood deletes a temporary queue permanently
 */
public record TemporaryQueueDeletion(
        ControlService control, ChangeResponder changes, DataShards shards, Consumer<Request> forGood) {
    public void delete(Request request) {
        TenantRecord tenant = request.tenant(control.state());
        GroupRecord group = request.group(tenant);
        if (request.isTrue("purge")
                || !control.state().has(FormatFeature.KEPT_QUEUES)
                || !SoftDeleteRules.canKeep(control.state(), group)) {
            withoutGrace(request);
            return;
        }
        worthKeeping(group, request.path("queue"))
                .onFailure(failure -> request.shardFailed(group, failure))
                .onSuccess(found -> found.ifPresentOrElse(
                        queue -> keep(request, tenant, group, queue), () -> withoutGrace(request)));
    }

    private void withoutGrace(Request request) {
        if (request.parameter("keepMs") == null) {
            request.handle(forGood);
        } else {
            request.refuse(Problem.of(ControlResult.Refused.conflict(
                    "keepMs",
                    "this temporary queue cannot have a grace period:"
                            + " without keepMs or --keep, it is deleted for good")));
        }
    }

    /**
     * Returns the queue's size and options if it should get a grace period. An empty queue gets none, since a client
     * can declare it again. Nor does an exclusive queue, which no other client may read, the default dead-letter queue,
     * or a queue of a quarantined group.
     */
    private Future<Optional<QueueSurvey.Surveyed>> worthKeeping(GroupRecord group, String name) {
        return TemporaryQueueLookup.find(control.state(), shards, group, name)
                .compose(row ->
                        row.isEmpty() || row.get().ownerId() != 0 || name.equals(QueueOption.DEFAULT_DEAD_LETTER_QUEUE)
                                ? Future.succeededFuture(QueueSurvey.EMPTY)
                                : new Surveys(control.state(), shards).one(group, LocalQueueIds.of(group.id(), name)))
                .map(survey -> survey.queues().stream()
                        .filter(queue -> queue.messages() > 0 && !survey.quarantined())
                        .findAny());
    }

    private void keep(Request request, TenantRecord tenant, GroupRecord group, QueueSurvey.Surveyed queue) {
        Map<String, Object> options = new HashMap<>(queue.ownOptions().toMap());
        options.put(QueueOption.FORM.label(), queue.ownOptions().json(QueueOption.FORM));
        var define = new ControlCommand.PutQueue(
                tenant.name(),
                group.name(),
                new ControlCommand.QueueSpec(queue.name(), options, Map.of()),
                ControlCommand.PutQueue.Mode.CREATE);
        KeptContents contents = new KeptContents(queue.messages(), queue.bytes(), queue.heapBytes());
        var retire = new SoftDeleteCommand.RetireItem(
                tenant.name(),
                group.name(),
                queue.name(),
                request.longParameter("keepMs", Offboarding.DEFAULT_KEEP_MS),
                contents);
        obstacle(request, tenant, define, contents)
                .onFailure(request.ctx()::fail)
                .onSuccess(obstacle -> {
                    if (obstacle.isPresent()) {
                        request.warn("it cannot be undeleted: " + obstacle.get());
                        withoutGrace(request);
                    } else {
                        changes.then(
                                request,
                                changes.inShards().checkSoftDeleteTemporary(tenant, retire),
                                allowed -> defineAndRetire(request, define, retire));
                    }
                });
    }

    private Future<Optional<String>> obstacle(
            Request request, TenantRecord tenant, ControlCommand.PutQueue define, KeptContents contents) {
        return changes.perform(request, ChangeOrder.definingTemporary(define), PerformOptions.DRY_RUN)
                .compose(tried -> tried.result() instanceof ControlResult.Refused refused
                        ? Future.succeededFuture(Optional.of(refused.message()))
                        : control.eraser()
                                .hasCapacityFor(tenant, contents)
                                .map(room -> room
                                        ? Optional.empty()
                                        : Optional.of(
                                                "the nodes lack the disk space or the memory for a grace period")));
    }

    /**
     * Defines the queue, and soft-deletes it once its shard has confirmed that. The deletion must not reach the shard
     * before the definition.
     */
    private void defineAndRetire(Request request, ControlCommand.PutQueue define, ControlCommand retire) {
        changes.perform(request, ChangeOrder.definingTemporary(define), PerformOptions.UNREPORTED)
                .onComplete(defined -> {
                    if (defined.succeeded() && defined.result().result() instanceof ControlResult.Refused refused) {
                        request.refuse(Problem.of(refused));
                    } else if (defined.succeeded() && defined.result().confirmed()) {
                        changes.run(
                                request,
                                retire,
                                done -> JsonObject.of(
                                        "queue", request.path("group") + "/" + request.path("queue"), "deleted", true));
                    } else {
                        request.refuse(Problem.unavailable(
                                "the queue is not deleted yet, and may be a defined queue now: run `sluice"
                                        + " queue delete TENANT GROUP/QUEUE --yes`"));
                    }
                });
    }
}
