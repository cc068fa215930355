package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** JWTs and certificates in the binary protocol, over WebSocket and over HTTP, on a node with TLS on all ports. */
@Timeout(240)
final class OwnProtocolLoginsIT {
    /** Under {@code nohup}, all child processes ignore SIGHUP, and a JVM does not handle a signal that is ignored. */
    private static final List<String> WITH_SIGHUP =
            OS.LINUX.isCurrentOs() ? List.of("env", "--default-signal=HUP") : List.of();

    @RegisterExtension
    static final SluiceExtension NODE = SluiceExtension.nodes(
            1,
            spec -> spec.withFlags(NodeTls.flags())
                    .withFlags(List.of("--gateway-tls-client-certificates=all", "--gateway-connect-timeout-ms=60s"))
                    .withPlaces(List.of(new LocalCluster.Place("127.0.0.1", WITH_SIGHUP))));

    private static LocalNode node;
    private static TenantAuthority authority;
    private static X509Bundle certificate;
    private static HttpClient http;

    @BeforeAll
    static void onboard(LocalCluster cluster) throws Exception {
        node = cluster.node(0);
        authority = new TenantAuthority("acme");
        certificate = authority.certificate("app");
        http = HttpClient.newBuilder()
                .sslContext(TenantAuthority.showing(certificate))
                .build();
        String admin = "Bearer " + node.adminToken();
        assertThat(send(
                        "PUT",
                        "/v1/tenants/acme",
                        "{\"groups\":[{\"name\":\"jobs\",\"queues\":[{\"name\":\"mail\"}]}]}",
                        admin))
                .isEqualTo(201);
        assertThat(send("PUT", "/v1/tenants/acme/logins", authority.logins(), admin))
                .isEqualTo(200);
    }

    @Test
    void theJavaClientGoesOnWithItsNextToken() throws Exception {
        try (SluiceClient client =
                SluiceClient.connect(options().key(authority.token("app", 600)).build())) {
            BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
            client.consumer("jobs/mail", ConsumerOptions.DEFAULT, received::add);
            var publisher = client.publisher("jobs");
            client.useKey(authority.token("app", 900));
            publisher.publish("mail", Message.of("hello").withKey("renewed")).get(60, TimeUnit.SECONDS);
            Eventually.gets(() -> received.stream().anyMatch(delivery -> "renewed".equals(delivery.key())));
        }
    }

    @Test
    void theJavaClientShowsItsCertificateAlsoAfterTheNodeReloadedItsOwn() throws Exception {
        new ProcessBuilder("kill", "-HUP", String.valueOf(node.pid())).start().waitFor();
        Eventually.gets(() -> Files.readString(node.logFile()).contains("loaded gateway.tls.cert"));

        ClientOptions own = options()
                .certificate(
                        NodeTls.write(certificate.getCertificatePEM()), NodeTls.write(certificate.getPrivateKeyPEM()))
                .build();
        try (SluiceClient client = SluiceClient.connect(own)) {
            client.publisher("jobs").publish("mail", Message.of("hello")).get(60, TimeUnit.SECONDS);
        }
        assertThatThrownBy(
                        () -> SluiceClient.connect(options().key("certificate").build()))
                .hasMessageContaining("not right");
    }

    @Test
    void httpAndWebSocketTakeBothButNoCertificateForAnotherSite() throws Exception {
        for (String secret : List.of("", authority.token("app", 600))) {
            String basic =
                    "Basic " + Base64.getEncoder().encodeToString(("acme:" + secret).getBytes(StandardCharsets.UTF_8));
            assertThat(send("POST", "/messages/publish", "{\"queue\":\"jobs/mail\",\"body\":\"a\"}", basic))
                    .isEqualTo(200);
            assertThat(greet(secret, node.http())).contains("connected");
        }
        assertThat(greet("", "https://localhost:1")).contains("UNAUTHENTICATED");
    }

    private static ClientOptions.Builder options() {
        return ClientOptions.builder()
                .seeds(node.tcp())
                .tenant("acme")
                .tls(NodeTls.CA_FILE)
                .connectTimeoutMs(60_000);
    }

    private static int send(String method, String path, String body, String authorization) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.http() + path))
                .headers("Authorization", authorization, "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static String greet(String key, String origin) throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                answer.complete(text.toString());
                socket.abort();
                return null;
            }
        };
        WebSocket socket = http.newWebSocketBuilder()
                .subprotocols("sluice.v1.json")
                .header("Origin", origin)
                .buildAsync(URI.create(node.ws()), listener)
                .get();
        var unused = socket.sendText(
                JsonObject.of("op", "connect", "tenant", "acme", "key", key).encode(), true);
        return answer.get(60, TimeUnit.SECONDS);
    }
}
