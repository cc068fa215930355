package io.sluice.gateway.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.gateway.testkit.GatewayVertx;
import io.sluice.gateway.testkit.SocketClient;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gateway.testkit.TestGateway;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxTest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Scanner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@VertxTest
final class TlsIT {
    private static final String PASSWORD = "changeit";

    @TempDir
    private static Path folder;

    private static KeyStore store;

    private Vertx vertx;

    @BeforeEach
    void use(@ProvidedBy(GatewayVertx.class) Vertx vertx) {
        this.vertx = vertx;
    }

    @BeforeAll
    static void makeKeyStore() throws Exception {
        Path file = folder.resolve("keys.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "node",
                        "-keyalg",
                        "RSA",
                        "-keysize",
                        "2048",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "san=ip:127.0.0.1,dns:localhost",
                        "-validity",
                        "2",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        PASSWORD)
                .inheritIO()
                .start();
        assertThat(keytool.waitFor()).isZero();
        store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD.toCharArray());
        }
    }

    private String pem(String name, String type, byte[] der) throws Exception {
        String text = "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END " + type + "-----\n";
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private static SSLContext trusting() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("node", store.getCertificate("node"));
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    private String certOf() throws Exception {
        return pem("cert.pem", "CERTIFICATE", store.getCertificate("node").getEncoded());
    }

    private String keyOf() throws Exception {
        return pem(
                "key.pem",
                "PRIVATE KEY",
                store.getKey("node", PASSWORD.toCharArray()).getEncoded());
    }

    @Test
    void aClientWithoutTlsLeavesAnEvent() throws Exception {
        try (TestGateway node = new TestGateway(vertx, TestSettings.impatient(certOf(), keyOf()), 1);
                SocketClient plain = SocketClient.to(node.gateway.tcpPort())) {
            plain.sendBytes(new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0})
                    .awaitEnd();
            Eventually.passes(() -> assertThat(node.meters.events().find(null, any -> true, 10))
                    .anyMatch(event -> event.text().contains("without TLS")));
        }
    }

    @Test
    void handshakesThatStallAreClosed() throws Exception {
        try (TestGateway node = new TestGateway(vertx, TestSettings.impatient(certOf(), keyOf()), 1)) {
            byte[] halfHello = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};
            for (int port : new int[] {node.gateway.tcpPort(), node.gateway.httpPort()}) {
                try (SocketClient silent = SocketClient.to(port);
                        SocketClient stalled = SocketClient.to(port).sendBytes(halfHello)) {
                    silent.awaitEnd();
                    stalled.awaitEnd();
                }
            }
        }
    }

    /** Another handshake is a renegotiation in TLS 1.2, and a key update in TLS 1.3. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void clientThatChangesItsKeysWithoutEndIsClosed(String version) throws Exception {
        try (TestGateway node = new TestGateway(vertx, TestSettings.tls(certOf(), keyOf()), 1)) {
            SSLSocket socket =
                    (SSLSocket) trusting().getSocketFactory().createSocket("127.0.0.1", node.gateway.tcpPort());
            socket.setEnabledProtocols(new String[] {version});
            try (SocketClient client = new SocketClient(socket)) {
                client.send(TestClient.connect("acme"));
                client.next(Connected.class);
                ask(client, 50, () -> {});
                ask(client, 1, socket::startHandshake);
                assertThatThrownBy(() -> ask(client, 50, socket::startHandshake))
                        .isInstanceOfAny(IOException.class, AssertionError.class);
            }
        }
    }

    @Test
    void answersToRequestsThatArriveTogetherAreNotTakenForKeyUpdates() throws Exception {
        try (TestGateway node = new TestGateway(vertx, TestSettings.tls(certOf(), keyOf()), 1);
                CorkedSocket plain = new CorkedSocket(node.gateway.httpPort());
                SSLSocket socket = (SSLSocket)
                        trusting().getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true)) {
            socket.startHandshake();
            Scanner responses = new Scanner(socket.getInputStream(), US_ASCII);
            for (int round = 0; round < 30; round++) {
                for (int i = 0; i < 5; i++) {
                    plain.corked = i < 4;
                    socket.getOutputStream().write("GET /v1/x HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII));
                }
                for (int i = 0; i < 5; i++) {
                    assertThat(responses.findWithinHorizon("routes /v", 0)).isNotNull();
                }
            }
        }
    }

    /** Sends several TLS records in one packet. */
    private static final class CorkedSocket extends Socket {
        private boolean corked;

        CorkedSocket(int port) throws IOException {
            super("127.0.0.1", port);
            setSoTimeout(30_000);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new BufferedOutputStream(super.getOutputStream()) {
                @Override
                public synchronized void flush() throws IOException {
                    if (!corked) {
                        super.flush();
                    }
                }
            };
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void ask(SocketClient client, int count, Step before) throws Exception {
        for (int i = 0; i < count; i++) {
            before.run();
            client.send(new OpenProducer(1, false, "unknown", ""));
            client.next(Failure.class);
        }
    }

    @Test
    void bothListenersSpeakTlsWithPemFilesAndNothingElse() throws Exception {
        SSLContext context = trusting();
        try (TestGateway node = new TestGateway(vertx, TestSettings.tls(certOf(), keyOf()), 1)) {
            int port = node.gateway.tcpPort();
            try (SocketClient client =
                    new SocketClient(context.getSocketFactory().createSocket("127.0.0.1", port))) {
                client.send(TestClient.connect("acme"), new OpenProducer(1, false, "orders", ""));
                client.next(Connected.class);
                int handle = client.next(ProducerOpened.class).handle();
                client.send(TestClient.publish(handle, 1, "paid", TestClient.body(50_000)));
                client.next(Confirm.class);
            }
            try (SocketClient plain = SocketClient.to(port)) {
                plain.send(TestClient.connect("acme"));
                assertThatThrownBy(() -> plain.next(Connected.class)).isInstanceOf(Throwable.class);
            }
            HttpResponse<String> response = HttpClient.newBuilder()
                    .sslContext(context)
                    .build()
                    .send(
                            HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + node.gateway.httpPort() + "/v1/x"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.body()).startsWith("routes /v1/x");
        }
    }
}
