package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.tls.TestCertificates;
import io.sluice.config.ConfigLoader;
import io.sluice.config.LoadedConfig;
import io.sluice.config.ProcessResources;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificate that a node shows to clients. */
class GatewayCertificateIT {
    @TempDir
    Path dir;

    private TestCertificates ca;
    private ClusterTlsSettings files;

    @BeforeEach
    void issue() throws Exception {
        ca = TestCertificates.authority(dir.resolve("ca"));
        files = ca.issue("n1");
    }

    @Test
    void aNodeDoesNotStartWithAnExpiredCertificateOrAnotherKey() throws Exception {
        ca.issue("n1", Duration.ofDays(-2), Duration.ofDays(-1));
        assertThatThrownBy(() -> Node.start(config())).hasMessageContaining("gateway.tls.cert has expired");
        ca.issue("n1");
        Files.writeString(
                Path.of(files.key()), Files.readString(Path.of(ca.issue("n2").key())));
        assertThatThrownBy(() -> Node.start(config())).hasMessageContaining("gateway.tls.key is not the key");
    }

    @Test
    void bothListenersServeARenewedCertificateButNeverABrokenOne() throws Exception {
        // As Windows PowerShell saves them.
        for (Path file : List.of(Path.of(files.cert()), Path.of(files.key()))) {
            Files.writeString(file, "\uFEFF" + Files.readString(file), StandardCharsets.UTF_16LE);
        }
        Node node = Node.start(config());
        try {
            JsonObject ready = new JsonObject(node.readyLine().substring("ready ".length()));
            int tcp = URI.create("tcp://" + ready.getString("tcp")).getPort();
            int http = URI.create(ready.getString("http")).getPort();
            ca.issue("n1", Duration.ofDays(-1), Duration.ofDays(200));
            node.reload();
            Files.writeString(Path.of(files.cert()), "half a file");
            node.reload();
            // Connections go to the event loops in turn.
            for (int port : List.of(tcp, tcp, http, http)) {
                assertThat(expiryAt(port)).isAfter(Instant.now().plus(Duration.ofDays(199)));
            }

            Programs.require("openssl", "version");
            ProcessBuilder check = new ProcessBuilder("bash", "../deploy/healthcheck.sh");
            check.environment().put("SLUICE_GATEWAY_HTTP_PORT", String.valueOf(http));
            awaitHealthy(check);
            check.environment().put("SLUICE_GATEWAY_HTTP_PORT", http + "\r\n");
            awaitHealthy(check);
            node.close();
            Programs.output(check, 1);
        } finally {
            node.close();
        }
    }

    /** Repeats the check as a container's runtime does, since it gives a busy machine only two seconds. */
    private static void awaitHealthy(ProcessBuilder check) throws Exception {
        int failures = 0;
        while (failures < 10 && check.start().waitFor() != 0) {
            failures++;
        }
        assertThat(failures).as("failed health checks").isLessThan(10);
    }

    private LoadedConfig config() throws Exception {
        Map<String, String> environment = new HashMap<>();
        environment.put("SLUICE_NODE_DATA", dir.resolve("data").toString());
        environment.put("SLUICE_NODE_EVENT_LOOPS", "2");
        environment.put("SLUICE_LOG_SHARDS", "1");
        environment.put("SLUICE_GATEWAY_TLS_CERT", files.cert());
        environment.put("SLUICE_GATEWAY_TLS_KEY", files.key());
        // The JVM's first TLS handshake can take longer than the default on a busy machine.
        environment.put("SLUICE_GATEWAY_CONNECT_TIMEOUT_MS", "60s");
        List<String> ports = List.of("--tcp-port", "0", "--http-port", "0", "--raft-port", "0");
        return new ConfigLoader().load(null, environment, ports, ProcessResources.ofHeap(512L << 20));
    }

    private Instant expiryAt(int port) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", ca.ca().getCertificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            // Unlike getSession, this throws the reason why a handshake fails.
            socket.startHandshake();
            X509Certificate shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return shown.getNotAfter().toInstant();
        }
    }
}
