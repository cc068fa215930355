package io.sluice.benchmark.chaos;

import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * One session in JSON over a WebSocket, as a script has it. What comes is handled on its event loop; everything else is
 * safe for any thread.
 */
final class JsonLine {
    private static final int HEARTBEAT_MS = 1_000;
    /** After which a node gives the session up. */
    static final int SILENCE_MS = HEARTBEAT_MS * 5 / 2;

    private static final int CONNECT_MS = 3_000;

    /** Vert.x closes a client that is no longer referred to, and its sockets with it. */
    private final WebSocketClient client;

    private final WebSocket socket;
    private volatile boolean closed;

    /** @throws IOException when the node does not take the session in time */
    JsonLine(Vertx vertx, String http, String tenant, String key, Consumer<JsonObject> received) throws IOException {
        URI node = URI.create(http);
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setHost(node.getHost())
                .setPort(node.getPort())
                .setURI("/ws")
                .setTimeout(CONNECT_MS)
                .setSubProtocols(List.of("sluice.v1.json"));
        client = vertx.createWebSocketClient();
        try {
            socket = client.connect(options)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2L * CONNECT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(http + " takes no WebSocket: " + e.getMessage(), e);
        }
        socket.textMessageHandler(text -> {
            // A node that was frozen may still answer when its client has gone on elsewhere.
            if (!closed) {
                received.accept(new JsonObject(text));
            }
        });
        socket.closeHandler(nothing -> closed = true);
        socket.exceptionHandler(lost -> closed = true);
        send(new JsonObject()
                .put("op", "connect")
                .put("tenant", tenant)
                .put("key", key)
                .put("client", "chaos-json"));
    }

    /** The body of a message, as the server writes it. */
    static ByteBuffer body(JsonObject message) {
        String binary = message.getString("bodyBase64");
        return ByteBuffer.wrap(
                binary != null
                        ? Base64.getDecoder().decode(binary)
                        : message.getString("body").getBytes(StandardCharsets.UTF_8));
    }

    boolean isClosed() {
        return closed || socket.isClosed();
    }

    void send(JsonObject message) {
        if (!isClosed()) {
            // What a lost connection swallows is found by its missing answer.
            var unused = socket.writeTextMessage(message.encode());
        }
    }

    void close() {
        closed = true;
        var unused = socket.close().eventually(client::close);
    }
}
