package io.sluice.benchmark.limits;

import io.sluice.benchmark.load.RateLimitedTenant;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client of the JSON subprotocol that keeps so many messages under way, and tries again when it is told to. */
final class JsonPublisher implements AutoCloseable {
    private static final int UNDER_WAY = 500;
    private static final int WAIT_S = 30;

    private final RateLimitedTenant target;
    private final WebSocketClient client;
    private final WebSocket socket;

    JsonPublisher(RateLimitedTenant target, int number) throws Exception {
        this.target = target;
        this.client = target.vertx().createWebSocketClient();
        this.socket = client.webSocket()
                .textMessageHandler(text -> on(new JsonObject(text)))
                .connect(new WebSocketConnectOptions()
                        .setAbsoluteURI(target.node(number).ws())
                        .setSubProtocols(List.of("sluice.v1.json")))
                .toCompletionStage()
                .toCompletableFuture()
                .get(WAIT_S, TimeUnit.SECONDS);
        send("connect", new JsonObject().put("tenant", target.tenant()).put("key", target.key()));
    }

    private void send(String op, JsonObject fields) {
        socket.writeTextMessage(fields.put("op", op).encode());
    }

    private void on(JsonObject answer) {
        switch (answer.getString("op")) {
            case "connected" -> {
                for (int i = 0; i < UNDER_WAY; i++) {
                    publish();
                }
            }
            case "confirm" -> {
                target.confirmed().increment();
                publish();
            }
            case "reject" -> {
                target.refused().increment();
                target.vertx().setTimer(Math.max(1, answer.getInteger("retryAfterMs", 1)), timer -> publish());
            }
            default -> {}
        }
    }

    private void publish() {
        if (!socket.isClosed()) {
            send("publish", new JsonObject().put("queue", "bench/q").put("body", "m"));
        }
    }

    @Override
    public void close() throws Exception {
        client.close().toCompletionStage().toCompletableFuture().get(WAIT_S, TimeUnit.SECONDS);
    }
}
