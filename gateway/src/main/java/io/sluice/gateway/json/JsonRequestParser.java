package io.sluice.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.TagSettlement;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request of the JSON protocol, and builds only the values that an operation can read (docs/adr/0230).
 *
 * <p><em>Invariants:</em> whatever the text, the result has fewer than 200,000 objects, arrays, names and strings. An
 * operation sees a field only if it is listed here. Safe for any thread.
 */
final class JsonRequestParser {
    private static final String OF_MESSAGE = "queue body bodyBase64 key headers ttlMs delayMs priority mandatory";

    private static final Set<String> MESSAGE_FIELDS = names(OF_MESSAGE);
    private static final Set<String> SETTLEMENT_FIELDS = names("consumer tags outcome requeue delayMs");
    private static final Set<String> RECEIVED_FIELDS = names("tag count partition partitionTag");
    private static final Set<String> REQUEST_FIELDS = names(
            OF_MESSAGE,
            "op id tenant client heartbeatMs resumeToken durability partitions",
            "group producer seq overRate forget ack publish settle",
            "subscription filter where start expireAfterMs exclusive seek durable delete",
            "consumer consumerId prefetch prefetchBytes lastTag received tags outcome requeue",
            "maxMessages maxBytes waitMs leaseMs action receipts to count timeoutMs");

    private static final InvalidValue INVALID = new InvalidValue();

    /** Replaces a value of the wrong type, or an array that is too long. {@link JsonFields} refuses to read it. */
    private record InvalidValue() {}

    /** Replaces the headers of a message that has too many. */
    record TooManyHeaders(int count) {}

    private interface ElementReader {
        @Nullable
        Object read() throws IOException;
    }

    private final JsonParser parser;

    private JsonRequestParser(JsonParser parser) {
        this.parser = parser;
    }

    private static Set<String> names(String... lines) {
        return Set.of(String.join(" ", lines).split(" ", -1));
    }

    /** @throws DecodeException unless the bytes are a JSON object */
    static JsonObject parse(Buffer bytes) {
        return bytes.length() <= StreamReadConstraints.DEFAULT_MAX_STRING_LEN
                ? parse(JacksonCodec.createParser(bytes))
                : parse(bytes.toString());
    }

    /** @throws DecodeException unless the text is a JSON object */
    static JsonObject parse(String text) {
        if (text.length() <= StreamReadConstraints.DEFAULT_MAX_STRING_LEN) {
            return parse(JacksonCodec.createParser(text));
        }
        // The parser of Vert.x refuses a body of that length. The transport has limited it.
        JsonFactory factory = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(text.length())
                        .build())
                .build();
        try {
            return parse(factory.createParser(text));
        } catch (IOException e) {
            throw new DecodeException("cannot read the text", e);
        }
    }

    private static JsonObject parse(JsonParser parser) {
        try (parser) {
            if (parser.nextToken() == JsonToken.START_OBJECT
                    && new JsonRequestParser(parser).object(REQUEST_FIELDS) instanceof JsonObject request
                    && parser.nextToken() == null) {
                return request;
            }
        } catch (IOException e) {
            throw new DecodeException("cannot read the text", e);
        }
        throw new DecodeException("the text is not exactly one object");
    }

    private @Nullable Object object(Set<String> knownFields) throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return scalar();
        }
        JsonObject object = new JsonObject();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (knownFields.contains(name)) {
                object.put(name, field(name));
            } else {
                parser.skipChildren();
            }
        }
        return object;
    }

    private @Nullable Object field(String name) throws IOException {
        return switch (name) {
            case "headers" -> headers();
            case "publish" -> array(Publish.MAX_SECTIONS, () -> object(MESSAGE_FIELDS));
            case "settle" -> array(TagSettlement.MAX_COUNT, () -> object(SETTLEMENT_FIELDS));
            case "received" -> array(PartitionTags.MAX_COUNT, () -> object(RECEIVED_FIELDS));
            case "ack", "receipts" -> array(SettleReceipts.MAX_RECEIPTS, this::scalar);
            // Only the frame size limits the number of tags. They take about five times their text at most.
            case "tags" ->
                array(Integer.MAX_VALUE, () -> parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? scalar() : skip());
            default -> scalar();
        };
    }

    private @Nullable Object headers() throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return scalar();
        }
        Map<String, @Nullable Object> headers = new LinkedHashMap<>();
        int skippedCount = 0;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (headers.size() < MessageValidator.MAX_HEADERS || headers.containsKey(name)) {
                headers.put(name, scalar());
            } else {
                parser.skipChildren();
                skippedCount++;
            }
        }
        return skippedCount == 0 ? headers : new TooManyHeaders(headers.size() + skippedCount);
    }

    private @Nullable Object array(int maxCount, ElementReader element) throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            return scalar();
        }
        List<@Nullable Object> values = new ArrayList<>();
        boolean tooLong = false;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (values.size() < maxCount) {
                values.add(element.read());
            } else {
                parser.skipChildren();
                tooLong = true;
            }
        }
        return tooLong ? INVALID : values;
    }

    private @Nullable Object scalar() throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> skip();
        };
    }

    private Object skip() throws IOException {
        parser.skipChildren();
        return INVALID;
    }
}
