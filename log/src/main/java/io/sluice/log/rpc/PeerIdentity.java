package io.sluice.log.rpc;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.sluice.log.api.NodeCertificate;
import io.sluice.log.rpc.RpcRefusals.Reason;
import io.vertx.core.net.NetSocket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The node at the other end of a connection, according to its certificate. Without TLS, the node is unknown and all
 * checks pass.
 *
 * <p>A certificate from the cluster's CA is not enough: the owner of the certificate of {@code n2} must not vote or
 * replicate as {@code n1}.
 *
 * @param nodeId the id in the certificate, or empty without TLS
 */
record PeerIdentity(String nodeId) {
    private static final PeerIdentity UNKNOWN = new PeerIdentity("");

    /** The field in which JRaft's requests name the sending replica. Some requests lack it. */
    private static final String SENDER = "server_id";

    /** @throws RefusedPeerException over TLS, when the certificate names no node */
    static PeerIdentity of(NetSocket socket) {
        if (!socket.isSsl()) {
            return UNKNOWN;
        }
        try {
            String nodeId = socket.peerCertificates().get(0) instanceof X509Certificate certificate
                    ? NodeCertificate.nodeId(certificate)
                    : "";
            if (nodeId.isEmpty()) {
                throw new RefusedPeerException(
                        Reason.IDENTITY,
                        "its certificate names no node (./sluice ca issue NODE_ID --host HOST"
                                + " creates one that does)");
            }
            return new PeerIdentity(nodeId);
        } catch (SSLPeerUnverifiedException none) {
            throw new RefusedPeerException(Reason.TLS, "it presented no certificate");
        }
    }

    /** @throws RefusedPeerException if the peer is not the node that was called */
    void mustBe(String calledId) {
        if (!nodeId.isEmpty() && !nodeId.equals(calledId)) {
            throw new RefusedPeerException(
                    Reason.IDENTITY, "its certificate is of node " + nodeId + ", but node " + calledId + " was called");
        }
    }

    /** @throws RefusedPeerException if the request names another node as its sender */
    void mustHaveSent(Message request) {
        if (nodeId.isEmpty()) {
            return;
        }
        if (request instanceof BytesValue question) {
            String asker = PeerCalls.asker(question);
            check(nodeId.equals(asker), asker);
            return;
        }
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(SENDER);
        if (field == null) {
            return;
        }
        String sender = String.valueOf(request.getField(field));
        check(sender.startsWith(nodeId) && sender.startsWith(":", nodeId.length()), sender);
    }

    private void check(boolean isItself, String sender) {
        if (!isItself) {
            throw new RefusedPeerException(
                    Reason.IDENTITY, "its certificate is of node " + nodeId + ", but it speaks as " + sender);
        }
    }
}
