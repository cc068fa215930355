package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports the ignored fields of one JSON client's requests, and adds {@code warnings} to the messages that the client
 * gets. A field is reported when its request succeeds, so its warning is in that response. Any other warning is in the
 * next message.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class JsonWarnings {
    /** The limit for the warnings of one message, and for the fields that wait for the outcome of their requests. */
    static final int MAX_COUNT = 16;

    private final List<Awaited> awaited = new ArrayList<>();
    private final List<IgnoredSetting> unsent = new ArrayList<>();

    /** An ignored field whose request succeeds with a message that has this {@code op} and {@code id}. */
    private record Awaited(
            ClientConnection connection,
            IgnoredSetting field,
            String queue,
            String response,
            @Nullable Object id) {
        void report() {
            connection.reportIgnored(field, queue);
        }
    }

    /** Returns the op of the response to a successful request on a WebSocket, or null if there is no response. */
    static @Nullable String responseTo(String op) {
        return switch (op) {
            case "connect" -> "connected";
            case "openProducer" -> "producerOpened";
            case "publish", "transaction", "schedule", "prepare", "replace", "repeat" -> "confirm";
            case "subscribe", "resumeConsumer" -> "subscribed";
            case "receive" -> "received";
            case "settleReceipts" -> "receiptsSettled";
            case "openReplies" -> "repliesOpened";
            case "cancel", "commit", "rollBack", "makeDue", "pauseSchedule", "resumeSchedule" -> "decided";
            case "listScheduled", "listPrepared", "checkPrepared", "listSchedules" -> "deferredListed";
            default -> null;
        };
    }

    /** Returns the queue that a request names, or an empty text. Unlike a read of the field, it records no problem. */
    static String queueOf(JsonFields request) {
        return request.value("queue") instanceof String queue && queue.length() <= QueueAddress.MAX_CHARS ? queue : "";
    }

    /**
     * Remembers the ignored fields of a request until its outcome. Call it before the request is served. Over the
     * limit, the oldest fields are reported at once.
     */
    void await(ClientConnection connection, List<IgnoredSetting> ignored, JsonFields request, String response) {
        // The response to connect never has an id.
        Object id = response.equals("connected") ? null : request.id();
        for (IgnoredSetting field : ignored) {
            if (awaited.size() == MAX_COUNT) {
                awaited.remove(0).report();
            }
            awaited.add(new Awaited(connection, field, queueOf(request), response, id));
        }
    }

    /** Notes a setting that was just reported, so that the next message has its warning. */
    void reported(IgnoredSetting setting) {
        if (unsent.size() < MAX_COUNT && !unsent.contains(setting)) {
            unsent.add(setting);
        }
    }

    /** Concludes the request to which a message of the WebSocket responds, and adds the unsent warnings to it. */
    void sending(JsonObject message) {
        if (!awaited.isEmpty()) {
            conclude(message.getString("op"), message.getValue("id"));
        }
        addTo(message);
    }

    private void conclude(String op, @Nullable Object id) {
        boolean failed = op.equals("error") || op.equals("reject");
        List<Awaited> done = awaited.stream()
                .filter(each -> Objects.equals(each.id, id) && (failed || each.response.equals(op)))
                .toList();
        awaited.removeAll(done);
        if (!failed) {
            done.forEach(Awaited::report);
        }
    }

    /** Moves the unsent warnings into the message. */
    void addTo(JsonObject message) {
        if (!unsent.isEmpty()) {
            JsonArray warnings = new JsonArray();
            unsent.forEach(setting -> warnings.add(setting.warning()));
            message.put("warnings", warnings);
            unsent.clear();
        }
    }
}
