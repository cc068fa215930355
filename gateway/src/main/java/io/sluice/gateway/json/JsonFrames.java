package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.JsonBody;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.frame.GroupPartitions;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Received;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds the JSON objects that a session sends to its client. Stateless. */
final class JsonFrames {
    private JsonFrames() {}

    static JsonObject op(String op, @Nullable Object id) {
        JsonObject json = new JsonObject().put("op", op);
        return id == null ? json : json.put("id", id);
    }

    static JsonObject refused(String op, @Nullable Object id, ErrorCode code, String message) {
        return op(op, id).put("code", code.name()).put("message", message);
    }

    /** Adds a producer's group and name to a response. */
    static JsonObject of(ProducerName producer, JsonObject json) {
        return json.put("group", producer.group()).put("producer", producer.name());
    }

    /** @param op {@code reject} for a publish that was not stored, {@code error} for another request */
    static JsonObject refused(String op, @Nullable Object id, Refusal refusal) {
        JsonObject json = refused(op, id, refusal.code, refusal.reason);
        return refusal.retryAfterMs == 0 ? json : json.put("retryAfterMs", refusal.retryAfterMs);
    }

    static JsonObject connected(ClientLink.Welcome connected, boolean resumable) {
        JsonObject json = op("connected", null)
                .put("node", connected.node())
                .put("session", connected.session())
                .put("features", connected.features())
                .put("setPrefetch", true)
                .put("maxMessageBytes", connected.maxMessageBytes())
                .put("maxTextBytes", connected.maxFrameBytes())
                .put("heartbeatMs", connected.heartbeatMs());
        return resumable ? json.put("resumeToken", base64(connected.resumeToken())) : json;
    }

    static JsonObject partitions(String group, List<GroupPartitions.Divided> divided) {
        JsonArray queues = new JsonArray();
        for (GroupPartitions.Divided each : divided) {
            queues.add(new JsonObject()
                    .put("queue", each.queue())
                    .put("partitions", each.partitioner().count())
                    .put("orderHeader", each.partitioner().orderHeader())
                    .put("idHeader", each.partitioner().idHeader())
                    .put("neutralKey", each.partitioner().neutralKey()));
        }
        return op("partitions", null).put("group", group).put("queues", queues);
    }

    /** Builds one object for each message of the run. */
    static void deliveries(ConsumerListener.Run deliver, String queue, Consumer<JsonObject> each) {
        ByteBuffer messages = deliver.messages();
        int position = messages.position();
        for (int i = 0; i < deliver.count(); i++) {
            JsonObject json = op("deliver", null)
                    .put("consumer", deliver.handle())
                    .put("tag", deliver.firstTag() + i)
                    .put("deliveryCount", deliver.deliveryCount())
                    .put("settled", deliver.settledCount())
                    .put("queue", queue)
                    .put("timestampMs", deliver.timestampMs());
            if (deliver.firstOffset() != 0) {
                json.put("offset", deliver.firstOffset() + i);
            }
            if (deliver.partition() != 0 || deliver.partitionTag() != 0) {
                json.put("partition", deliver.partition());
            }
            if (deliver.partitionTag() != 0) {
                json.put("partitionTag", deliver.partitionTag() + i);
            }
            if (deliver.deadLetter() != null) {
                json.put("deadLetter", deadLetter(deliver.deadLetter()));
            }
            message(messages, position, json);
            each.accept(json);
            position += MessageFormat.sizeBytes(messages, position);
        }
    }

    static JsonObject received(@Nullable Object id, String queue, Operations.Pulled received) {
        JsonArray messages = new JsonArray();
        for (Received.Item item : received.items()) {
            JsonObject json = new JsonObject()
                    .put("receipt", base64(item.receipt()))
                    .put("deliveryCount", item.deliveryCount())
                    .put("timestampMs", item.publishedMs())
                    .put("firstDeliveredMs", item.firstDeliveredMs());
            if (item.offset() != 0) {
                json.put("offset", item.offset());
            }
            if (received.partition() != 0) {
                json.put("partition", received.partition());
            }
            if (item.deadLetter() != null) {
                json.put("deadLetter", deadLetter(item.deadLetter()));
            }
            message(item.message(), item.message().position(), json);
            messages.add(json);
        }
        return op("received", id).put("queue", queue).put("messages", messages);
    }

    static JsonObject receiptsSettled(@Nullable Object id, List<ReceiptsSettled.State> settled) {
        JsonArray states = new JsonArray();
        settled.forEach(state -> states.add(state.name().toLowerCase(Locale.ROOT)));
        return op("receiptsSettled", id).put("states", states);
    }

    private static JsonObject deadLetter(DeadLetter letter) {
        JsonObject json = new JsonObject().put("queue", letter.queue());
        if (!letter.subscription().isEmpty()) {
            json.put("subscription", letter.subscription());
        }
        return json.put("reason", letter.reason().label())
                .put("deliveryCount", letter.deliveryCount())
                .put("failureCount", letter.failureCount())
                .put("timestampMs", letter.timestampMs());
    }

    static void message(ByteBuffer messages, int position, JsonObject json) {
        int flags = MessageFormat.flags(messages, position);
        if ((flags & MessageFormat.HAS_KEY) != 0) {
            json.put("key", MessageFormat.key(messages, position));
        }
        Map<String, String> headers = MessageReader.headers(messages, position);
        if (!headers.isEmpty()) {
            JsonObject fields = new JsonObject();
            headers.forEach(fields::put);
            json.put("headers", fields);
        }
        if ((flags & MessageFormat.HAS_PRIORITY) != 0) {
            json.put("priority", MessageFormat.priority(messages, position));
        }
        body(messages, position, flags, json);
    }

    private static void body(ByteBuffer messages, int position, int flags, JsonObject json) {
        byte[] body = MessageReader.body(messages, position);
        if ((flags & MessageFormat.COMPRESSED_LZ4) == 0) {
            JsonBody.write(body, json::put);
        } else {
            json.put("compression", "lz4")
                    .put("uncompressedBytes", MessageFormat.uncompressedBytes(messages, position));
            JsonBody.writeBytes(body, json::put);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
