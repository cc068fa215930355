package io.sluice.tenantmanager.rest.cluster;

import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.lists.NodeLists.Answer;
import io.sluice.tenantmanager.lists.VersionList;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Handles the requests that show and raise the cluster's <em>format version</em>, which decides what nodes may write to
 * logs and snapshots, and so which features are enabled. Each node <em>knows</em> the newest version that its release
 * can read, and <em>allows</em> a version that may be lower, so that it can still be rolled back. The cluster uses the
 * newest version that all nodes allow.
 */
public final class VersionHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final VersionList versions;

    public VersionHandlers(ControlState state, ChangeResponder changes, VersionList versions) {
        this.state = state;
        this.changes = changes;
        this.versions = versions;
    }

    public void show(Request request) {
        versions.ask().onSuccess(nodes -> request.answer(200, view(nodes))).onFailure(request::fail);
    }

    /**
     * Makes all nodes allow this release's newest version. It refuses unless all of them can read that version, because
     * a node that has allowed it cannot be rolled back to the previous release.
     */
    public void raise(Request request) {
        versions.ask().onFailure(request::fail).onSuccess(before -> {
            List<String> behind = below(before, "knows");
            if (behind.isEmpty()) {
                versions.allow(FormatVersion.NEWEST)
                        .onSuccess(after -> raised(request, after))
                        .onFailure(request::fail);
            } else {
                request.refuse(NodeHandlers.conflict("the format version stays at " + effectiveVersion() + ", since "
                        + String.join(", ", behind) + " did not respond or cannot read version " + FormatVersion.NEWEST
                        + ": start this release on every node, then try again"));
            }
        });
    }

    private void raised(Request request, Answer nodes) {
        List<String> behind = below(nodes, "allows");
        if (behind.isEmpty()) {
            // The audit note follows the nodes' entries in the Raft log, so the response has their new versions.
            ControlCommand note = new ControlCommand.Note("raise version", "cluster", "to " + FormatVersion.NEWEST);
            changes.run(request, note, done -> view(nodes));
        } else {
            request.refuse(NodeHandlers.conflict("the format version is raised on some nodes only, since "
                    + String.join(", ", behind) + " did not confirm it: try again"));
        }
    }

    private List<String> below(Answer nodes, String field) {
        return state.cluster().members().stream()
                .map(ClusterMap.Member::id)
                .filter(id -> row(nodes, id).getInteger(field, 0) < FormatVersion.NEWEST)
                .toList();
    }

    private static JsonObject row(Answer nodes, String id) {
        return nodes.rows().stream()
                .filter(row -> id.equals(row.getString("id")))
                .findFirst()
                .orElseGet(JsonObject::new);
    }

    private int effectiveVersion() {
        return Math.max(1, state.cluster().version());
    }

    private JsonObject view(Answer nodes) {
        return new JsonObject()
                .put("inForce", effectiveVersion())
                .put("newest", FormatVersion.NEWEST)
                .put(
                        "nodes",
                        Views.array(
                                state.cluster().members(),
                                member -> new JsonObject()
                                        .put("id", member.id())
                                        .put("knows", row(nodes, member.id()).getInteger("knows"))
                                        .put("allows", member.version())));
    }
}
