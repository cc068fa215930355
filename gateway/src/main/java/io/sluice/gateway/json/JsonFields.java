package io.sluice.gateway.json;

import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the fields of one request. It records the problem of the first invalid field, and a read of an
 * invalid field returns its default. A new field must be listed in {@link JsonRequestParser}.
 */
final class JsonFields {
    /** The limit for the length of an id, which stays in memory until its request has a response. */
    private static final int MAX_ID_CHARS = 256;

    private final JsonObject object;
    private final List<String> skipped;
    private @Nullable String problem;

    JsonFields(JsonObject object) {
        this(object, List.of());
    }

    private JsonFields(JsonObject object, List<String> skipped) {
        this.object = object;
        this.skipped = skipped;
    }

    /** Parses a message of a WebSocket. Throws a {@code DecodeException} unless it is a JSON object. */
    static JsonFields parse(String text) {
        List<String> skipped = new ArrayList<>();
        return new JsonFields(JsonRequestParser.parse(text, skipped), skipped);
    }

    /** Parses the body of an HTTP call, and gives it the id that some ops need. */
    static JsonFields parse(Buffer body) {
        List<String> skipped = new ArrayList<>();
        return new JsonFields(JsonRequestParser.parse(body, skipped).put("id", 1), skipped);
    }

    /** Returns the first problem, with the name of its field, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    void fail(String message) {
        if (problem == null) {
            problem = message;
        }
    }

    /**
     * Records the result of another check.
     *
     * @param wrong the problem that it found, or null
     */
    void check(@Nullable String wrong) {
        if (wrong != null) {
            fail(wrong);
        }
    }

    /** Returns the names of the given fields that any op knows, in their order. */
    List<String> names() {
        return object.fieldNames().stream().filter(this::has).toList();
    }

    /** Returns the first few of the given fields that no op knows in their place. */
    List<String> skipped() {
        return skipped;
    }

    /** Visits the given fields that any op knows, without validating them. */
    void forEachGiven(BiConsumer<String, Object> visitor) {
        object.getMap().forEach((name, value) -> {
            if (value != null) {
                visitor.accept(name, value);
            }
        });
    }

    /** Returns the value of a field without validating it, or null. */
    @Nullable
    Object value(String field) {
        return object.getValue(field);
    }

    boolean is(String field, Object value) {
        return value.equals(object.getValue(field));
    }

    boolean has(String field) {
        return object.getValue(field) != null;
    }

    String string(String field, String otherwise) {
        Object value = object.getValue(field);
        if (value == null) {
            return otherwise;
        }
        if (value instanceof String text) {
            checkText(field, text);
            return text;
        }
        fail(field + " must be a string");
        return otherwise;
    }

    /** Returns the reason of a nack, or an empty string. Any text is valid, because the core cleans it. */
    String reason() {
        return object.getValue("reason") instanceof String text ? text : string("reason", "");
    }

    /** Refuses half a surrogate pair, which has no UTF-8 encoding and would be stored as a question mark. */
    private void checkText(String field, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                boolean pair = Character.isHighSurrogate(c)
                        && i + 1 < text.length()
                        && Character.isLowSurrogate(text.charAt(++i));
                if (!pair) {
                    fail(field + " has half a surrogate pair: send bytes as bodyBase64");
                    return;
                }
            }
        }
    }

    String required(String field) {
        if (!has(field)) {
            fail(field + " is missing");
        }
        return string(field, "");
    }

    /** Reads an optional whole number from {@code min} to {@code max}. */
    long number(String field, long otherwise, long min, long max) {
        Object value = object.getValue(field);
        if (value == null) {
            return otherwise;
        }
        boolean whole = value instanceof Integer || value instanceof Long;
        long number = whole ? ((Number) value).longValue() : 0;
        if (!whole || number < min || number > max) {
            fail(field + " must be a whole number from " + min + " to " + max);
            return otherwise;
        }
        return number;
    }

    /** Reads a required whole number from {@code min} to {@code max}. */
    long required(String field, long min, long max) {
        if (!has(field)) {
            fail(field + " is missing");
        }
        return number(field, min, min, max);
    }

    /** Reads a required 64-bit number from a string. JavaScript would round it if it were a JSON number. */
    long decimal(String field) {
        try {
            return Long.parseLong(required(field));
        } catch (NumberFormatException e) {
            fail(field + " must be a whole number in a string");
            return 0;
        }
    }

    boolean flag(String field, boolean otherwise) {
        Object value = object.getValue(field);
        if (value == null || value instanceof Boolean) {
            return value == null ? otherwise : (Boolean) value;
        }
        fail(field + " must be true or false");
        return otherwise;
    }

    /**
     * Returns the client's id of the request, or null. It is a string or a whole number, and is sent back unchanged.
     */
    @Nullable
    Object id() {
        Object id = object.getValue("id");
        if (id != null && !(id instanceof String) && !(id instanceof Integer) && !(id instanceof Long)) {
            fail("id must be a string or a whole number");
            return null;
        }
        if (id instanceof String text && text.length() > MAX_ID_CHARS) {
            fail("id must have at most " + MAX_ID_CHARS + " characters");
            return null;
        }
        return id;
    }

    Map<String, String> strings(String field) {
        Object value = object.getValue(field);
        Map<String, String> strings = new LinkedHashMap<>();
        if (value instanceof JsonObject fields) {
            for (Map.Entry<String, Object> entry : fields) {
                if (entry.getValue() instanceof String text) {
                    checkText(field + "." + entry.getKey(), text);
                    strings.put(entry.getKey(), text);
                } else {
                    fail(field + "." + entry.getKey() + " must be a string");
                }
            }
        } else if (value instanceof JsonRequestParser.TooManyHeaders headers) {
            fail(headers.count() + " headers, at most " + MessageValidator.MAX_HEADERS + " are allowed");
        } else if (value != null) {
            fail(field + " must be an object of strings");
        }
        return strings;
    }

    /** Reads the subscription's fields of a subscribe or receive, except for {@code durable}. */
    SubscriptionSpec subscription() {
        return new SubscriptionSpec(
                string("subscription", ""),
                string("filter", ""),
                /* durable= */ false,
                string("where", ""),
                start("start"),
                number("expireAfterMs", 0, 0, MessageValidator.MAX_DURATION_MS),
                flag("exclusive", false),
                flag("seek", false),
                /* presence= */ 0,
                mode());
    }

    private SubscriptionMode mode() {
        try {
            return SubscriptionMode.parse(string("mode", ""));
        } catch (IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
            return SubscriptionMode.DEFAULT;
        }
    }

    /** Reads a start position: an offset as a number, or a text for {@link StartPosition#parse}. */
    StartPosition start(String field) {
        try {
            return has(field) ? StartPosition.parse(String.valueOf(object.getValue(field))) : StartPosition.DEFAULT;
        } catch (IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
            return StartPosition.DEFAULT;
        }
    }

    /** Reads an array of positive whole numbers. Returns them in ascending order, without duplicates. */
    long[] numbers(String field) {
        if (!(object.getValue(field) instanceof JsonRequestParser.ParsedTags tags)) {
            fail(field + " must be an array of whole numbers");
            return new long[0];
        }
        if (tags.invalidIndex() >= 0) {
            fail(field + "[" + tags.invalidIndex() + "] must be a whole number of at least 1");
        }
        return tags.ascending().toLongArray();
    }

    /** Reads each object of an array that may be missing. A problem names the element. */
    void forEach(String field, int max, Consumer<JsonFields> reader) {
        Object value = has(field) ? object.getValue(field) : new JsonArray();
        if (!(value instanceof JsonArray values) || values.size() > max) {
            fail(field + " must be an array of at most " + max + " objects");
            return;
        }
        for (int i = 0; i < values.size() && problem == null; i++) {
            if (values.getValue(i) instanceof JsonObject element) {
                JsonFields inner = new JsonFields(element);
                reader.accept(inner);
                check(inner.problem == null ? null : field + "[" + i + "]: " + inner.problem);
            } else {
                fail(field + "[" + i + "] must be an object");
            }
        }
    }

    /** Reads an array of Base64 strings. */
    List<byte[]> arrayOfBytes(String field, int max) {
        List<byte[]> all = new ArrayList<>();
        if (!(object.getValue(field) instanceof JsonArray values) || values.size() > max) {
            fail(field + " must be an array of at most " + max + " strings");
            return all;
        }
        for (Object value : values) {
            all.add(decode(field, value instanceof String text ? text : "?"));
        }
        return all;
    }

    /** Returns the bytes of {@code body} or {@code bodyBase64}. */
    byte[] body() {
        if (has("body") == has("bodyBase64")) {
            fail(
                    has("body")
                            ? "body and bodyBase64 exclude each other: give one"
                            : "body is missing: give body (text) or bodyBase64 (bytes)");
            return new byte[0];
        }
        return has("body") ? string("body", "").getBytes(StandardCharsets.UTF_8) : bytes("bodyBase64");
    }

    /** Reads a Base64 string. Returns no bytes if the field is missing. */
    byte[] bytes(String field) {
        return decode(field, string(field, ""));
    }

    /** Decodes Base64, also in the URL-safe form that other clients use for receipts. */
    private byte[] decode(String field, String text) {
        try {
            return Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException e) {
            fail(field + " is not Base64: " + e.getMessage());
            return new byte[0];
        }
    }
}
