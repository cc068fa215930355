package io.sluice.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.GatewayVertx;
import io.sluice.gateway.testkit.TestGateway;
import io.sluice.gateway.testkit.TestSettings;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxTest;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A protocol that knows the gateway's SPI only, over real sockets. */
@VertxTest
final class LineProtocolIT {
    private static final int PATIENCE_MS = 20_000;

    private TestGateway node;

    @BeforeEach
    void start(@ProvidedBy(GatewayVertx.class) Vertx vertx) throws Exception {
        node = new TestGateway(vertx, TestSettings.plain(), 2, List.of(new LineProtocol()));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private final class Client implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader in;

        Client() throws Exception {
            socket = new Socket("127.0.0.1", node.gateway.tcpPort("lines"));
            socket.setSoTimeout(PATIENCE_MS);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        }

        String ask(String line) throws Exception {
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            return in.readLine();
        }

        @Override
        public void close() throws Exception {
            socket.close();
        }
    }

    private URI uri(String key, String queue) {
        String query = "tenant=beta&key=" + key + "&queue=" + queue;
        return URI.create("http://127.0.0.1:" + node.gateway.httpPort() + "/lines?" + query);
    }

    private HttpResponse<String> post(String key, String queue, String text) throws Exception {
        return send(HttpRequest.newBuilder(uri(key, queue))
                .POST(HttpRequest.BodyPublishers.ofString(text))
                .build());
    }

    private static HttpResponse<String> send(HttpRequest request) throws Exception {
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void logsInPublishesAndConsumes() throws Exception {
        try (Client client = new Client()) {
            assertThat(client.ask("login acme key-of-acme")).isEqualTo("welcome");
            assertThat(client.ask("publish orders/created hello world")).isEqualTo("stored hello world");
            assertThat(client.ask("consume orders/created")).isEqualTo("consuming");
            assertThat(client.in.readLine()).isEqualTo("message hello world");
        }
    }

    @Test
    void wrongKeyIsRefusedAndTheSocketClosed() throws Exception {
        try (Client client = new Client()) {
            assertThat(client.ask("login acme guessed")).isEqualTo("error UNAUTHENTICATED");
            assertThat(client.in.readLine()).isNull();
        }
    }

    /** The protocol expects a queue and a text, and does not look whether they are there. */
    @Test
    void bugInAProtocolEndsOneConnection() throws Exception {
        try (Client other = new Client();
                Client client = new Client()) {
            assertThat(other.ask("login acme key-of-acme")).isEqualTo("welcome");
            assertThat(client.ask("login acme key-of-acme")).isEqualTo("welcome");
            assertThat(client.ask("publish")).isNull();
            assertThat(other.ask("publish orders/paid bill")).isEqualTo("stored bill");
        }
    }

    @Test
    void httpRequestPublishesWhatASocketConsumes() throws Exception {
        assertThat(post("key-of-beta", "orders/paid", "bill").body()).isEqualTo("stored");
        try (Client client = new Client()) {
            assertThat(client.ask("login beta key-of-beta")).isEqualTo("welcome");
            assertThat(client.ask("consume orders/paid")).isEqualTo("consuming");
            assertThat(client.in.readLine()).isEqualTo("message bill");
        }
    }

    @Test
    void httpRequestWithAWrongKeyIsRefused() throws Exception {
        assertThat(post("guessed", "orders/paid", "bill").statusCode()).isEqualTo(403);
    }

    @Test
    void largeBodyIsRefusedWhetherItsSizeIsToldOrNot() throws Exception {
        String large = "x".repeat(LineProtocol.MAX_BODY_BYTES + 1);
        assertThat(post("key-of-beta", "orders/paid", large).statusCode()).isEqualTo(413);
        HttpRequest chunked = HttpRequest.newBuilder(uri("key-of-beta", "orders/paid"))
                .POST(HttpRequest.BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(large.getBytes(StandardCharsets.UTF_8))))
                .build();
        assertThat(send(chunked).statusCode()).isEqualTo(413);
    }
}
