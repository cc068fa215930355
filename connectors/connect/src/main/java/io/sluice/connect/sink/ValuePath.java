package io.sluice.connect.sink;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.xpath.XPathException;
import javax.xml.xpath.XPathExpression;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.jspecify.annotations.Nullable;

/** Where in a message a column's value is. <em>Confined to:</em> one thread. */
@FunctionalInterface
interface ValuePath {
    Pattern JSON_STEP = Pattern.compile("\\.([^.\\[\\]*\\s]+)|\\[(\\d+)]|\\['([^']*)']");

    /** Returns a text, the bytes of the body, or null. */
    @Nullable
    Object read(MessageContent message) throws Misfit;

    /** @throws IllegalArgumentException if the text is no path */
    static ValuePath parse(String text) {
        if (text.startsWith("$")) {
            return json(text);
        } else if (text.startsWith("xpath:")) {
            return xpath(text.substring("xpath:".length()));
        } else if (text.startsWith("header:")) {
            String name = text.substring("header:".length());
            return message -> message.delivery().headers().get(name);
        }
        return switch (text) {
            case "body" -> MessageContent::body;
            case "key" ->
                message -> message.delivery().key().isEmpty()
                        ? null
                        : message.delivery().key();
            case "offset" ->
                message -> message.delivery().offset() == 0
                        ? null
                        : String.valueOf(message.delivery().offset());
            case "timestamp" ->
                message ->
                        Instant.ofEpochMilli(message.delivery().timestampMs()).toString();
            default ->
                throw new IllegalArgumentException(
                        "'" + text + "' is not one of $.FIELD, xpath:PATH, header:NAME, key, body, offset, timestamp");
        };
    }

    /** The field of the body with which a path begins, or null if it is no path into JSON. */
    static @Nullable String field(String text) {
        Matcher step = JSON_STEP.matcher(text);
        return text.startsWith("$") && step.find() ? step.group(step.group(1) == null ? 3 : 1) : null;
    }

    private static ValuePath json(String text) {
        if (!JSON_STEP.matcher(text).replaceAll("").equals("$")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a path such as $.items[0].price or $['first name']");
        }
        JsonPointer path = JsonPointer.empty();
        for (Matcher step = JSON_STEP.matcher(text); step.find(); ) {
            path = path.appendProperty(Stream.of(1, 2, 3)
                    .map(step::group)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElseThrow());
        }
        JsonPointer pointer = path;
        return message -> {
            JsonNode value = message.json().at(pointer);
            return BodyParser.text(value);
        };
    }

    private static ValuePath xpath(String text) {
        XPathExpression path;
        try {
            path = XPathFactory.newDefaultInstance().newXPath().compile(text);
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException("'" + text + "' is not valid XPath 1.0: " + e.getMessage(), e);
        }
        return message -> {
            try {
                if (path.evaluateExpression(message.xml()).value() instanceof XPathNodes nodes && nodes.size() == 0) {
                    return null;
                }
                return path.evaluate(message.xml());
            } catch (XPathException e) {
                throw new Misfit(text + " cannot be evaluated: " + e.getMessage());
            }
        };
    }
}
