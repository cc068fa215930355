package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.ConnectionList;
import io.sluice.tenantmanager.lists.NodeLists;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ConnectionChanges;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Handles the requests that list the client connections of all nodes, and that close one. */
public final class ConnectionHandlers {
    private static final int DEFAULT_LIMIT = 50;

    private final ControlState state;
    private final ChangeResponder changes;
    private final ConnectionList connections;

    public ConnectionHandlers(ControlState state, ChangeResponder changes, ConnectionList connections) {
        this.state = state;
        this.changes = changes;
        this.connections = connections;
    }

    public void listAll(Request request) {
        list(request, 0);
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        list(request, tenant.id());
    }

    private void list(Request request, long tenantId) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        boolean oldSecret = request.isTrue("oldSecret");
        if (oldSecret && !state.has(FormatFeature.OLD_SECRET_SEARCH)) {
            // A node of an earlier release would list all its clients.
            throw Declined.invalid(
                    "oldSecret",
                    "needs format version " + FormatFeature.OLD_SECRET_SEARCH.since() + ": " + FormatVersion.REMEDY);
        }
        connections
                .find(new NodeClients.Search(
                        tenantId,
                        request.parameter("find", "").toLowerCase(Locale.ROOT),
                        request.parameter("before", ""),
                        limit + 1,
                        oldSecret))
                .onSuccess(found -> request.answer(200, () -> page(found, limit)))
                .onFailure(request::fail);
    }

    /** Returns one page of connections, newest first. Connection ids increase with time. */
    private static JsonObject page(NodeLists.Answer found, int limit) {
        List<JsonObject> rows = found.rows().stream()
                .sorted(Comparator.comparing((JsonObject row) -> row.getString("id"))
                        .reversed())
                .limit(limit)
                .toList();
        boolean more = found.rows().size() > limit;
        return new JsonObject()
                .put("connections", new JsonArray(rows))
                .put("next", more ? rows.get(limit - 1).getString("id") : null)
                .put("silent", new JsonArray(found.silent()));
    }

    public void close(Request request) {
        TenantRecord tenant = request.tenant(state);
        String id = request.path("connection");
        ChangeOrder order = ConnectionChanges.close(tenant, id, why -> connections.close(id, tenant.id(), why));
        changes.run(request, order, JsonObject.of("id", id, "closed", true));
    }
}
