package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.ShardChanges;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Handles the requests that delete and undelete a subscription. The deletion is <em>soft</em> where possible: the
 * subscription and its backlog are kept for a grace period, in which they can be undeleted. The shards are first
 * queried for the backlog's size (a <em>survey</em>). If it cannot be kept, the deletion is permanent and has a
 * warning, or is refused if the request names {@code keepMs}.
 */
record SubscriptionDeletion(ControlService control, ChangeResponder changes, Surveys surveys) {

    void delete(Request request) {
        long keepMs = DeletionHandlers.keepMs(request);
        var drop = new ControlCommand.DropSubscription(
                request.path("tenant"),
                request.path("group"),
                request.path("queue"),
                request.path("subscription"),
                /* delete= */ true);
        ControlState state = control.state();
        TenantRecord tenant = state.tenant(drop.tenant());
        List<QueuePart> parts = tenant == null ? List.of() : tenant.parts(drop.group(), drop.queue());
        if (request.isTrue("purge")) {
            forGood(request, drop);
        } else if (!state.has(FormatFeature.KEPT_SUBSCRIPTIONS)) {
            cannotKeep(
                    request,
                    drop,
                    "that needs format version " + FormatFeature.KEPT_SUBSCRIPTIONS.since() + " ("
                            + FormatVersion.REMEDY + ")");
        } else if (tenant == null || parts.isEmpty()) {
            refuse(request, drop);
        } else if (!SoftDeleteRules.canKeep(state, parts.get(0).group())) {
            cannotKeep(request, drop, "its messages are in memory");
        } else {
            surveys.subscription(parts, drop.subscription(), 0)
                    .onFailure(failure -> unanswered(request, drop, parts.get(0).group(), failure))
                    .onSuccess(found -> keep(request, tenant, drop, found, keepMs));
        }
    }

    private void unanswered(
            Request request, ControlCommand.DropSubscription drop, GroupRecord home, Throwable failure) {
        if (request.dryRun()) {
            forGood(request, drop);
        } else {
            request.shardFailed(home, failure);
        }
    }

    /**
     * Refuses the request for a subscription that was not found. Running the deletion instead could permanently delete
     * a subscription that has just been created.
     */
    private void refuse(Request request, ControlCommand.DropSubscription drop) {
        if (request.dryRun()) {
            forGood(request, drop);
            return;
        }
        Refused unknown = ShardChanges.noSubscription(drop.group() + "/" + drop.queue(), drop.subscription());
        changes.perform(request, ChangeOrder.of(drop), PerformOptions.DRY_RUN)
                .onFailure(request.ctx()::fail)
                .onSuccess(tried ->
                        request.refuse(Problem.of(tried.result() instanceof Refused refused ? refused : unknown)));
    }

    private void keep(
            Request request,
            TenantRecord tenant,
            ControlCommand.DropSubscription drop,
            List<SubscriptionSurvey> found,
            long keepMs) {
        List<SubscriptionSurvey> durable = found.stream()
                .filter(part -> !part.named().isEmpty() && part.obstacle().isEmpty())
                .toList();
        String obstacle = obstacle(found, durable);
        if (!obstacle.isEmpty()) {
            cannotKeep(request, drop, obstacle);
            return;
        } else if (durable.isEmpty()) {
            refuse(request, drop);
            return;
        } else if (found.stream().anyMatch(part -> part.nextId() == 0)) {
            // The command deletes only subscriptions with ids below nextId, so it would skip that partition.
            request.refuse(Problem.unavailable("a partition of the queue is being created or moved: try again"));
            return;
        }
        KeptContents contents = durable.stream()
                .map(part -> new KeptContents(part.messages(), part.bytes(), part.heapBytes()))
                .reduce(KeptContents.NONE, KeptContents::plus);
        var retire = new SoftDeleteCommand.RetireSubscription(
                drop.tenant(),
                drop.group(),
                drop.queue(),
                durable.get(0).named().get(0),
                keepMs,
                contents,
                found.stream().map(SubscriptionSurvey::nextId).toList());
        control.eraser()
                .hasCapacityFor(tenant, contents)
                .onFailure(request.ctx()::fail)
                .onSuccess(room -> {
                    if (room) {
                        changes.runToTheEnd(request, retire, done -> {
                            DeletedItem kept = itemsOf(tenant).get(done.index());
                            return kept == null
                                    ? deleted(drop)
                                    : deleted(drop).put("kept", DeletionHandlers.view(tenant, kept));
                        });
                    } else {
                        cannotKeep(request, drop, DeletionHandlers.NO_CAPACITY);
                    }
                });
    }

    /** Returns the reason why the subscription cannot be soft-deleted, or an empty string. */
    private static String obstacle(List<SubscriptionSurvey> found, List<SubscriptionSurvey> durable) {
        if (durable.stream().anyMatch(part -> part.runs() > SubscriptionSurvey.MAX_RUNS)) {
            return "it has too many messages that are delayed, or that others of its filter have yet to read";
        }
        return found.stream()
                .filter(part -> durable.isEmpty() || part.nextId() == 0)
                .map(SubscriptionSurvey::obstacle)
                .filter(obstacle -> !obstacle.isEmpty())
                .findFirst()
                .orElse("");
    }

    private void cannotKeep(Request request, ControlCommand.DropSubscription drop, String reason) {
        if (request.parameter("keepMs") != null) {
            request.refuse(Problem.of(Refused.conflict(
                    "keepMs",
                    "the deletion cannot have a grace period, since " + reason + ": --purge deletes it for good")));
        } else {
            request.warn("it cannot be undeleted, since " + reason);
            forGood(request, drop);
        }
    }

    private void forGood(Request request, ControlCommand.DropSubscription drop) {
        changes.run(request, changes.inShards().dropSubscription(drop), deleted(drop));
    }

    private static JsonObject deleted(ControlCommand.DropSubscription drop) {
        return JsonObject.of(
                "queue", drop.group() + "/" + drop.queue(), "subscription", drop.subscription(), "deleted", true);
    }

    private Map<Long, DeletedItem> itemsOf(TenantRecord tenant) {
        return control.state().offboarding().items().of(tenant.id());
    }

    /**
     * Undeletes the soft-deleted subscription with the request's id, or else the last one of that name. It prefers
     * those of the current queue to those of an earlier queue with the same name, and then those that may have
     * messages.
     */
    void undelete(Request request) {
        TenantRecord tenant = request.tenant(control.state());
        String group = request.path("group");
        String queue = request.path("queue");
        String name = request.path("subscription");
        long id = request.longParameter("id", 0);
        long livingId = tenant.parts(group, queue).stream()
                .mapToLong(part -> part.queue().id())
                .findFirst()
                .orElse(0);
        DeletedItem item = itemsOf(tenant).values().stream()
                .filter(each -> each.subscription() != null
                        && each.subscription().name().equals(name))
                .filter(each -> each.queue().equals(queue)
                        && tenant.present(each.home()).name().equals(group))
                .filter(each -> id == 0 || each.id() == id)
                .max(Comparator.<DeletedItem, Boolean>comparing(
                                each -> each.queueIn(each.home()).id() == livingId)
                        .thenComparing(DeletedItem::mayHaveMessages)
                        .thenComparingLong(DeletedItem::id))
                .orElseThrow(() -> Declined.notFound("no deleted subscription '" + name + "' of queue " + group + "/"
                        + queue + (id == 0 ? "" : " with id " + id)
                        + " can be undeleted:"
                        + " `sluice deleted list` shows the soft-deleted items,"
                        + " and the audit log shows the erased ones"));
        String as = request.parameter("as", name);
        changes.run(
                request,
                new SoftDeleteCommand.UndeleteSubscription(tenant.name(), item.id(), group, queue, as),
                done -> JsonObject.of(
                        "queue",
                        group + "/" + queue,
                        "subscription",
                        as,
                        "undeleted",
                        DeletionHandlers.view(tenant, item)));
    }
}
