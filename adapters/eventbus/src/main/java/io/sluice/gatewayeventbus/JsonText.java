package io.sluice.gatewayeventbus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads JSON without building a tree, so that a body stays as it was written and costs only its size. Stateless. */
final class JsonText {
    /** Of a body; a frame has one level more. */
    static final int MAX_DEPTH = 500;

    private static final JsonFactory FRAMES = factory(MAX_DEPTH + 1);
    private static final JsonFactory BODIES = factory(MAX_DEPTH);

    private JsonText() {}

    /** No number is converted, so it may have any length. Names are not kept, since tenants would share their table. */
    private static JsonFactory factory(int depth) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depth)
                        .maxNumberLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    static JsonParser parser(String text) throws IOException {
        return FRAMES.createParser(text);
    }

    /** Whether the text is exactly one JSON value. */
    static boolean isValue(String text) {
        try (JsonParser in = BODIES.createParser(text)) {
            return in.nextToken() != null && in.skipChildren().nextToken() == null;
        } catch (IOException malformed) {
            return false;
        }
    }

    /** The characters of a JSON string; null for any other value. */
    static @Nullable String unquoted(String value) {
        try (JsonParser in = BODIES.createParser(value)) {
            return in.nextToken() == JsonToken.VALUE_STRING ? in.getText() : null;
        } catch (IOException malformed) {
            return null;
        }
    }

    static StringBuilder quote(StringBuilder out, CharSequence text) {
        JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
        return out.append('"');
    }

    /** Appends a further field of an object, unless its value is null. */
    static void field(StringBuilder out, String name, @Nullable String value) {
        if (value != null) {
            quote(out.append(",\"").append(name).append("\":"), value);
        }
    }
}
