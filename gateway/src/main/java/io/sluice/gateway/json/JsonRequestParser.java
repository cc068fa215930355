package io.sluice.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.TagSettlement;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request of the JSON protocol, and builds only the values that an operation can read (docs/adr/0230).
 *
 * <p><em>Invariants:</em> whatever the text, the result has fewer than 200,000 objects, arrays, names and strings. An
 * operation sees a field only if it is listed here, and the field gets a warning unless {@link JsonOperation} has it.
 * Safe for any thread.
 */
final class JsonRequestParser {
    private static final String OF_MESSAGE = "queue body bodyBase64 key headers ttlMs delayMs priority mandatory";

    private static final Set<String> MESSAGE_FIELDS = names(OF_MESSAGE);
    private static final Set<String> SETTLEMENT_FIELDS = names("consumer tags outcome requeue delayMs");
    static final Set<String> RECEIVED_FIELDS = names("tag count partition partitionTag");
    static final Set<String> REQUEST_FIELDS = names(
            OF_MESSAGE,
            "op id tenant client heartbeatMs resumeToken durability partitions holds ackOverdue activeConsumer",
            "group producer seq overRate forget ack publish settle",
            "subscription filter where start expireAfterMs exclusive seek mode durable delete",
            "consumer consumerId prefetch prefetchBytes lastTag received tags outcome requeue postpone reason",
            "messageId afterMs atMs owner checkAfterMs partition after token everyMs cron zone startMs",
            "maxMessages maxBytes waitMs leaseMs action receipts to count timeoutMs");

    /** A shared cache would retain thousands of names of 50,000 characters, also those of skipped fields. */
    private static final JsonFactory TEXTS = factory(false);

    private static final int MAX_SKIPPED = 8;
    private static final int MIN_COMPACTED_TAGS = 1_024;
    private static final InvalidValue INVALID = new InvalidValue();

    /** Replaces a value of the wrong type, or an array that is too long. {@link JsonFields} refuses to read it. */
    private record InvalidValue() {}

    /** Replaces the headers of a message that has too many. */
    record TooManyHeaders(int count) {}

    /**
     * Replaces an array of tags.
     *
     * @param ascending has each tag once
     * @param invalidIndex of the first element that is no positive whole number, or -1
     */
    record ParsedTags(LongList ascending, int invalidIndex) {}

    private interface ElementReader {
        @Nullable
        Object read() throws IOException;
    }

    private final JsonParser parser;
    private final List<String> skipped;

    private JsonRequestParser(JsonParser parser, List<String> skipped) {
        this.parser = parser;
        this.skipped = skipped;
    }

    private static Set<String> names(String... lines) {
        return Set.of(String.join(" ", lines).split(" ", -1));
    }

    /** The transport limits the length of strings. */
    private static JsonFactory factory(boolean cachesNames) {
        return JsonFactory.builder()
                .configure(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES, cachesNames)
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    /** Like {@link #parse(String, List)}, for the body of an HTTP call. */
    static JsonObject parse(Buffer bytes, List<String> skipped) {
        try {
            // Only a parser that caches names refuses malformed UTF-8. So each request gets a cache of its own.
            return parse(factory(true).createParser(bytes.getBytes()), skipped);
        } catch (IOException e) {
            throw new DecodeException("cannot read the text", e);
        }
    }

    /**
     * Parses a request.
     *
     * @param skipped receives the first few fields that the result lacks, such as {@code cron} or
     *     {@code publish[].afterMs}
     * @throws DecodeException unless the text is a JSON object
     */
    static JsonObject parse(String text, List<String> skipped) {
        try {
            return parse(TEXTS.createParser(text), skipped);
        } catch (IOException e) {
            throw new DecodeException("cannot read the text", e);
        }
    }

    private static JsonObject parse(JsonParser parser, List<String> skipped) throws IOException {
        try (parser) {
            if (parser.nextToken() == JsonToken.START_OBJECT
                    && new JsonRequestParser(parser, skipped).object("", REQUEST_FIELDS) instanceof JsonObject request
                    && parser.nextToken() == null) {
                return request;
            }
        }
        throw new DecodeException("the text is not exactly one object");
    }

    private @Nullable Object object(String path, Set<String> knownFields) throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return scalar();
        }
        JsonObject object = new JsonObject();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (knownFields.contains(name)) {
                object.put(name, field(name));
            } else {
                skipField(path, name);
            }
        }
        return object;
    }

    private void skipField(String path, String name) throws IOException {
        if (skipped.size() < MAX_SKIPPED && !parser.hasToken(JsonToken.VALUE_NULL)) {
            String field = path + IgnoredSettings.printable(name);
            if (!skipped.contains(field)) {
                skipped.add(field);
            }
        }
        parser.skipChildren();
    }

    private @Nullable Object field(String name) throws IOException {
        return switch (name) {
            case "headers" -> headers();
            case "publish" -> array(Publish.MAX_SECTIONS, () -> object("publish[].", MESSAGE_FIELDS));
            case "settle" -> array(TagSettlement.MAX_COUNT, () -> object("settle[].", SETTLEMENT_FIELDS));
            case "received" -> array(PartitionTags.MAX_COUNT, () -> object("received[].", RECEIVED_FIELDS));
            case "ack", "receipts" -> array(SettleReceipts.MAX_RECEIPTS, this::scalar);
            case "tags" -> tags();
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

    /** Only the frame size limits the number of tags. So they are not boxed, and repeats are dropped early. */
    private @Nullable Object tags() throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            return scalar();
        }
        LongArrayList tags = new LongArrayList();
        int invalidIndex = -1;
        int compactAtCount = MIN_COMPACTED_TAGS;
        for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
            if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)
                    && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER
                    && parser.getLongValue() > 0) {
                tags.add(parser.getLongValue());
            } else {
                parser.skipChildren();
                invalidIndex = invalidIndex < 0 ? index : invalidIndex;
            }
            if (tags.size() == compactAtCount) {
                compact(tags);
                compactAtCount = Math.max(MIN_COMPACTED_TAGS, 2 * tags.size());
            }
        }
        compact(tags);
        tags.trim();
        return new ParsedTags(tags, invalidIndex);
    }

    /** Sorts the tags, and removes repeats. */
    private static void compact(LongArrayList tags) {
        long[] values = tags.elements();
        Arrays.sort(values, 0, tags.size());
        int count = 0;
        for (int i = 0; i < tags.size(); i++) {
            if (count == 0 || values[i] != values[count - 1]) {
                values[count++] = values[i];
            }
        }
        tags.size(count);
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
