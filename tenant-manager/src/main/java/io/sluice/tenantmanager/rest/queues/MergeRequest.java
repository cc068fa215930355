package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.QueueMerges;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles one request to undelete a queue with {@code merge=true}. That is for a deleted queue whose name has since
 * been taken by a new queue, the <em>successor</em>. A <em>merge</em> undeletes the old queue under another name (the
 * {@link #source}), moves its messages into the successor by a redrive, and then deletes the source. A merge can
 * outlast a request, so the request either begins one or continues the one in progress.
 */
final class MergeRequest {
    private static final Pattern DELETION_ID = Pattern.compile(" from deletion (\\d+)");

    private final Request request;
    private final ControlState state;
    private final DataShards shards;
    private final ChangeResponder changes;
    private final QueueMerges merges;
    private final String groupName;
    private final String name;
    private final JsonObject answer;

    /** The name of the queue that stores the deleted messages during the merge. */
    private String source;

    /** The id of the deletion that is merged; 0 if the request continues a merge without naming it. */
    private long id;

    MergeRequest(Request request, ControlState state, DataShards shards, ChangeResponder changes) {
        this.request = request;
        this.state = state;
        this.shards = shards;
        this.changes = changes;
        this.merges = changes.merges(request, state, shards);
        this.groupName = request.path("group");
        this.name = request.path("queue");
        this.source = QueueSurvey.mergeName(name);
        this.answer = JsonObject.of("queue", address(name), "changes", new JsonArray());
    }

    private String address(String queue) {
        return groupName + "/" + queue;
    }

    /**
     * Validates the request, and begins or continues the merge.
     *
     * @param finder finds the deleted queue
     * @param plainly undeletes the queue under its own name; it is called if there is no queue to merge into
     */
    void run(Supplier<DeletedItem> finder, Consumer<Request> plainly) {
        if (request.parameter("as") != null || request.isTrue("holdExpiry")) {
            throw Declined.invalid(
                    "merge",
                    "a merge keeps the queue's name, and its messages get the new queue's TTL:"
                            + " leave out as and holdExpiry");
        } else if (!state.has(FormatFeature.QUEUE_MERGES)) {
            throw Declined.invalid(
                    "merge",
                    "needs format version " + FormatFeature.QUEUE_MERGES.since() + ": use --as NAME, or "
                            + FormatVersion.REMEDY);
        }
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = tenant.groups().get(groupName);
        id = request.longParameter("id", 0);
        if (group == null) {
            run(tenant, null, finder, plainly);
            return;
        }
        merges.source(tenant, group, name, begunIds(tenant))
                .onFailure(failure -> request.shardFailed(group, failure))
                .onSuccess(begun -> request.handle(same -> {
                    source = begun.map(QueueRecord::name).orElseGet(() -> merges.freeName(group, name));
                    run(tenant, begun.orElse(null), finder, plainly);
                }));
    }

    private void run(
            TenantRecord tenant, @Nullable QueueRecord begun, Supplier<DeletedItem> finder, Consumer<Request> plainly) {
        GroupRecord group = tenant.groups().get(groupName);
        if (begun == null && id != 0 && begunIds(tenant).contains(id)) {
            request.answer(
                    200,
                    answer.put(
                            "merge",
                            view(new QueueMerges.Progress(
                                    /* remaining= */ 0, /* delayed= */ 0, /* finished= */ true))));
            return;
        }
        DeletedItem item = begun == null ? finder.get() : null;
        if (group == null || item != null && item.home().id() != group.id()) {
            request.handle(plainly);
        } else if (begun != null && state.offboarding().items().of(tenant.id()).containsKey(id)) {
            conflict("an earlier merge into " + address(name) + " is not finished: run it again without --id first");
        } else {
            QueueOptions deleted = begun != null
                    ? begun.options()
                    : Objects.requireNonNull(item).queueIn(item.home()).options();
            successor(group)
                    .onFailure(failure -> request.shardFailed(group, failure))
                    .onSuccess(found -> request.handle(same -> choose(tenant, item, deleted, found, plainly)));
        }
    }

    /**
     * Returns the ids of the soft-deleted queues of this name whose merges have begun, as far as the audit log goes
     * back.
     */
    private List<Long> begunIds(TenantRecord tenant) {
        var undelete = new SoftDeleteCommand.UndeleteItem(tenant.name(), /* id= */ 0, groupName, source);
        String target = undelete.target();
        return state.audit().values().stream()
                .filter(each -> each.target().equals(target) && each.action().equals(undelete.action()))
                .flatMap(each -> DELETION_ID.matcher(each.what()).results())
                .map(found -> Long.valueOf(found.group(1)))
                .filter(begun -> !state.offboarding().items().of(tenant.id()).containsKey(begun))
                .toList();
    }

    private Stream<DeletedItem> kept(TenantRecord tenant) {
        return state.offboarding().items().of(tenant.id()).values().stream()
                .filter(item -> !item.isSubscription() && item.queue().equals(name))
                .filter(item -> tenant.present(item.home()).name().equals(groupName));
    }

    /**
     * Returns whether the request must name the deletion by its id. A request that is retried after its merge has ended
     * must not merge an older deletion.
     */
    private boolean isAmbiguous(TenantRecord tenant, DeletedItem item) {
        return kept(tenant).count() > 1 || begunIds(tenant).stream().anyMatch(begun -> begun > item.id());
    }

    /** The queue that has the name now. */
    private record Successor(QueueOptions options, boolean exclusive) {}

    private Future<Optional<Successor>> successor(GroupRecord group) {
        QueueRecord defined = group.queues().get(name);
        return defined != null
                ? Future.succeededFuture(Optional.of(new Successor(defined.options(), false)))
                : TemporaryQueueLookup.find(state, shards, group, name)
                        .map(found -> found.map(local -> new Successor(
                                QueueOptions.DEFAULT.with(Map.of(QueueOption.FORM.label(), local.form())),
                                local.ownerId() != 0)));
    }

    /**
     * Refuses the request, undeletes the queue without a merge, or begins or continues the merge.
     *
     * @param item null if the merge is in progress
     */
    private void choose(
            TenantRecord tenant,
            @Nullable DeletedItem item,
            QueueOptions deleted,
            Optional<Successor> successor,
            Consumer<Request> plainly) {
        Refused refused = successor
                .map(each -> SoftDeleteRules.refuseMerge(address(name), deleted, each.options))
                .orElse(null);
        if (successor.isEmpty() && item != null) {
            plainly.accept(request);
        } else if (successor.isEmpty()) {
            conflict(address(name) + " no longer exists, and the rest of its merge is in " + address(source)
                    + ": recreate the queue, and repeat the request");
        } else if (successor.get().exclusive) {
            conflict("the new " + address(name) + " is exclusive, and ends with its client: use --as NAME");
        } else if (refused != null) {
            request.refuse(Problem.of(refused));
        } else if (item == null) {
            proceed(tenant, true);
        } else if (!tenant.parts(groupName, source).isEmpty()) {
            conflict("before format version " + FormatFeature.QUEUE_ROLES.since()
                    + ", the merge needs the name of the queue " + address(source) + ": use --as NAME, or "
                    + FormatVersion.REMEDY);
        } else if (id == 0 && isAmbiguous(tenant, item)) {
            conflict(address(name) + " was deleted more than once: choose with --id or ?id=, such as " + item.id()
                    + " for the last deletion. `sluice deleted list` shows them");
        } else {
            begin(tenant, item);
        }
    }

    private void begin(TenantRecord tenant, DeletedItem item) {
        id = item.id();
        if (request.dryRun()) {
            request.warn("the messages and bindings of deletion " + id + " would go to " + address(name)
                    + ", by way of " + address(source) + ", which is deleted afterwards");
        }
        var undelete = new SoftDeleteCommand.UndeleteItem(
                tenant.name(), item.id(), groupName, source, state.has(FormatFeature.QUEUE_ROLES) ? true : null);
        changes.then(request, ChangeOrder.of(undelete), outcome -> {
            Done done = (Done) outcome.result();
            if (outcome.confirmed()) {
                answer.put("undeleted", DeletionHandlers.view(tenant, item))
                        .put("changes", Views.changes(done.changes()));
                ChangeResponder.withConsequences(answer, outcome);
                proceed(Objects.requireNonNull(done.tenant()), false);
            } else {
                unfinished();
            }
        });
    }

    /** @param continues whether an earlier request has begun the merge */
    private void proceed(TenantRecord tenant, boolean continues) {
        changes.then(
                request,
                merges.redrive(new Redrives.Source(tenant, tenant.parts(groupName, source)), name, continues),
                made -> merges.finish(tenant, groupName, source, request.requester())
                        .onFailure(failure -> unfinished())
                        .onSuccess(progress -> request.answer(
                                200,
                                ChangeResponder.withConsequences(answer, made)
                                        .put("merge", withWaiting(tenant, view(progress))))));
    }

    private JsonObject view(QueueMerges.Progress progress) {
        return JsonObject.of(
                "from",
                address(source),
                "left",
                progress.remaining(),
                "delayed",
                progress.delayed(),
                "finished",
                progress.finished());
    }

    /**
     * If the request has no id, adds the ids of the other soft-deleted queues of this name, with a warning. The caller
     * may have meant one of those, and not the one whose merge the request continues.
     */
    private JsonObject withWaiting(TenantRecord tenant, JsonObject merge) {
        List<String> waiting = kept(tenant)
                .filter(DeletedItem::mayHaveMessages)
                .map(item -> Long.toString(item.id()))
                .toList();
        if (id != 0 || waiting.isEmpty()) {
            return merge;
        }
        request.warn("this continued an earlier merge. Other deletions of " + address(name) + " still wait: "
                + String.join(", ", waiting));
        return merge.put("waiting", new JsonArray(waiting));
    }

    private void unfinished() {
        request.refuse(Problem.unavailable("the merge has begun, but a shard did not respond: repeat the request"
                + (id == 0 ? "" : " with --id " + id + " or ?id=" + id) + " to finish it"));
    }

    private void conflict(String message) {
        request.refuse(Problem.of(Refused.conflict("merge", message)));
    }
}
