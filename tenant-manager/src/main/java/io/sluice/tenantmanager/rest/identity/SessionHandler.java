package io.sluice.tenantmanager.rest.identity;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * Handles the request that asks who the caller is. The response has an operator's name and role, or a tenant's name
 * with the API key and its permissions. No session is stored.
 */
final class SessionHandler {
    private final ControlState state;

    SessionHandler(ControlState state) {
        this.state = state;
    }

    void get(Request request) {
        Principal caller = request.caller().tenant();
        if (caller == null) {
            request.answer(
                    200,
                    new JsonObject()
                            .put("role", "operator")
                            .put("safeChanges", true)
                            .put("safeSettings", state.has(FormatFeature.SAFE_SETTINGS))
                            .put("name", request.caller().name())
                            .put(
                                    "operatorRole",
                                    Objects.requireNonNull(request.caller().role())
                                            .label())
                            .put("permissions", new JsonArray()));
            return;
        }
        TenantRecord tenant = state.tenant(caller.tenant());
        Key key = tenant == null ? null : tenant.keys().get(caller.keyName());
        request.answer(
                200,
                new JsonObject()
                        .put("role", "tenant")
                        .put("safeChanges", true)
                        .put("safeSettings", state.has(FormatFeature.SAFE_SETTINGS))
                        .put("tenant", caller.tenant())
                        .put("key", caller.label())
                        .put(
                                "permissions",
                                new JsonArray(key == null ? request.caller().permissions() : key.permissions())));
    }
}
