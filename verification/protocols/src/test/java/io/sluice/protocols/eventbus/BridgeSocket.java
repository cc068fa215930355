package io.sluice.protocols.eventbus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A connection to an event-bus bridge that sends whatever it is given, and keeps the frames that come. */
public final class BridgeSocket implements AutoCloseable {
    /** Stands for the end of the connection among the frames. */
    static final JsonObject CLOSED = JsonObject.of("type", "(closed)");

    private static final int PATIENCE_MS = 20_000;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final BlockingQueue<JsonObject> frames = new LinkedBlockingQueue<>();
    private final Wire wire;
    private Socket socket;
    private WebSocket webSocket;

    /** The ways to a bridge. */
    public enum Wire {
        TCP,
        WEBSOCKET,
        SOCKJS;

        public int port(Account account) {
            return this == TCP ? URI.create("tcp://" + account.node().tcp()).getPort() : account.httpPort();
        }
    }

    public BridgeSocket(Wire wire, int port) throws IOException {
        this.wire = wire;
        if (wire == Wire.TCP) {
            socket = new Socket(Account.HOST, port);
            socket.setTcpNoDelay(true);
            new Thread(this::read, "bridge-socket").start();
        } else {
            String session = wire == Wire.SOCKJS ? "000/" + UUID.randomUUID() + "/" : "";
            URI url = URI.create("ws://" + Account.HOST + ":" + port + "/eventbus/" + session + "websocket");
            webSocket =
                    HTTP.newWebSocketBuilder().buildAsync(url, new Listener()).join();
        }
    }

    /** The value of the header {@code authorization}. */
    public static String login(String tenant, String key) {
        return "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(UTF_8));
    }

    /** A frame with headers, which are given as names and values. */
    public static JsonObject frame(String type, String address, Object... headers) {
        JsonObject named = new JsonObject();
        for (int i = 0; i < headers.length; i += 2) {
            named.put((String) headers[i], headers[i + 1]);
        }
        return JsonObject.of("type", type, "address", address, "headers", named);
    }

    public void send(JsonObject frame) throws IOException {
        send(frame.encode());
    }

    /** Sends the text as one frame. */
    void send(String text) throws IOException {
        if (wire == Wire.TCP) {
            byte[] bytes = text.getBytes(UTF_8);
            write(ByteBuffer.allocate(4 + bytes.length)
                    .putInt(bytes.length)
                    .put(bytes)
                    .array());
        } else {
            await(webSocket.sendText(wire == Wire.SOCKJS ? JsonArray.of(text).encode() : text, true));
        }
    }

    /** Sends bytes without the bridge's framing; on a WebSocket as one binary message. */
    void write(byte[] bytes) throws IOException {
        if (wire == Wire.TCP) {
            socket.getOutputStream().write(bytes);
        } else {
            await(webSocket.sendBinary(ByteBuffer.wrap(bytes), true));
        }
    }

    private static void await(CompletionStage<?> sent) throws IOException {
        try {
            sent.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    public JsonObject next() throws InterruptedException {
        JsonObject frame = poll(PATIENCE_MS);
        assertThat(frame).as("the next frame over %s", wire).isNotNull();
        return frame;
    }

    /** Returns null if no frame comes. */
    JsonObject poll(int waitMs) throws InterruptedException {
        return frames.poll(waitMs, TimeUnit.MILLISECONDS);
    }

    /** Ends the connection without a goodbye. */
    @Override
    public void close() throws IOException {
        if (wire == Wire.TCP) {
            socket.close();
        } else {
            webSocket.abort();
        }
    }

    private void read() {
        try (DataInputStream in = new DataInputStream(socket.getInputStream())) {
            while (true) {
                frames.add(new JsonObject(new String(in.readNBytes(in.readInt()), UTF_8)));
            }
        } catch (IOException e) {
            frames.add(CLOSED);
        }
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last && wire == Wire.WEBSOCKET) {
                frames.add(new JsonObject(text.toString()));
            } else if (last && text.charAt(0) == 'a') {
                new JsonArray(text.substring(1)).forEach(each -> frames.add(new JsonObject((String) each)));
            }
            if (last) {
                text.setLength(0);
            }
            from.request(1);
            return null;
        }

        /** Vert.x writes binary messages to a plain WebSocket. */
        @Override
        public CompletionStage<?> onBinary(WebSocket from, ByteBuffer part, boolean last) {
            return onText(from, UTF_8.decode(part), last);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            frames.add(CLOSED);
            return null;
        }

        @Override
        public void onError(WebSocket from, Throwable error) {
            frames.add(CLOSED);
        }
    }
}
