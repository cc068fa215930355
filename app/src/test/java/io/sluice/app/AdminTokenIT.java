package io.sluice.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a change of {@code admin.tokenFile} does at the ports of a running node. */
@Timeout(120)
class AdminTokenIT {
    private static final String OLD = "sla_old-0123456789abcdef";
    private static final String NEW = "even.with.dots-it-is-no-jwt";
    private static final int OPERATORS_CONNECTIONS = 64;

    @TempDir
    Path dir;

    private final List<Socket> sockets = new ArrayList<>();
    private Node node;
    private int operators;
    private int clients;

    @BeforeEach
    void start() throws Exception {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            operators = free.getLocalPort();
        }
        Map<String, String> environment = Map.of(
                "SLUICE_NODE_DATA", dir.resolve("data").toString(),
                "SLUICE_ADMIN_TOKEN_FILE",
                        Files.writeString(dir.resolve("tokens"), OLD).toString(),
                "SLUICE_ADMIN_HOST", "127.0.0.1",
                "SLUICE_ADMIN_PORT", String.valueOf(operators),
                "SLUICE_ADMIN_SIGN_ON_AT_GATEWAY", "true");
        List<String> flags = List.of("--tcp-port=0", "--http-port=0", "--raft-port=0", "--log-shards=1");
        node = Node.start(new ConfigLoader().load(null, environment, flags, ProcessResources.ofHeap(512L << 20)));
        JsonObject ready = new JsonObject(node.readyLine().substring("ready ".length()));
        clients = URI.create(ready.getString("http")).getPort();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        node.close();
    }

    @Test
    void everyPathFollowsTheFileAndTheStatusShowsTheUse() throws Exception {
        assertThat(get(operators, "/v1/session", NEW)).contains(" 401 ");
        change(OLD, NEW);
        assertThat(get(clients, "/v1/session", NEW)).as("never at that port").contains(" 404 ");
        List<JsonObject> before = status(OLD);
        assertThat(before).extracting(row -> row.getString("lastUsed") == null).containsExactly(false, true);

        Instant scraped = Instant.ofEpochMilli(System.currentTimeMillis());
        assertThat(get(operators, "/metrics", NEW)).contains(" 200 ");
        assertThat(status(OLD).get(1).getInstant("lastUsed")).isAfterOrEqualTo(scraped);

        change("");
        assertThat(status(OLD))
                .hasSize(2)
                .allMatch(row -> row.getString("fileProblem").contains("is empty"));

        change(NEW);
        for (String path : List.of("/v1/session", "/metrics", "/api/overview")) {
            assertThat(get(operators, path, OLD)).as(path).contains(" 401 ");
        }
        assertThat(status(NEW)).map(row -> row.copy().putNull("lastUsed")).containsExactly(before.get(1));
        assertThat(dir.resolve("data/admin.token")).doesNotExist();
    }

    @Test
    void aRunningRequestEndsWithItsTokenAndOnlyThen() throws Exception {
        change(OLD, NEW);
        Socket removed = beginUpload(OLD);
        Socket kept = beginUpload(NEW);
        Instant asked = Instant.ofEpochMilli(System.currentTimeMillis());
        assertThat(status(NEW).get(0).getInstant("lastUsed")).isAfterOrEqualTo(asked);
        change(NEW);

        assertThat(removed.getInputStream().read()).isEqualTo(-1);
        kept.getOutputStream().write("{}".getBytes(US_ASCII));
        assertThat(response(kept)).contains(" 201 ");
    }

    @Test
    void theConnectionsOfARemovedTokenDoNotLockTheOperatorOut() throws Exception {
        for (int i = 0; i < OPERATORS_CONNECTIONS; i++) {
            assertThat(response(send(connect(operators), "GET /v1/session", OLD, "")))
                    .contains(" 200 ");
        }
        change(NEW);
        assertThat(response(send(sockets.get(0), "GET /v1/session", OLD, ""))).contains(" 401 ");

        assertThat(get(operators, "/v1/session", NEW)).contains(" 200 ");
    }

    private void change(String... tokens) throws IOException {
        Files.write(dir.resolve("tokens"), List.of(tokens));
        node.reload();
    }

    private List<JsonObject> status(String token) throws IOException {
        String response = get(operators, "/v1/cluster", token);
        assertThat(response).contains(" 200 ").doesNotContain(OLD, NEW);
        return new JsonObject(response.substring(response.indexOf('{')))
                .getJsonArray("adminTokens").stream()
                        .map(JsonObject.class::cast)
                        .toList();
    }

    /** Returns once the node has accepted the token, and waits for the body. */
    private Socket beginUpload(String token) throws IOException {
        String headers = "Content-Type: application/json\r\nContent-Length: 2\r\nExpect: 100-continue\r\n";
        Socket socket = send(connect(operators), "PUT /v1/tenants/acme", token, headers);
        assertThat(response(socket)).contains(" 100 ");
        return socket;
    }

    private String get(int port, String path, String token) throws IOException {
        try (Socket socket = connect(port)) {
            return response(send(socket, "GET " + path, token, ""));
        }
    }

    private Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static Socket send(Socket socket, String request, String token, String headers) throws IOException {
        String head = request + " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + token + "\r\n" + headers + "\r\n";
        socket.getOutputStream().write(head.getBytes(US_ASCII));
        return socket;
    }

    /** The status line, followed by the body if that is JSON. */
    private static String response(Socket socket) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        StringBuilder response = new StringBuilder(String.valueOf(in.readLine()));
        int length = 0;
        boolean json = false;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            json |= line.contains("json");
            if (line.regionMatches(true, 0, "Content-Length:", 0, 15)) {
                length = Integer.parseInt(line.substring(15).strip());
            }
        }
        for (int i = 0; json && i < length; i++) {
            response.append((char) in.read());
        }
        return response.toString();
    }
}
