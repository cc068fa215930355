package io.sluice.cli.messages;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.terminal.CliException;
import io.sluice.client.Delivery;
import io.sluice.client.ReceivedMessage;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.JsonBody;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Messages as JSON objects with the fields of the WebSocket protocol: what {@code consume --json} prints,
 * {@code publish --json} takes.
 */
final class JsonMessages {
    private static final int USUAL_PRIORITY = 4;

    /** Facts of a delivery, which mean nothing to a publisher. */
    private static final Set<String> DELIVERED = Set.of(
            "timestampMs",
            "offset",
            "deliveryCount",
            "firstDeliveredMs",
            "receipt",
            "queue",
            "deadLetter",
            "lastFailure");

    private static final String FIELDS = "body or bodyBase64, key, headers, ttlMs, delayMs, priority";

    private JsonMessages() {}

    static byte[] write(ReceivedMessage message) {
        ObjectNode node = described(message.key(), message.headers());
        node.put("receipt", message.receipt().toString());
        node.put("timestampMs", message.timestampMs()).put("deliveryCount", message.deliveryCount());
        node.put("firstDeliveredMs", message.firstDeliveredMs());
        if (message.partition() != 0) {
            node.put("partition", message.partition());
        }
        if (message.offset() != 0) {
            node.put("offset", message.offset());
        }
        writeDeadLetter(message.deadLetter(), node);
        JsonBody.write(message.body(), node::put);
        return node.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static ObjectNode described(String key, Map<String, String> headers) {
        ObjectNode node = AdminApi.JSON.createObjectNode().put("key", key);
        ObjectNode shown = node.putObject("headers");
        headers.forEach(shown::put);
        LastFailure failure = LastFailure.of(headers);
        if (failure != null) {
            // As headers, they would be published again with the message.
            shown.remove(failure.headers().keySet());
            node.putObject("lastFailure")
                    .put("reason", failure.reason())
                    .put("timestampMs", failure.timestampMs())
                    .put("consumer", failure.consumer());
        }
        return node;
    }

    private static void writeDeadLetter(@Nullable DeadLetter letter, ObjectNode node) {
        if (letter != null) {
            ObjectNode from = node.putObject("deadLetter").put("queue", letter.queue());
            if (!letter.subscription().isEmpty()) {
                from.put("subscription", letter.subscription());
            }
            from.put("reason", letter.reason().label())
                    .put("deliveryCount", letter.deliveryCount())
                    .put("failureCount", letter.failureCount())
                    .put("timestampMs", letter.timestampMs());
        }
    }

    static byte[] write(Delivery delivery) {
        ObjectNode node = described(delivery.key(), delivery.headers());
        node.put("timestampMs", delivery.timestampMs()).put("deliveryCount", delivery.deliveryCount());
        if (delivery.partition() != 0) {
            node.put("partition", delivery.partition());
        }
        if (delivery.offset() != 0) {
            node.put("offset", delivery.offset());
        }
        writeDeadLetter(delivery.deadLetter(), node);
        if (delivery.ttlMs() > 0) {
            node.put("ttlMs", delivery.ttlMs());
        }
        if (delivery.priority() != USUAL_PRIORITY) {
            node.put("priority", delivery.priority());
        }
        JsonBody.write(delivery.body(), node::put);
        return node.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** @param defaults what holds for a message whose line does not say otherwise */
    static Message read(byte[] line, Message defaults) {
        JsonNode node = parse(line);
        if (!node.isObject()) {
            throw new CliException(
                    "not a JSON object; --json needs one object on each line, as `consume --json` prints" + " them");
        }
        if (node.has("body") == node.has("bodyBase64")) {
            throw new CliException("give one of body and bodyBase64");
        }
        Message message = defaults;
        for (Iterator<Map.Entry<String, JsonNode>> fields = node.fields(); fields.hasNext(); ) {
            Map.Entry<String, JsonNode> field = fields.next();
            message = with(message, field.getKey(), field.getValue());
        }
        return message;
    }

    private static JsonNode parse(byte[] line) {
        if (line.length > 0 && line[0] == '[') {
            throw new CliException(
                    "not a JSON object but an array: give one object on each line, as `jq -c '.[]'` does");
        }
        try {
            return StrictJson.read(line);
        } catch (JsonProcessingException e) {
            throw new CliException("not JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new CliException("not JSON: " + e.getMessage());
        }
    }

    private static Message with(Message message, String name, JsonNode value) {
        return switch (name) {
            case "body" -> body(message, text(name, value).getBytes(StandardCharsets.UTF_8));
            case "bodyBase64" -> body(message, base64(name, value));
            case "key" -> message.withKey(text(name, value));
            case "headers" -> message.withHeaders(headers(message, value));
            case "ttlMs" -> message.withTtlMs(number(name, value));
            case "delayMs" -> message.withDelayMs(number(name, value));
            case "priority" -> message.withPriority(priority(value));
            default -> {
                if (!DELIVERED.contains(name)) {
                    throw new CliException("there is no field '" + name + "'; fields are " + FIELDS);
                }
                yield message;
            }
        };
    }

    /** The message with another body. */
    static Message body(Message message, byte[] body) {
        return new Message(
                body,
                message.key(),
                message.headers(),
                message.ttlMs(),
                message.delayMs(),
                message.priority(),
                Message.NOT_COMPRESSED);
    }

    private static Map<String, String> headers(Message message, JsonNode value) {
        if (!value.isObject()) {
            throw new CliException("headers: must be an object of strings");
        }
        Map<String, String> headers = new LinkedHashMap<>(message.headers());
        value.fields().forEachRemaining(header -> headers.put(header.getKey(), text("headers", header.getValue())));
        return headers;
    }

    private static String text(String field, JsonNode value) {
        if (!value.isTextual()) {
            throw new CliException(field + ": must be text, is " + value);
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value.textValue())) {
            throw new CliException(field + ": contains half of a surrogate pair; give bytes as bodyBase64");
        }
        return value.textValue();
    }

    private static long number(String field, JsonNode value) {
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw new CliException(field + ": must be a whole number, is " + value);
        }
        return value.longValue();
    }

    private static int priority(JsonNode value) {
        long priority = number("priority", value);
        if (priority != (int) priority) {
            throw new CliException("priority: must be 0 to 9, is " + value);
        }
        return (int) priority;
    }

    private static byte[] base64(String field, JsonNode value) {
        try {
            return Base64.getDecoder().decode(text(field, value));
        } catch (IllegalArgumentException e) {
            throw new CliException(field + ": not Base64: " + e.getMessage());
        }
    }
}
