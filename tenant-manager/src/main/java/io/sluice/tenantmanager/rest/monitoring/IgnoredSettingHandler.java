package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.lists.IgnoredSettingList;
import io.sluice.tenantmanager.lists.NodeLists;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;

/** Handles the request that lists the settings which a tenant's clients have sent without effect. */
public record IgnoredSettingHandler(ControlState state, IgnoredSettingList reports) {
    public void list(Request request) {
        reports.find(request.tenant(state).name())
                .onSuccess(found -> request.answer(200, () -> page(found)))
                .onFailure(request::fail);
    }

    private static JsonObject page(NodeLists.Answer found) {
        return JsonObject.of(
                "settings",
                Views.array(found.rows(), IgnoredSettingHandler::view),
                "complete",
                found.silent().isEmpty());
    }

    private static JsonObject view(JsonObject row) {
        JsonObject view = row.copy()
                .put("time", Views.time(row.getLong("firstMs")))
                .put("until", Views.time(row.getLong("lastMs")));
        view.remove("firstMs");
        view.remove("lastMs");
        return view;
    }
}
