package io.sluice.tenantmanager.rest.tenants;

import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * Handles the request that lists the audit records about one tenant, newest first. An operator gets all of them. The
 * tenant's own clients get only successful changes, without the moves of groups between shards.
 */
public final class TenantAudit {
    private static final int DEFAULT_LIMIT = 100;
    private static final Set<String> ABOUT_SHARDS = Set.of("move group", "call off move");

    private final ControlState state;

    public TenantAudit(ControlState state) {
        this.state = state;
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        boolean operator = request.caller().isOperator();
        List<AuditRecord> records = state.audit().descendingMap().values().stream()
                // Older records are about an earlier tenant of this name.
                .takeWhile(record -> record.timeMs() >= state.offboarding().namedSinceMs(tenant))
                .filter(record -> !record.action().equals(OffboardingCommand.PurgeTenant.ACTION))
                .filter(record -> record.isAbout(tenant.name()) && (operator || isForTenant(record)))
                .limit(request.intParameter("limit", DEFAULT_LIMIT))
                .toList();
        request.answer(
                200,
                new JsonObject()
                        .put("audit", Views.array(records, record -> view(record, operator)))
                        .putNull("next"));
    }

    /**
     * Returns whether a tenant may see the record. Refusals are hidden, because they may name shards, nodes or other
     * plans.
     */
    private static boolean isForTenant(AuditRecord record) {
        return record.result().equals("done") && !ABOUT_SHARDS.contains(record.action());
    }

    private static JsonObject view(AuditRecord record, boolean operator) {
        JsonObject view = Views.audit(record);
        // Gaps in the sequence would reveal how many changes other tenants make.
        view.remove("sequence");
        return operator || record.byKey() ? view : view.put("from", "");
    }
}
