package io.sluice.app.report;

import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** The part of a {@link NodeReport} about the admin tokens. */
final class AdminTokenJson {
    private AdminTokenJson() {}

    static JsonObject write(AdminTokenStatus status) {
        JsonArray tokens = new JsonArray();
        for (AdminTokenStatus.Token each : status.tokens()) {
            tokens.add(JsonObject.of("id", each.fingerprint(), "sinceMs", each.sinceMs(), "usedMs", each.lastUsedMs()));
        }
        return JsonObject.of("tokens", tokens, "problem", status.problem());
    }

    static AdminTokenStatus read(@Nullable JsonObject json) {
        if (json == null) {
            return AdminTokenStatus.UNKNOWN;
        }
        return new AdminTokenStatus(
                json.getJsonArray("tokens").stream()
                        .map(JsonObject.class::cast)
                        .map(each -> new AdminTokenStatus.Token(
                                each.getString("id"), each.getLong("sinceMs"), each.getLong("usedMs")))
                        .toList(),
                json.getString("problem"));
    }
}
