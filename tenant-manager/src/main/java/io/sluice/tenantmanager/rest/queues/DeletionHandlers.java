package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.PurgeReceipt;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.identity.DeletedKeyHandlers;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ExpiryChanges;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.SoftDeletions;
import io.sluice.tenantmanager.service.change.SoftDeletions.Choice;
import io.sluice.tenantmanager.service.inspect.ExpiryReports;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Handles the requests that delete queues and queue groups, and that list, undelete and erase deleted items. A deletion
 * is <em>soft</em> where possible: the item and its messages are kept for a grace period ({@code keepMs}), in which
 * they can be undeleted. To <em>erase</em> an item ends that period at once. The commands call a soft deletion
 * "retire", and a permanent one "for good".
 */
public final class DeletionHandlers {
    private final ControlService control;
    private final ControlState state;
    private final ChangeResponder changes;
    private final DataShards shards;
    private final SoftDeletions deletions;
    private final ExpiryReports expiry;
    private final ExpiryChanges expiryChanges;
    private final DeletedKeyHandlers keys;

    public DeletionHandlers(ControlService control, ChangeResponder changes, DataShards shards) {
        this.control = control;
        this.state = control.state();
        this.changes = changes;
        this.shards = shards;
        this.deletions = new SoftDeletions(control, shards);
        this.expiry = new ExpiryReports(shards, state);
        this.expiryChanges = new ExpiryChanges(state, shards);
        this.keys = new DeletedKeyHandlers(state, changes);
    }

    /** Adds the handlers. In the methods that they call, an empty queue name stands for the whole group. */
    public void addTo(Map<String, Consumer<Request>> handlers) {
        SubscriptionDeletion subscriptions = new SubscriptionDeletion(control, changes, deletions);
        handlers.put("deleteSubscription", subscriptions::delete);
        handlers.put("undeleteSubscription", subscriptions::undelete);
        handlers.put("deleteGroup", request -> delete(request, ""));
        handlers.put("deleteQueue", request -> delete(request, request.path("queue")));
        handlers.put("undeleteGroup", request -> undelete(request, ""));
        handlers.put("undeleteQueue", this::undeleteQueue);
        handlers.put("undeleteKey", keys::undelete);
        handlers.put("listDeleted", this::list);
        handlers.put("eraseDeleted", this::erase);
    }

    static long keepMs(Request request) {
        if (request.isTrue("purge") && request.parameter("keepMs") != null) {
            throw Declined.invalid("keepMs", "a purge has no grace period: give keepMs or purge, not both");
        }
        return request.longParameter("keepMs", Offboarding.DEFAULT_KEEP_MS);
    }

    private void delete(Request request, String queue) {
        String group = request.path("group");
        var retire = new SoftDeleteCommand.RetireItem(request.path("tenant"), group, queue, keepMs(request), null);
        Future<ControlCommand> chosen =
                request.isTrue("purge") ? Future.succeededFuture(retire.forGood()) : keepIfPossible(request, retire);
        chosen.onFailure(request.ctx()::fail).onSuccess(command -> {
            if (request.parameter("keepMs") != null && !(command instanceof SoftDeleteCommand)) {
                request.refuse(Problem.of(Refused.conflict(
                        "keepMs",
                        "the deletion cannot have a grace period:"
                                + " a dry run without keepMs shows why,"
                                + " and --purge deletes it for good")));
                return;
            }
            changes.run(request, command, done -> {
                JsonObject answer = named(group, queue).put("deleted", true);
                TenantRecord tenant = Objects.requireNonNull(done.tenant());
                DeletedItem kept = itemsOf(tenant).get(done.index());
                return kept == null ? answer : answer.put("kept", view(tenant, kept));
            });
        });
    }

    private static JsonObject named(String group, String queue) {
        return queue.isEmpty() ? JsonObject.of("group", group) : JsonObject.of("queue", group + "/" + queue);
    }

    /**
     * Returns the command for a soft deletion. If that is not possible, it adds a warning and returns the command for a
     * permanent deletion.
     */
    private Future<ControlCommand> keepIfPossible(Request request, SoftDeleteCommand.RetireItem retire) {
        return deletions.of(retire).map(choice -> {
            if (choice instanceof Choice.ForGood(String reason)) {
                request.warn("it cannot be undeleted, since " + reason);
            }
            return choice instanceof Choice.Soft(ControlCommand soft) ? soft : retire.forGood();
        });
    }

    private NavigableMap<Long, DeletedItem> itemsOf(TenantRecord tenant) {
        return state.offboarding().items().of(tenant.id());
    }

    private void undeleteQueue(Request request) {
        String queue = request.path("queue");
        if (ChangePermissions.isReservedForMerges(state, request.parameter("as", ""))) {
            throw Declined.invalid("as", "that name is reserved for a merge: choose another one, or use --merge");
        } else if (request.isTrue("merge")) {
            new MergeRequest(request, state, shards, changes)
                    .run(() -> find(request, request.tenant(state), queue), same -> undelete(same, queue));
        } else {
            undelete(request, queue);
        }
    }

    private void undelete(Request request, String queue) {
        TenantRecord tenant = request.tenant(state);
        DeletedItem item = find(request, tenant, queue);
        String group = request.path("group");
        var command = new SoftDeleteCommand.UndeleteItem(
                tenant.name(),
                item.id(),
                item.isGroup() ? request.parameter("as", group) : group,
                item.isGroup() ? "" : request.parameter("as", queue),
                state.has(FormatFeature.QUEUE_ROLES) ? false : null);
        if (!request.isTrue("holdExpiry") || request.dryRun()) {
            runUndeletion(request, tenant, item, command);
            return;
        }
        // A dry run comes first, so that expiry is paused only if the undeletion is allowed.
        changes.perform(request, ChangeOrder.of(command), PerformOptions.DRY_RUN)
                .onFailure(request.ctx()::fail)
                .onSuccess(tried -> {
                    if (tried.result() instanceof Refused refused) {
                        request.refuse(Problem.of(refused));
                    } else {
                        changes.then(
                                request,
                                expiryChanges.holdDeleted(tenant, item, command.target()),
                                held -> runUndeletion(request, tenant, item, command));
                    }
                });
    }

    private void runUndeletion(
            Request request, TenantRecord tenant, DeletedItem item, SoftDeleteCommand.UndeleteItem command) {
        expiry.report(ExpiryReports.Scope.of(tenant, item)).onSuccess(report -> {
            long expired =
                    report.rows().stream().mapToLong(ExpiryPage.Row::expiring).sum();
            if (request.dryRun() && expired > 0) {
                request.warn(expired + " messages have expired, and leave their queues without --hold-expiry");
            }
            if (!item.isGroup() && !command.queue().equals(item.queue())) {
                request.warn(rebindWarning(item, command.queue()));
            }
            changes.run(
                    request,
                    command,
                    done -> named(command.group(), command.queue())
                            .put("undeleted", view(tenant, item))
                            .put("expiry", report.toJson()));
        });
    }

    private String rebindWarning(DeletedItem item, String name) {
        boolean mayMerge = state.has(FormatFeature.QUEUE_MERGES)
                && item.queueIn(item.home()).form() == GroupForm.WORK;
        return name + " is bound again as " + item.queue() + " was. If a new " + item.queue()
                + " has the same bindings, each message enters both, so unbind " + name + " before a redrive"
                + (mayMerge ? ". `queue undelete --merge` in place of --as moves each message once" : "");
    }

    /**
     * Returns the soft-deleted item with the request's id, or else the last one of that name. An item that may have
     * messages is preferred.
     *
     * @throws Declined if there is none
     */
    private DeletedItem find(Request request, TenantRecord tenant, String queue) {
        String group = request.path("group");
        long id = request.longParameter("id", 0);
        List<DeletedItem> ofGroup = itemsOf(tenant).values().stream()
                .filter(item ->
                        item.isGroup() || !item.isSubscription() && item.queue().equals(queue))
                .filter(item -> tenant.present(item.home()).name().equals(group))
                .toList();
        Optional<DeletedItem> found = ofGroup.stream()
                .filter(item -> item.queue().equals(queue) && (id == 0 || item.id() == id))
                .max(Comparator.comparing(DeletedItem::mayHaveMessages).thenComparingLong(DeletedItem::id));
        if (found.isEmpty()) {
            boolean withGroup = ofGroup.stream()
                    .anyMatch(item -> item.isGroup() && item.home().queues().containsKey(queue));
            throw Declined.notFound(
                    withGroup
                            ? "the queue was deleted with its group: run `sluice group undelete " + tenant.name() + " "
                                    + group + "`"
                            : "no deleted "
                                    + (queue.isEmpty() ? "group " + group : "queue " + group + "/" + queue)
                                    + (id == 0 ? "" : " with id " + id)
                                    + " can be undeleted: `sluice deleted list` shows the soft-deleted"
                                    + " items, and the audit log shows the erased ones");
        }
        return found.get();
    }

    private void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        TreeMap<String, Supplier<JsonObject>> newestFirst = new TreeMap<>();
        itemsOf(tenant)
                .forEach((id, item) -> newestFirst.put(Long.toString(Long.MAX_VALUE - id), () -> view(tenant, item)));
        state.offboarding()
                .keys()
                .of(tenant.id())
                .forEach((id, key) ->
                        newestFirst.put(Long.toString(Long.MAX_VALUE - id), () -> DeletedKeyHandlers.view(key)));
        request.answer(200, Pages.byName(request, "deleted", newestFirst, Supplier::get));
    }

    private void erase(Request request) {
        TenantRecord tenant = request.tenant(state);
        String id = request.path("id");
        long number = id.matches("[0-9]{1,18}") ? Long.parseLong(id) : -1;
        KeptKey key = state.offboarding().keys().of(tenant.id()).get(number);
        if (key != null) {
            keys.erase(request, tenant, key);
            return;
        }
        DeletedItem item = itemsOf(tenant).get(number);
        if (item == null) {
            request.refuse(Problem.notFound(
                    "no soft-deleted item has the id " + id + ": `sluice deleted list` shows the ids"));
            return;
        }
        changes.run(
                request,
                new SoftDeleteCommand.EraseItems(
                        tenant.name(), tenant.id(), List.of(item.id()), PurgeReceipt.REQUESTED),
                done -> JsonObject.of("erased", view(tenant, item)));
    }

    static JsonObject view(TenantRecord tenant, DeletedItem item) {
        JsonObject view = JsonObject.of(
                "id",
                Long.toString(item.id()),
                "kind",
                item.isGroup() ? "group" : "queue",
                "group",
                tenant.present(item.home()).name());
        if (!item.isGroup()) {
            view.put("queue", item.queue());
            Optional.of(item.queueIn(item.home()).options().get(QueueOption.ALIAS))
                    .filter(alias -> !alias.isEmpty())
                    .ifPresent(alias -> view.put("alias", alias));
        }
        if (item.subscription() != null) {
            view.put("kind", "subscription")
                    .put("subscription", item.subscription().name());
        }
        // Tenants see this view, so it does not name the operator. The audit log does.
        view.put("deleted", Views.time(item.deletedMs()))
                .put("deletedBy", item.deletedBy().startsWith(AuditRecord.KEY) ? item.deletedBy() : "operator")
                .put("keptUntil", Views.time(item.eraseMs()));
        KeptContents contents = item.contents();
        return contents == null
                ? view
                : view.put("messages", contents.messages()).put("bytes", contents.bytes());
    }
}
