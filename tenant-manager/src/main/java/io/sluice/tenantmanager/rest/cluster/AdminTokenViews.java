package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * Lists as JSON the admin tokens that each node accepts, by fingerprint and with the time of their last use. An
 * operator who rotates the admin token can see there whether the old one is still used. The data is from the nodes'
 * last reports.
 */
final class AdminTokenViews {
    private AdminTokenViews() {}

    /** Returns one row for each token of each node. */
    static JsonArray of(ClusterView cluster) {
        JsonArray rows = new JsonArray();
        for (ClusterView.Node node : cluster.nodes()) {
            AdminTokenStatus status = cluster.adminTokens(node.id());
            for (AdminTokenStatus.Token token : status.tokens()) {
                boolean used = token.lastUsedMs() != AdminTokenStatus.NEVER;
                rows.add(new JsonObject()
                        .put("node", node.id())
                        .put("fingerprint", token.fingerprint())
                        .put("acceptedSince", Views.time(token.sinceMs()))
                        .put("lastUsed", used ? Views.time(token.lastUsedMs()) : null)
                        .put("fileProblem", status.problem()));
            }
        }
        return rows;
    }
}
