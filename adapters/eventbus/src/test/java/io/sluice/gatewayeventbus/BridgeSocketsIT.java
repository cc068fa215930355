package io.sluice.gatewayeventbus;

import static io.sluice.gatewayeventbus.RigBridgeClient.basic;
import static io.sluice.gatewayeventbus.RigBridgeClient.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.ClientTransport;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gateway.testkit.SocketClient;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gateway.testkit.TestGateway;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Connected;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.DataInputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The three transports on real sockets. */
final class BridgeSocketsIT {
    private static final String QUERY = "?tenant=acme&key=key-of-acme";
    private static final String LOGIN = "'headers':{'authorization':'" + basic("acme", "key-of-acme") + "'}";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Vertx vertx =
            Vertx.builder().withTransport(ClientTransport.best()).build();
    private TestGateway node;

    @BeforeEach
    void start() throws Exception {
        FakeTenants directory = new FakeTenants();
        directory.version = FormatVersion.NEWEST;
        node = new TestGateway(vertx, TestSettings.plain(), 1, List.of(new EventBusProtocol(directory)));
        node.tenants.version = FormatVersion.NEWEST;
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
        vertx.close().await();
    }

    private final class Page implements WebSocket.Listener {
        final LinkedBlockingQueue<String> received = new LinkedBlockingQueue<>();
        final WebSocket socket;

        Page(String path) {
            socket =
                    HTTP.newWebSocketBuilder().buildAsync(uri("ws", path), this).join();
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
            return heard(from, text.toString());
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket from, ByteBuffer bytes, boolean last) {
            return heard(from, "binary " + UTF_8.decode(bytes));
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            return heard(from, "closed " + reason);
        }

        private CompletionStage<?> heard(WebSocket from, String text) {
            received.add(text);
            from.request(1);
            return null;
        }

        Page send(String text) {
            socket.sendText(text, true).join();
            return this;
        }

        String next() throws InterruptedException {
            String next = received.poll(20, TimeUnit.SECONDS);
            return "h".equals(next) ? next() : next;
        }
    }

    private URI uri(String scheme, String path) {
        return URI.create(scheme + "://127.0.0.1:" + node.gateway.httpPort() + path);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private HttpResponse<String> request(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri("http", path))
                .header("Origin", "https://shop.example")
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void tcpPortServesTheBridgeBesideTheBinaryProtocol() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", node.gateway.tcpPort());
                SocketClient binary = SocketClient.to(node.gateway.tcpPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(ByteBufUtil.getBytes(RigBridgeClient.encode("{}")));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(in.readNBytes(in.readInt())).asString(UTF_8).contains("missing_type");
            binary.send(TestClient.connect("acme")).next(Connected.class);
        }
    }

    @Test
    void sendsOfClientsThatHangUpAtOnceReachASockJsHandler() throws Exception {
        int count = 10;
        for (int i = 0; i < count; i++) {
            try (Socket socket = new Socket("127.0.0.1", node.gateway.tcpPort())) {
                String send = frame("send", "orders/created", "'body':'a\\'é'", LOGIN);
                socket.getOutputStream().write(ByteBufUtil.getBytes(RigBridgeClient.encode(send)));
            }
        }
        Page page = new Page("/eventbus/123/abcdefgh/websocket" + QUERY);
        assertThat(page.next()).isEqualTo("o");
        page.send("[]")
                .send(JsonArray.of(json("{'type':'ping'}"), json(frame("register", "orders/created")))
                        .encode());
        String expected = json("{'type':'rec','address':'orders/created','headers':{},'body':'a\\'é'}");
        for (int i = 0; i < count; i++) {
            assertThat(page.next()).isEqualTo("a" + JsonArray.of(expected).encode());
        }
        page.send("[1]");
        assertThat(page.next()).startsWith("a[").contains("bad_frame");
        assertThat(page.next()).startsWith("c[3000,");
        assertThat(page.next()).startsWith("closed bad_frame");
    }

    @Test
    void plainWebSocketAtThePathOfSockJsIsToldItsOwnPath() throws Exception {
        Page page = new Page("/eventbus?tenant=acme");
        assertThat(page.next()).startsWith(json("{'type':'err'")).contains("/eventbus/websocket");
        assertThat(page.next()).startsWith("closed not_found").contains("/eventbus/websocket");
    }

    @Test
    void webSocketIsAnsweredInTheKindOfItsMessages() throws Exception {
        Page page = new Page("/eventbus/websocket").send(json(frame("register", "orders/paid", LOGIN)));
        page.send(json(frame("send", "orders/paid", "'body':1")));
        assertThat(page.next()).startsWith(json("{'type':'rec'"));
        page.socket
                .sendBinary(UTF_8.encode(json(frame("send", "orders/secret"))), true)
                .join();
        assertThat(page.next()).startsWith("binary {").contains(json("'body':'access_denied'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"?tenant=acme&key=hunter2", "?key=hunter2", "?authorization=hunter2"})
    void wrongLoginInTheUrlIsRefusedAndNotQuoted(String query) throws Exception {
        Page page = new Page("/eventbus/websocket" + query);
        assertThat(page.next()).contains("unauthenticated").doesNotContain("hunter2");
        assertThat(page.next()).startsWith("closed unauthenticated");
    }

    @Test
    void otherPathsStillNeedASubprotocol() {
        Map.of("/ws", 400, "/eventbus/1/websocket", 404)
                .forEach((path, status) -> assertThatThrownBy(() -> new Page(path))
                        .cause()
                        .isInstanceOfSatisfying(
                                WebSocketHandshakeException.class,
                                refused -> assertThat(refused.getResponse().statusCode())
                                        .isEqualTo(status)));
    }

    @Test
    void pagesOfOtherOriginsLearnThatOnlyWebSocketsAreServed() throws Exception {
        HttpResponse<String> info = request("GET", "/eventbus/info?t=1");
        assertThat(new JsonObject(info.body()).getBoolean("websocket")).isTrue();
        for (HttpResponse<String> each : List.of(info, request("OPTIONS", "/eventbus/info"))) {
            assertThat(each.headers().firstValue("Access-Control-Allow-Origin")).hasValue("https://shop.example");
            assertThat(each.headers().firstValue("Access-Control-Allow-Credentials"))
                    .hasValue("true");
        }
        assertThat(request("POST", "/eventbus/1/a/xhr_streaming").body())
                .startsWith("c[3000,")
                .contains("WebSocket only", "connect again");
        assertThat(request("GET", "/eventbus/iframe.html").statusCode()).isEqualTo(404);
        assertThat(request("GET", "/eventbusy").body()).startsWith("routes");
    }

    @ParameterizedTest
    @CsvSource({"00000000,frame length is 0", "00010000,frame length is 65536", "0d0a,no CONNECT within"})
    void clientWithFewerThanFiveBytesGetsTheErrorOfTheBinaryProtocol(String hex, String error) throws Exception {
        if (hex.length() < 8) {
            node.close();
            node = new TestGateway(
                    vertx, TestSettings.impatient("", ""), 1, List.of(new EventBusProtocol(new FakeTenants())));
        }
        try (Socket socket = new Socket("127.0.0.1", node.gateway.tcpPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(HexFormat.of().parseHex(hex));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(in.readNBytes(in.readInt())).asString(UTF_8).contains(error);
        }
    }
}
