package io.sluice.tenantmanager.rest.queues;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.ShardChanges;
import io.sluice.tenantmanager.service.change.SoftDeletions;
import io.sluice.tenantmanager.service.change.SoftDeletions.Choice;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.Map;

/**
 * Handles the requests that delete and undelete a subscription. If {@link SoftDeletions} cannot keep it, the
 * deletion is permanent and has a warning, or is refused if the request names {@code keepMs}.
 */
record SubscriptionDeletion(ControlService control, ChangeResponder changes, SoftDeletions deletions) {

    void delete(Request request) {
        long keepMs = DeletionHandlers.keepMs(request);
        var drop = new ControlCommand.DropSubscription(
                request.path("tenant"),
                request.path("group"),
                request.path("queue"),
                request.path("subscription"),
                /* delete= */ true);
        if (request.isTrue("purge")) {
            forGood(request, drop);
            return;
        }
        deletions.of(drop, keepMs).onFailure(request.ctx()::fail).onSuccess(choice -> {
            switch (choice) {
                case Choice.Soft(ControlCommand retire) -> keep(request, drop, retire);
                case Choice.ForGood(String reason) -> cannotKeep(request, drop, reason);
                case Choice.Unknown() -> refuse(request, drop);
                case Choice.Unavailable(String message) -> request.refuse(Problem.unavailable(message));
                case Choice.Unanswered(GroupRecord home, Throwable failure) -> unanswered(request, drop, home, failure);
            }
        });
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

    private void keep(Request request, ControlCommand.DropSubscription drop, ControlCommand retire) {
        TenantRecord tenant = control.state().tenant(drop.tenant());
        changes.runToTheEnd(request, retire, done -> {
            DeletedItem kept = tenant == null ? null : itemsOf(tenant).get(done.index());
            return tenant == null || kept == null
                    ? deleted(drop)
                    : deleted(drop).put("kept", DeletionHandlers.view(tenant, kept));
        });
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
