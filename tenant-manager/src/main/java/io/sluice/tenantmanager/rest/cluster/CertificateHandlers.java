package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Handles the request that revokes a certificate for TLS between nodes, and adds the nodes' certificates to the
 * cluster's status. A certificate is identified by its <em>fingerprint</em>, the SHA-256 of its public key.
 */
public final class CertificateHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterView cluster;

    public CertificateHandlers(ControlState state, ChangeResponder changes, ClusterView cluster) {
        this.state = state;
        this.changes = changes;
        this.cluster = cluster;
    }

    /** Adds the fields on certificates to the view of the cluster. Without TLS between nodes there are none. */
    static JsonObject addTo(JsonObject view, ControlState state, ClusterView cluster) {
        JsonArray shown = new JsonArray();
        for (ClusterView.Node node : cluster.nodes()) {
            ClusterView.Certificate certificate = cluster.certificate(node.id());
            if (certificate != null) {
                shown.add(new JsonObject()
                        .put("node", node.id())
                        .put("fingerprint", certificate.fingerprint())
                        .put(
                                "notAfter",
                                Instant.ofEpochMilli(certificate.notAfterMs()).toString())
                        .put("gridTls", certificate.gridTls())
                        .put("caCount", certificate.caCount())
                        .put("revokedCount", certificate.revokedCount()));
            }
        }
        if (!shown.isEmpty()) {
            view.put("certificates", shown);
        }
        List<String> revoked = state.revokedCertificates();
        return revoked.isEmpty() ? view : view.put("revokedCertificates", new JsonArray(revoked));
    }

    public void revoke(Request request) {
        String fingerprint =
                request.body().getString("fingerprint").strip().replace(":", "").toLowerCase(Locale.ROOT);
        if (!fingerprint.matches("[0-9a-f]{64}")) {
            request.refuse(Problem.of(Refused.invalid(
                    "fingerprint",
                    "a fingerprint has 64 hex digits, the SHA-256 of the certificate's public key:"
                            + " `./sluice node status` shows those of the nodes")));
            return;
        }
        if (!isAllowed(request, fingerprint)) {
            return;
        }
        changes.run(
                request,
                new NodeCommand.RevokeCertificate(fingerprint),
                done -> JsonObject.of("fingerprint", fingerprint));
    }

    /**
     * Returns whether the revocation may proceed. Unless it is forced, this refuses the request if a node uses the
     * public key, or has not reported its key.
     */
    private boolean isAllowed(Request request, String fingerprint) {
        List<String> users = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (ClusterView.Node node : cluster.nodes()) {
            ClusterView.Certificate certificate = cluster.certificate(node.id());
            if (certificate != null && certificate.fingerprint().equals(fingerprint)) {
                users.add(node.id());
            } else if (certificate == null && cluster.version(node.id()) == null) {
                unknown.add(node.id());
            }
        }
        boolean repeats = state.revokedCertificates().contains(fingerprint);
        if (!repeats && !request.isTrue("force") && !(users.isEmpty() && unknown.isEmpty())) {
            request.refuse(NodeHandlers.conflict((users.isEmpty()
                            ? "node " + String.join(", ", unknown)
                                    + " has not reported its public key, and may use this one"
                            : "node " + String.join(", ", users) + " uses this key")
                    + ". The other nodes would refuse it, and a revocation cannot be undone: give the node a new key"
                    + " and certificate first, or add --force (force=true)"));
            return false;
        }
        if (cluster.certificate(cluster.self()) == null) {
            request.warn("this node has no cluster.tls, so a revocation keeps nobody out until that is set");
        } else if (users.isEmpty()) {
            request.warn("no node uses this key now, as is right after a renewal. If you computed the"
                    + " fingerprint yourself, check that it is of the public key, and not of the"
                    + " whole certificate");
        }
        return true;
    }
}
