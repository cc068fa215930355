package io.sluice.tenantmanager.rest.tenants;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.cluster.NodeHandlers;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ExpiryChanges;
import io.sluice.tenantmanager.service.inspect.ExpiryReports;
import io.sluice.tenantmanager.service.inspect.ExpiryReports.Scope;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that report, pause and resume the expiry (TTL) of a tenant's messages. A pause is called an
 * <em>expiry hold</em>. It lets consumers catch up after a time in which they could not consume, before the overdue
 * messages are dropped. For that reason, this class also adds the report and an optional pause to the requests that
 * resume or undelete a tenant.
 */
public final class ExpiryHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final ExpiryReports reports;
    private final ExpiryChanges expiryChanges;

    public ExpiryHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
        this.state = state;
        this.changes = changes;
        this.reports = new ExpiryReports(shards, state);
        this.expiryChanges = new ExpiryChanges(state, shards);
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getExpiry", this::get);
        handlers.put("holdExpiry", request -> change(request, true));
        handlers.put("releaseExpiry", request -> change(request, false));
    }

    /**
     * Runs a command that resumes or undeletes a tenant. If the request has {@code holdExpiry}, it pauses expiry first.
     */
    void readmit(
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
            List<Scope> all = Scope.of(tenant);
            Runnable readmit = () -> reports.report(all)
                    .onSuccess(report ->
                            changes.run(request, command, view.andThen(json -> json.put("expiry", report.toJson()))));
            if (hold && !request.dryRun()) {
                changes.then(request, expiryChanges.set(tenant, all, "", true), held -> readmit.run());
            } else {
                readmit.run();
            }
        }
    }

    private void get(Request request) {
        TenantRecord tenant = request.tenant(state);
        if (isPossible(request)) {
            answer(request, scopes(request, tenant));
        }
    }

    private void answer(Request request, List<Scope> scopes) {
        reports.report(scopes).onSuccess(report -> request.answer(200, report.toJson()));
    }

    /** Pauses or resumes expiry. The response reports the state after a pause, or the state before a resumption. */
    private void change(Request request, boolean hold) {
        TenantRecord tenant = request.tenant(state);
        if (!isPossible(request)) {
            return;
        }
        List<Scope> scopes = scopes(request, tenant);
        ChangeOrder order = expiryChanges.set(tenant, scopes, request.parameter("queue", ""), hold);
        if (hold) {
            changes.then(request, order, held -> answer(request, scopes));
        } else {
            reports.report(scopes).onSuccess(report -> changes.run(request, order, report.toJson()));
        }
    }

    private static List<Scope> scopes(Request request, TenantRecord tenant) {
        String address = request.parameter("queue");
        if (address == null) {
            return Scope.of(tenant);
        }
        String[] names = address.split("/", 2);
        GroupRecord group = tenant.homeGroups().get(names[0]);
        if (group == null || names.length < 2 || names[1].isEmpty()) {
            throw Declined.invalid("queue", "must be GROUP/QUEUE, with a group of this tenant");
        }
        String name = MappedNames.queue(names[1]);
        List<QueuePart> parts = tenant.parts(group.name(), name);
        return parts.isEmpty()
                ? List.of(new Scope(group, LocalQueueIds.of(group.id(), name)))
                : parts.stream()
                        .map(part -> new Scope(part.group(), part.queue().id()))
                        .toList();
    }

    private boolean isPossible(Request request) {
        boolean possible = state.has(FormatFeature.EXPIRY_HOLDS);
        if (!possible) {
            request.refuse(NodeHandlers.conflict(ExpiryReports.NEEDS_FORMAT));
        }
        return possible;
    }
}
