package io.sluice.mixed.clients;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import io.sluice.protocol.SubscriptionMode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The JSON protocol on a WebSocket. */
final class JsonClient implements Client {
    /** Well within the grace of 5 s. */
    private static final long PROMPT_NS = TimeUnit.SECONDS.toNanos(2);

    private final Door door;
    private final Deque<JsonObject> deliveries = new ArrayDeque<>();
    private BlockingQueue<JsonObject> received;
    private WebSocket socket;
    private String resumeToken = "";
    private JsonArray partitionTags = new JsonArray();
    private JsonObject subscription = new JsonObject();
    private SubscriptionMode mode = SubscriptionMode.DEFAULT;
    private JsonObject subscribed = new JsonObject();
    private long lastTag;
    private int lastId;
    private int priority;

    JsonClient(Door door) throws Exception {
        this.door = door;
        connect();
    }

    private void connect() throws Exception {
        received = new LinkedBlockingQueue<>();
        socket = door.nodes()
                .webSocket()
                .subprotocols("sluice.v1.json")
                .buildAsync(URI.create(door.nodes().node(door.node()).ws()), new Listener(received))
                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        send(JsonObject.of(
                        "op",
                        "connect",
                        "tenant",
                        door.login().tenant(),
                        "key",
                        door.login().secret())
                .put("resumeToken", resumeToken)
                .put("partitions", true));
        resumeToken = await(frame -> frame.getString("op").equals("connected")).getString("resumeToken");
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        return ask(JsonObject.of("op", "publish", "queue", target.toString(), "key", key, "body", body))
                .getString("op")
                .equals("confirm");
    }

    @Override
    public void setMode(SubscriptionMode wanted) {
        mode = wanted;
    }

    @Override
    public void setPriority(int wanted) {
        priority = wanted;
    }

    @Override
    public void subscribe(Target target, String name) throws Exception {
        subscription = JsonObject.of("op", "subscribe", "queue", target.toString(), "prefetch", PREFETCH)
                .put("priority", priority);
        if (!name.isEmpty()) {
            subscription.put("subscription", name).put("durable", true).put("mode", mode.text());
        }
        if (!open(subscription)) {
            throw new IOException("refused: " + subscribed);
        }
    }

    private boolean open(JsonObject request) throws Exception {
        partitionTags = new JsonArray();
        subscribed = ask(request);
        return subscribed.getString("op").equals("subscribed");
    }

    /** Only a refusal has an answer, which comes before that of the heartbeat. */
    @Override
    public boolean setPrefetch(int count, int bytes) throws Exception {
        int id = ++lastId;
        send(JsonObject.of("op", "setPrefetch", "id", id, "prefetch", count, "prefetchBytes", bytes)
                .put("consumer", subscribed.getValue("consumer")));
        send(JsonObject.of("op", "heartbeat", "id", id));
        JsonObject answer = await(frame -> frame.getInteger("id", 0) == id);
        if (answer.getString("code", "").equals("BAD_FRAME")) {
            throw new Finding(Finding.Rule.NODES, "a node does not understand setPrefetch: " + answer);
        }
        return answer.getString("op").equals("heartbeat");
    }

    /** As Sluice's clients do, it subscribes again if its consumer is gone, while the application works on. */
    @Override
    public boolean resume() throws Exception {
        ask(JsonObject.of("op", "heartbeat"));
        long startNs = System.nanoTime();
        socket.abort();
        connect();
        JsonObject request = subscription
                .copy()
                .put("op", "resumeConsumer")
                .put("lastTag", lastTag)
                .put("received", partitionTags);
        if (!open(request.put("consumerId", subscribed.getString("consumerId", "0")))) {
            deliveries.clear();
            lastTag = 0;
            return open(subscription) && System.nanoTime() - startNs < PROMPT_NS;
        }
        return true;
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws Exception {
        while (deliveries.isEmpty()) {
            if (read(waitMs) == null) {
                return null;
            }
        }
        JsonObject got = deliveries.remove();
        return new Delivery(got.getString("body", ""), "", how -> {
            // The tags of a former consumer name other messages now.
            if (!Objects.equals(got.getString("of"), subscribed.getString("consumerId"))) {
                return;
            }
            send(JsonObject.of("op", how == Settlement.ACK ? "ack" : "nack", "tags", List.of(got.getLong("tag")))
                    .put("consumer", subscribed.getValue("consumer"))
                    .put("requeue", how == Settlement.REQUEUE)
                    .put("reason", how == Settlement.ACK ? null : "it failed over JSON"));
        });
    }

    private JsonObject ask(JsonObject request) throws Exception {
        int id = ++lastId;
        send(request.copy().put("id", id));
        return await(frame -> frame.getInteger("id", 0) == id);
    }

    private void send(JsonObject frame) throws Exception {
        socket.sendText(frame.encode(), true).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private JsonObject await(Predicate<JsonObject> wanted) throws Exception {
        for (JsonObject frame = read(TIMEOUT_MS); frame != null; frame = read(TIMEOUT_MS)) {
            if (wanted.test(frame)) {
                return frame;
            }
        }
        throw new TimeoutException();
    }

    private @Nullable JsonObject read(int waitMs) throws Exception {
        JsonObject frame = received.poll(waitMs, TimeUnit.MILLISECONDS);
        String op = frame == null ? "" : frame.getString("op");
        if (op.equals("deliver")) {
            lastTag = frame.getLong("tag");
            if (frame.containsKey("partitionTag")) {
                partitionTags.add(JsonObject.of(
                        "tag",
                        lastTag,
                        "partition",
                        frame.getInteger("partition", 0),
                        "partitionTag",
                        frame.getLong("partitionTag")));
            }
            deliveries.add(frame.put("of", subscribed.getString("consumerId")));
        } else if (op.equals("closed") || op.equals("unsubscribed")) {
            throw new IOException("ended: " + frame);
        }
        return frame;
    }

    @Override
    public void close(boolean abruptly) throws Exception {
        try {
            if (!abruptly && !socket.isInputClosed()) {
                send(JsonObject.of("op", "close"));
                await(frame -> false);
            }
        } finally {
            socket.abort();
        }
    }

    private static final class Listener implements WebSocket.Listener {
        private final BlockingQueue<JsonObject> frames;
        private final StringBuilder text = new StringBuilder();

        Listener(BlockingQueue<JsonObject> frames) {
            this.frames = frames;
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                frames.add(new JsonObject(text.toString()));
                text.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            frames.add(JsonObject.of("op", "closed"));
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            frames.add(JsonObject.of("op", "closed"));
        }
    }
}
