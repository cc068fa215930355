package io.sluice.tenantmanager.rest.tenants;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand.RetireTenant;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.PurgeReceipt;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.cluster.NodeHandlers;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.ContentCounter;
import io.sluice.tenantmanager.service.upkeep.TenantPurger.Fate;
import io.sluice.tenantmanager.service.upkeep.TenantPurger.Forecast;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that delete, undelete and purge tenants, and that protect a tenant from deletion. A deleted
 * tenant is kept for a grace period ({@code keepMs}), in which it can be undeleted. To <em>purge</em> it removes its
 * data for good and leaves a <em>receipt</em>. If the nodes lack the disk space or heap to keep deleted tenants, some
 * are purged early, but never one whose grace period the operator has chosen.
 */
public final class OffboardingHandlers {

    private final ControlService control;
    private final ControlState state;
    private final ChangeResponder changes;
    private final ExpiryHandlers expiry;
    private final ContentCounter counter;

    public OffboardingHandlers(ControlService control, ChangeResponder changes, DataShards shards) {
        this.control = control;
        this.state = control.state();
        this.changes = changes;
        this.expiry = new ExpiryHandlers(state, changes, shards);
        this.counter = new ContentCounter(control.state(), shards);
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("putProtection", this::protect);
        handlers.put("deleteTenant", this::delete);
        handlers.put("listDeletedTenants", this::list);
        handlers.put("undeleteTenant", this::undelete);
        handlers.put("purgeTenant", this::purge);
        handlers.put("listPurgeReceipts", this::listReceipts);
    }

    private void protect(Request request) {
        var command = new OffboardingCommand.ProtectTenant(
                request.path("tenant"), request.body().getBoolean("protected"));
        changes.run(request, command, done -> new JsonObject());
    }

    private void delete(Request request) {
        boolean purge = request.isTrue("purge");
        boolean timed = request.parameter("keepMs") != null;
        if (purge && timed) {
            throw Declined.invalid("keepMs", "a purge has no grace period: give keepMs or purge, not both");
        }
        String name = request.path("tenant");
        TenantRecord known = state.tenant(name);
        if (!state.has(FormatFeature.OFFBOARDING) && !timed) {
            changes.run(request, new ControlCommand.DeleteTenant(name), done -> deleted(name, known, done));
            return;
        }
        long keepMs = purge ? 0 : request.longParameter("keepMs", Offboarding.DEFAULT_KEEP_MS);
        // The control shard decides whether the tenant exists, since this node's copy of its state may lag.
        Future<Optional<TenantContents>> counted =
                known == null ? Future.succeededFuture(Optional.empty()) : counter.count(known);
        counted.onSuccess(contents -> {
            RetireTenant command = new RetireTenant(name, keepMs, contents.orElse(null));
            if (known == null || purge) {
                RetireTenant unchecked = unchecked(command, timed, state.has(FormatFeature.KEPT_GRACE));
                changes.run(request, unchecked, done -> deleted(name, known, done));
            } else {
                checkCapacity(request, known, command, timed);
            }
        });
    }

    /**
     * Returns the command for a deletion whose need for disk space and heap is not checked. If the operator has chosen
     * the grace period, the command still gets {@link GraceTerms}, which keep that period from being cut short.
     *
     * @param allowsTerms whether the cluster has enabled {@code KEPT_GRACE}
     */
    static RetireTenant unchecked(RetireTenant wanted, boolean chosen, boolean allowsTerms) {
        return chosen && allowsTerms
                ? new RetireTenant(wanted.tenant(), wanted.keepMs(), wanted.contents(), new GraceTerms(true, 0), null)
                : wanted;
    }

    private void checkCapacity(Request request, TenantRecord tenant, RetireTenant command, boolean chosen) {
        TenantContents contents = command.contents();
        Future<Long> heapBytes =
                contents == null || contents.messages() == 0 ? Future.succeededFuture(0L) : counter.heapBytes(tenant);
        heapBytes
                .map(bytes -> new GraceTerms(chosen, bytes))
                .onSuccess(terms -> control.purger()
                        .forecast(tenant, contents, terms)
                        .onSuccess(forecast -> retire(request, tenant, command, terms, forecast))
                        .onFailure(failure -> request.ctx().fail(failure)));
    }

    private void retire(
            Request request, TenantRecord tenant, RetireTenant wanted, GraceTerms terms, Forecast forecast) {
        if (forecast.fate() == Fate.REFUSED) {
            request.refuse(NodeHandlers.conflict(lackOfCapacity(tenant, forecast)));
            return;
        }
        boolean purged = forecast.fate() == Fate.PURGED;
        long keepMs = purged ? 0 : wanted.keepMs();
        RetireTenant command = state.has(FormatFeature.KEPT_GRACE)
                ? new RetireTenant(tenant.name(), keepMs, wanted.contents(), terms, purged ? forecast.reason() : null)
                : new RetireTenant(tenant.name(), keepMs, wanted.contents());
        String warning = purged
                ? "the tenant has no messages and the nodes lack capacity,"
                        + " so it is purged at once and cannot be undeleted"
                : "the nodes lack capacity, and now purge " + forecast.purges();
        if (request.dryRun() && !forecast.purges().isEmpty()) {
            request.warn("the nodes lack capacity, and would purge " + forecast.purges());
        }
        changes.run(request, command, done -> {
            JsonObject answer = deleted(tenant.name(), tenant, done);
            return forecast.purges().isEmpty() ? answer : answer.put("warning", warning);
        });
    }

    private static String lackOfCapacity(TenantRecord tenant, Forecast forecast) {
        return "the nodes lack the capacity to keep tenant '" + tenant.name() + "' for its grace period ("
                + forecast.reason()
                + "), and never cut short a grace period that was chosen with --keep: free capacity with `sluice tenant"
                + " purge` for a tenant that `sluice tenant deleted` lists, or with more disk space or SLUICE_HEAP; or"
                + " export the tenant and delete it with --purge. The statistics can be some seconds old,"
                + " so retry before you purge";
    }

    private JsonObject deleted(String name, @Nullable TenantRecord tenant, Done done) {
        JsonObject answer = JsonObject.of("tenant", name, "deleted", true);
        PurgeReceipt receipt = state.offboarding().receipts().get(done.index());
        DeletedTenant kept = tenant == null ? null : state.offboarding().kept().get(tenant.id());
        if (receipt != null) {
            return answer.put("receipt", view(receipt));
        }
        return kept == null ? answer : answer.put("kept", view(kept));
    }

    private void list(Request request) {
        TreeMap<String, DeletedTenant> byTime = new TreeMap<>();
        for (DeletedTenant each : state.offboarding().kept().values()) {
            byTime.put((Long.MAX_VALUE - each.deletedMs()) + "-" + each.record().account(), each);
        }
        request.answer(200, Pages.byName(request, "tenants", byTime, OffboardingHandlers::view));
    }

    private void listReceipts(Request request) {
        TreeMap<String, PurgeReceipt> byTime = new TreeMap<>();
        state.offboarding()
                .receipts()
                .forEach((sequence, each) -> byTime.put(Long.toString(Long.MAX_VALUE - sequence), each));
        request.answer(200, Pages.byName(request, "receipts", byTime, OffboardingHandlers::view));
    }

    private void undelete(Request request) {
        DeletedTenant deleted = find(request);
        String name = request.parameter("as", deleted.record().name());
        expiry.readmit(
                request,
                deleted.record(),
                new OffboardingCommand.UndeleteTenant(name, deleted.record().account()),
                done -> Views.tenant(state, Objects.requireNonNullElse(state.tenant(name), deleted.record())));
    }

    private void purge(Request request) {
        DeletedTenant deleted = find(request);
        TenantRecord tenant = deleted.record();
        counter.count(tenant)
                .map(contents -> new OffboardingCommand.PurgeTenant(
                        tenant.name(),
                        tenant.account(),
                        deleted.deletedMs(),
                        PurgeReceipt.REQUESTED,
                        contents.orElse(null)))
                .onSuccess(command -> changes.run(request, command, done -> deleted(tenant.name(), tenant, done)));
    }

    /**
     * Returns the deleted tenant with the request's name and account.
     *
     * @throws Declined if there are none or several
     */
    private DeletedTenant find(Request request) {
        String name = request.path("tenant");
        long account = request.longParameter("account", 0);
        List<DeletedTenant> found = state.offboarding().kept().values().stream()
                .filter(each -> each.record().name().equals(name))
                .filter(each -> account == 0 || each.record().account() == account)
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        throw new Declined(
                found.isEmpty()
                        ? Problem.notFound(
                                "no deleted tenant '" + name + "'" + (account == 0 ? "" : " with account " + account)
                                        + " is kept: see `sluice tenant deleted` and `sluice tenant receipts`")
                        : NodeHandlers.conflict(found.size() + " deleted tenants had the name '" + name
                                + "': `sluice tenant deleted` lists them; choose one with --account or ?account="));
    }

    private static JsonObject view(DeletedTenant deleted) {
        TenantRecord tenant = deleted.record();
        return withContents(
                deleted.contents(),
                new JsonObject()
                        .put("tenant", tenant.name())
                        .put("account", Long.toString(tenant.account()))
                        .put("deleted", Views.time(deleted.deletedMs()))
                        .put("deletedBy", deleted.deletedBy())
                        .put("keptUntil", Views.time(deleted.purgeMs()))
                        .put("guaranteed", deleted.hasChosenGrace())
                        .put("groupCount", tenant.homeGroups().size())
                        .put("queueCount", tenant.queueCount())
                        .put("keyCount", tenant.keys().size()));
    }

    private static JsonObject view(PurgeReceipt receipt) {
        return withContents(
                receipt.contents(),
                new JsonObject()
                        .put("tenant", receipt.tenant())
                        .put("account", Long.toString(receipt.account()))
                        .put("deleted", Views.time(receipt.deletedMs()))
                        .put("deletedBy", receipt.deletedBy())
                        .put("purged", Views.time(receipt.purgedMs()))
                        .put("purgedBy", receipt.purgedBy())
                        .put("reason", receipt.reason())
                        .put("groupCount", receipt.groupCount())
                        .put("queueCount", receipt.queueCount())
                        .put("keyCount", receipt.keyCount()));
    }

    private static JsonObject withContents(@Nullable TenantContents contents, JsonObject view) {
        return contents == null
                ? view
                : view.put("messages", contents.messages()).put("bytes", contents.bytes());
    }
}
