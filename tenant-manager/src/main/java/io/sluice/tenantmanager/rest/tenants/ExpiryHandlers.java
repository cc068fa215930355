package io.sluice.tenantmanager.rest.tenants;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.queuegroups.api.command.ExpectLockoutCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.cluster.NodeHandlers;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.sluice.tenantmanager.service.ExpiryReport;
import io.sluice.tenantmanager.service.ExpiryReports;
import io.sluice.tenantmanager.service.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports, holds and releases the expiry of a tenant's messages, also as the tenant returns. */
public final class ExpiryHandlers {
    private static final int LOCKOUT_WITHIN_MS = 20_000;
    private static final long ANNOUNCE_WAIT_MS = 1_000;

    private final DataShards shards;
    private final ControlState state;
    private final ChangeResponder changes;
    private final ExpiryReports reports;

    /** @param parts of a defined queue; else empty */
    private record Choice(Collection<GroupRecord> groups, long queueId, List<QueuePart> parts) {}

    public ExpiryHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
        this.state = state;
        this.shards = shards;
        this.changes = changes;
        this.reports = new ExpiryReports(shards, state);
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getExpiry", this::get);
        handlers.put("holdExpiry", request -> change(request, true));
        handlers.put("releaseExpiry", request -> change(request, false));
    }

    /** Lets auto-delete queues outlast a lockout. Never fails, since no silent shard may prevent one. */
    Future<?> beforeLockout(@Nullable TenantRecord tenant) {
        if (tenant == null || !state.has(FormatFeature.EXPIRY_HOLDS)) {
            return Future.succeededFuture();
        }
        ExpectLockoutCommand command = new ExpectLockoutCommand(LOCKOUT_WITHIN_MS);
        return Future.join(tenant.groups().values().stream()
                        .map(group -> shards.tell(group.shard(), command.forGroup(tenant.id(), group.id())))
                        .toList())
                .timeout(ANNOUNCE_WAIT_MS, TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }

    /** Runs a command that lets a tenant in again, after the hold that the request asks for. */
    void letIn(
            Request request,
            @Nullable TenantRecord tenant,
            ControlCommand command,
            Function<ControlResult.Done, JsonObject> view) {
        boolean hold = request.isTrue("holdExpiry");
        if (!hold && (tenant == null || !state.has(FormatFeature.EXPIRY_HOLDS))) {
            changes.run(request, command, view);
        } else if (tenant == null) {
            request.refuse(Problem.notFound("there is no tenant '" + command.target() + "'"));
        } else if (isPossible(request)) {
            reports.beforeReturn(tenant.id(), tenant.groups().values(), 0, hold)
                    .onFailure(failure -> unconfirmed(request, failure))
                    .onSuccess(report -> {
                        if (hold) {
                            changes.note(request, "hold expiry", command.target(), "");
                        }
                        changes.run(request, command, view.andThen(json -> json.put("expiry", report.toJson())));
                    });
        }
    }

    private void get(Request request) {
        TenantRecord tenant = request.tenant(state);
        if (tenant != null && isPossible(request)) {
            Choice choice = choice(request, tenant);
            report(tenant, choice, false).onSuccess(report -> request.answer(200, report.toJson()));
        }
    }

    /** A hold answers with the state after it, and a release with the state before it. */
    private void change(Request request, boolean hold) {
        TenantRecord tenant = request.tenant(state);
        if (tenant == null || !isPossible(request)) {
            return;
        }
        Choice choice = choice(request, tenant);
        report(tenant, choice, hold)
                .compose(report -> hold
                        ? Future.succeededFuture(report)
                        : release(tenant, choice).map(report))
                .onFailure(failure -> unconfirmed(request, failure))
                .onSuccess(report -> {
                    if (hold
                            && choice.queueId != 0
                            && report.complete()
                            && report.rows().isEmpty()) {
                        request.refuse(Problem.notFound("there is no queue " + request.parameter("queue")));
                        return;
                    }
                    changes.note(
                            request,
                            hold ? "hold expiry" : "release expiry",
                            tenant.name(),
                            request.parameter("queue", ""));
                    request.answer(200, report.toJson());
                });
    }

    private Future<ExpiryReport> report(TenantRecord tenant, Choice choice, boolean hold) {
        return choice.parts.isEmpty()
                ? reports.beforeReturn(tenant.id(), choice.groups, choice.queueId, hold)
                : reports.beforeReturn(tenant.id(), choice.parts, hold);
    }

    private Future<?> release(TenantRecord tenant, Choice choice) {
        return choice.parts.isEmpty()
                ? reports.set(tenant.id(), choice.groups, new HoldExpiryCommand(choice.queueId, false))
                : PartitionCalls.each(
                        choice.parts,
                        part -> reports.set(
                                tenant.id(),
                                List.of(part.group()),
                                new HoldExpiryCommand(part.queue().id(), false)));
    }

    private static Choice choice(Request request, TenantRecord tenant) {
        String address = request.parameter("queue");
        if (address == null) {
            return new Choice(tenant.groups().values(), 0, List.of());
        }
        String[] names = address.split("/", 2);
        GroupRecord group = tenant.homeGroups().get(names[0]);
        if (group == null || names.length < 2 || names[1].isEmpty()) {
            throw new RequestReader.InvalidRequest("queue", "must be GROUP/QUEUE, with a group of this tenant");
        }
        String name = MappedNames.queue(names[1]);
        QueueRecord queue = group.queues().get(name);
        return new Choice(
                List.of(group),
                queue == null ? LocalQueueIds.of(group.id(), name) : queue.id(),
                tenant.parts(group.name(), name));
    }

    private boolean isPossible(Request request) {
        boolean possible = state.has(FormatFeature.EXPIRY_HOLDS);
        if (!possible) {
            request.refuse(NodeHandlers.conflict(ExpiryReports.TOO_EARLY));
        }
        return possible;
    }

    private static void unconfirmed(Request request, Throwable failure) {
        request.refuse(Problem.unavailable(
                "a shard did not confirm the change of expiry (" + failure.getMessage() + "): send the request again"));
    }
}
