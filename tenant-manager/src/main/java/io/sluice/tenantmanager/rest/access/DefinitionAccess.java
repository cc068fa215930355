package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.LimitRuleBodies;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A key changes by a definition only what the routes of groups and keys would let it change. */
public record DefinitionAccess(Request request, TenantRecord tenant) {
    /** Whether the key is new, or gets other permissions. */
    public boolean changes(ControlCommand.KeySpec spec) {
        Key known = tenant.keys().get(spec.name());
        return known == null || !known.permissions().equals(spec.permissions());
    }

    /** What keeps the caller from it, or null. @param keys those that change */
    public @Nullable Problem check(
            JsonObject body,
            LimitPatch limits,
            List<ControlCommand.GroupSpec> groups,
            List<ControlCommand.KeySpec> keys) {
        String setting = changedSetting(body, limits);
        if (setting != null) {
            return Problem.forbidden(
                    "only the operator changes '" + setting + "' of a tenant: leave it out, or repeat its value");
        } else if (body.containsKey(LimitRuleBodies.FIELD)) {
            return Problem.invalid(LimitRuleBodies.FIELD, "leave them out, and set them with PATCH …/limit-rules");
        }
        for (ControlCommand.GroupSpec group : groups) {
            var refused = request.requester().refuse(group.name(), "*");
            if (refused != null) {
                return Problem.of(refused);
            }
        }
        return keys.isEmpty() ? null : checkKeys(keys);
    }

    private @Nullable String changedSetting(JsonObject body, LimitPatch limits) {
        if (!body.getString("plan", tenant.plan()).equals(tenant.plan())) {
            return "plan";
        } else if (!body.getString("displayName", tenant.displayName()).equals(tenant.displayName())) {
            return "displayName";
        } else if (body.getInteger("weight", tenant.weight()) != tenant.weight()) {
            return "weight";
        }
        return tenant.limits().patched(limits).equals(tenant.limits()) ? null : "limits";
    }

    private @Nullable Problem checkKeys(List<ControlCommand.KeySpec> keys) {
        List<String> permissions = new ArrayList<>();
        for (ControlCommand.KeySpec spec : keys) {
            Key known = tenant.keys().get(spec.name());
            permissions.addAll(spec.permissions());
            permissions.addAll(known == null ? List.of() : known.permissions());
        }
        Problem problem = OperationAccess.KEYS.check(request.ctx());
        return problem != null ? problem : GrantedKeys.check(request.caller(), permissions);
    }
}
