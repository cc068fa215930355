package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A consumer that speaks JSON over a WebSocket and ends with its connection. */
final class JsonLife implements Life {
    /** As for a Java client, and until its node misses its heartbeats. */
    static final Grace GRACE = JavaLife.GRACE.and(JsonLine.SILENCE_MS);

    private static final int PREFETCH = 100;

    private final Vertx vertx = Stage.vertx();
    private final Decisions decisions;
    private final JsonLine line;
    /** Whether a message that goes back takes those behind it of its key along. */
    private final boolean ordered;
    /** By key, the number of the last nack that returned a message of it. */
    private final Map<String, Integer> returned = new HashMap<>();
    /** Nacks by their numbers, until a delivery says that they are applied. */
    private final ConcurrentNavigableMap<Integer, CompletableFuture<Void>> unapplied = new ConcurrentSkipListMap<>();

    private int settlements;
    private volatile boolean ended;

    JsonLife(Stage stage, Feeder.Where where, Decisions decisions) {
        this.decisions = decisions;
        this.ordered = where.byKey();
        try {
            line = stage.json(vertx, where, this::received);
        } catch (IOException e) {
            vertx.close();
            throw new UncheckedIOException(e);
        }
        line.send(new JsonObject()
                .put("op", "subscribe")
                .put("id", 1)
                .put("queue", where.queue())
                .put("subscription", where.subscription())
                .put("prefetch", PREFETCH));
    }

    private void received(JsonObject message) {
        switch (message.getString("op")) {
            case "deliver" -> {
                Map<Integer, CompletableFuture<Void>> applied = unapplied.headMap(message.getInteger("settled"), true);
                applied.values().forEach(nack -> nack.complete(null));
                applied.clear();
                if (!wentBack(message)) {
                    decisions.take(new OfJson(message));
                }
            }
            case "error", "unsubscribed", "goaway", "closed" -> ended = true;
            default -> {}
        }
    }

    /** Whether it was on its way when one before it of its key was returned, and was returned with it. */
    private synchronized boolean wentBack(JsonObject message) {
        return message.getInteger("settled") < returned.getOrDefault(message.getString("key", ""), 0);
    }

    /** The server counts them in the order in which they are sent. */
    private synchronized void settle(JsonObject settlement) {
        line.send(settlement);
        settlements++;
    }

    private synchronized CompletableFuture<Void> giveBack(JsonObject settlement, String key) {
        settle(settlement);
        if (ordered && !key.isEmpty()) {
            returned.put(key, settlements);
        }
        return unapplied.computeIfAbsent(settlements, number -> new CompletableFuture<>());
    }

    private final class OfJson implements Taken {
        private final JsonObject message;

        OfJson(JsonObject message) {
            this.message = message;
        }

        @Override
        public Turnout.Role taker() {
            return Turnout.Role.JSON_CONSUMER;
        }

        @Override
        public ByteBuffer body() {
            return JsonLine.body(message);
        }

        @Override
        public String key() {
            return message.getString("key", "");
        }

        @Override
        public int deliveryCount() {
            return message.getInteger("deliveryCount");
        }

        private JsonObject settlement(String op) {
            return new JsonObject()
                    .put("op", op)
                    .put("consumer", message.getInteger("consumer"))
                    .put("tags", new JsonArray().add(message.getLong("tag")));
        }

        @Override
        public CompletableFuture<Void> ack() {
            settle(settlement("ack"));
            return CompletableFuture.failedFuture(
                    new SluiceException(ErrorCode.UNAVAILABLE, "a JSON client is not told that its ack was applied"));
        }

        @Override
        public CompletableFuture<Void> giveBack(int delayMs) {
            return JsonLife.this.giveBack(
                    settlement("nack").put("requeue", true).put("delayMs", delayMs), key());
        }

        @Override
        public void discard() {
            settle(settlement("nack").put("requeue", false));
        }
    }

    @Override
    public boolean isAlive() {
        return !ended && !line.isClosed();
    }

    @Override
    public void kill() {
        decisions.end(GRACE);
        vertx.close();
    }

    @Override
    public void end() {
        line.send(new JsonObject().put("op", "close"));
        decisions.end(Custody.IF_NODE_FAILS);
        line.close();
        vertx.close();
    }
}
