package io.sluice.app.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.sluice.config.KeyFingerprint;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;

class NodeTrustManagerTest {
    private static CertificateBuilder node(String id) throws Exception {
        return new CertificateBuilder().ecp256().subject("CN=" + id).addSanUriName("urn:sluice:node:" + id);
    }

    private static X509Bundle authority() throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static NodeTrustManager trust(X509Bundle anchor, X509Bundle revoked) {
        return new NodeTrustManager(
                (X509TrustManager) anchor.toTrustManager(), Set.of(KeyFingerprint.of(revoked.getCertificate())));
    }

    @Test
    void aRevokedKeyOfANodeCannotSignItsWayBackIn() throws Exception {
        X509Bundle ca = authority();
        X509Bundle selfSigned = node("n1").setIsCertificateAuthority(true).buildSelfSigned();
        X509Certificate[] alone = {node("n2").buildIssuedBy(selfSigned).getCertificate()};
        assertThatThrownBy(() -> trust(selfSigned, selfSigned).checkClientTrusted(alone, "UNKNOWN"))
                .hasMessageContaining("revoked");

        X509Bundle issued = node("n1").setIsCertificateAuthority(true).buildIssuedBy(ca);
        X509Certificate[] chain = node("n2").buildIssuedBy(issued).getCertificatePath();
        assertThatThrownBy(() -> trust(ca, issued).checkServerTrusted(chain, "UNKNOWN"))
                .hasMessageContaining("revoked");
    }

    /** That would stop the whole cluster, and could not be undone. */
    @Test
    void theFingerprintOfACaRevokesNoNode() throws Exception {
        X509Bundle ca = authority();
        assertThat(PeerConnections.distrust(
                        trust(ca, ca), node("n1").buildIssuedBy(ca).getCertificatePath()))
                .isEmpty();
    }

    @Test
    void datesAloneCloseNoOpenConnection() throws Exception {
        X509Bundle ca = authority();
        for (int days : new int[] {-5, 5}) {
            Instant from = Instant.now().plus(Duration.ofDays(days));
            X509Bundle node =
                    node("n1").notBefore(from).notAfter(from.plusSeconds(60)).buildIssuedBy(ca);
            assertThat(PeerConnections.distrust(trust(ca, ca), node.getCertificatePath()))
                    .isEmpty();
            assertThat(PeerConnections.distrust(trust(ca, node), node.getCertificatePath()))
                    .contains("revoked");
        }
    }
}
