package io.sluice.tenantmanager.rest.identity;

import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.PurgeReceipt;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Handles the requests that undelete or erase a soft-deleted API key. Such a key ({@link KeptKey}) was revoked with a
 * grace period: it no longer logs in, but can be restored until that period ends.
 */
public record DeletedKeyHandlers(ControlState state, ChangeResponder changes) {
    public void undelete(Request request) {
        TenantRecord tenant = request.tenant(state);
        KeptKey kept = find(request, tenant);
        String name = kept.key().name();
        changes.run(
                request,
                new KeptKeyCommand.UndeleteKey(tenant.name(), kept.id(), name, request.isTrue("replace")),
                done -> JsonObject.of("undeleted", view(kept)));
    }

    /**
     * Returns the soft-deleted API key with the request's id, or else the last one of that name. Without an id, it
     * ignores keys that were created after the currently valid key of that name. Otherwise a retry would undelete the
     * key that the first attempt has replaced.
     */
    private KeptKey find(Request request, TenantRecord tenant) {
        String name = request.path("key");
        long id = request.longParameter("id", 0);
        Key current = tenant.keys().get(name);
        return state.offboarding().keys().named(tenant.id(), name).stream()
                .filter(kept -> id != 0
                        ? kept.id() == id
                        : current == null || kept.key().createdMs() <= current.createdMs())
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> Declined.notFound((id == 0 && current != null
                                ? "API key " + name + " is valid, and no earlier key of that name"
                                : "no deleted API key " + name + (id == 0 ? "" : " with id " + id))
                        + " can be undeleted:"
                        + " `sluice deleted list` shows the soft-deleted items,"
                        + " and the audit log shows the erased ones"));
    }

    public void erase(Request request, TenantRecord tenant, KeptKey kept) {
        changes.run(
                request,
                new KeptKeyCommand.EraseKeys(tenant.name(), tenant.id(), List.of(kept.id()), PurgeReceipt.REQUESTED),
                done -> JsonObject.of("erased", view(kept)));
    }

    /**
     * Returns the API key's row in the list of soft-deleted items. The field {@code group} is present but empty,
     * because released programs expect it in each row.
     */
    public static JsonObject view(KeptKey kept) {
        return JsonObject.of(
                        "id",
                        Long.toString(kept.id()),
                        "kind",
                        "key",
                        "group",
                        "",
                        "key",
                        kept.key().name())
                .put("permissions", new JsonArray(kept.key().permissions()))
                .put("deleted", Views.time(kept.deletedMs()))
                .put("deletedBy", kept.deletedBy().startsWith(AuditRecord.KEY) ? kept.deletedBy() : "operator")
                .put("keptUntil", Views.time(kept.untilMs()));
    }
}
