package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Target;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The protocol of Vert.x's TCP bridge, with {@code confirm: reply} and {@code ack: reply}. */
final class EventBusClient implements Client {
    private final Door door;
    private final Socket socket;
    private final BlockingQueue<JsonObject> received = new LinkedBlockingQueue<>();
    private final Deque<JsonObject> deliveries = new ArrayDeque<>();
    private String registered = "";
    private int lastId;

    EventBusClient(Door door) throws IOException {
        this.door = door;
        URI address = URI.create("tcp://" + door.nodes().node(door.node()).tcp());
        socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        new Thread(this::listen, "event-bus-client").start();
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        String replyAddress = "confirm-" + ++lastId;
        send(
                JsonObject.of("type", "send", "address", target.toString(), "replyAddress", replyAddress, "body", body),
                JsonObject.of("confirm", "reply", "key", key, "content-type", "text/plain"));
        JsonObject answer;
        do {
            answer = await();
        } while (!replyAddress.equals(answer.getString("address")));
        return answer.getString("type").equals("message");
    }

    /** Only a refusal is answered, and it comes before the answer to a later ping. */
    @Override
    public void subscribe(Target target, String subscription) throws Exception {
        registered = target.toString();
        send(
                JsonObject.of("type", "register", "address", registered),
                JsonObject.of(
                        "ack",
                        "reply",
                        "prefetch",
                        PREFETCH,
                        "timeout",
                        LEASE_SECONDS * 1_000,
                        "subscription",
                        subscription));
        send(JsonObject.of("type", "ping"), new JsonObject());
        JsonObject answer;
        do {
            answer = await();
        } while (!answer.getString("type").equals("pong"));
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws Exception {
        while (deliveries.isEmpty()) {
            if (read(waitMs) == null) {
                return null;
            }
        }
        JsonObject got = deliveries.remove();
        return new Delivery(got.getString("body"), "", how -> {
            JsonObject reply = JsonObject.of("type", "send", "address", got.getString("replyAddress"));
            send(how == Settlement.ACK ? reply : reply.put("failureCode", 1), new JsonObject());
        });
    }

    private void send(JsonObject frame, JsonObject headers) throws IOException {
        byte[] bytes = frame.put(
                        "headers", headers.put("authorization", door.login().basic()))
                .encode()
                .getBytes(UTF_8);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(4 + bytes.length)
                        .putInt(bytes.length)
                        .put(bytes)
                        .array());
    }

    private JsonObject await() throws Exception {
        JsonObject frame = read(TIMEOUT_MS);
        if (frame == null) {
            throw new TimeoutException();
        }
        return frame;
    }

    private @Nullable JsonObject read(int waitMs) throws Exception {
        JsonObject frame = received.poll(waitMs, TimeUnit.MILLISECONDS);
        if (frame == null) {
            return null;
        }
        String address = frame.getString("address", registered);
        if (frame.getString("type").equals("err") && address.equals(registered)) {
            throw new IOException("refused or ended: " + frame);
        }
        if (frame.getString("type").equals("message") && address.equals(registered)) {
            deliveries.add(frame);
        }
        return frame;
    }

    private void listen() {
        try (DataInputStream in = new DataInputStream(socket.getInputStream())) {
            while (true) {
                received.add(new JsonObject(new String(in.readNBytes(in.readInt()), UTF_8)));
            }
        } catch (IOException | DecodeException e) {
            received.add(JsonObject.of("type", "err", "message", e.toString()));
        }
    }

    /** The protocol has no goodbye. */
    @Override
    public void close(boolean abruptly) throws IOException {
        socket.close();
    }
}
