package io.sluice.tenantmanager.rest.tenants;

import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.LimitRuleBodies;
import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the <em>definition</em> that a tenant uploads (the document with its groups, queues and API keys) does
 * not change its plan, limits, weight, display name or compression. Only operators may change those. The document may
 * repeat their current values, so that a tenant can download it, edit it and send it back.
 */
final class DefinitionSettings {
    private DefinitionSettings() {}

    /** Returns the error for a definition that changes a setting, or null. */
    static @Nullable Problem check(TenantRecord tenant, JsonObject body, LimitPatch limits, long nowMs) {
        String setting = changed(tenant, body, limits);
        if (setting != null) {
            return Problem.forbidden(
                    "only the operator changes '" + setting + "' of a tenant: leave it out, or repeat its value");
        }
        return body.containsKey(LimitRuleBodies.FIELD) && !LimitRuleBodies.repeats(body, tenant, nowMs)
                ? Problem.invalid(
                        LimitRuleBodies.FIELD,
                        "leave them out or repeat them, and change them with PATCH …/limit-rules")
                : null;
    }

    private static @Nullable String changed(TenantRecord tenant, JsonObject body, LimitPatch limits) {
        if (!body.getString("plan", tenant.plan()).equals(tenant.plan())) {
            return "plan";
        } else if (!body.getString("displayName", tenant.displayName()).equals(tenant.displayName())) {
            return "displayName";
        } else if (body.getInteger("weight", tenant.weight()) != tenant.weight()) {
            return "weight";
        }
        LimitSettings wanted = tenant.limits().patched(limits);
        if (!Objects.equals(wanted.compression(), tenant.limits().compression())) {
            return CompressionChoice.FIELD;
        }
        return wanted.equals(tenant.limits()) ? null : "limits";
    }
}
