package io.sluice.gatewaypulsar;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.sluice.gatewaypulsar.wire.Declined;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call of Pulsar's admin API about one topic. Methods throw {@link Declined}. Immutable.
 *
 * @param words of the path after the topic's name, decoded
 * @param query not decoded; null for none
 */
record AdminRequest(
        String method,
        TopicName topic,
        List<String> words,
        @Nullable String query,
        String body) {

    /** Returns the method and the words, with an asterisk in place of each second word, which is an argument. */
    String route() {
        StringBuilder route = new StringBuilder(method);
        for (int i = 0; i < words.size(); i++) {
            route.append(i == 0 ? " " : "/").append(i % 2 == 0 ? words.get(i) : "*");
        }
        return route.toString();
    }

    /** Returns the topic, which must not be named by one of its partitions. */
    TopicName wholeTopic() {
        if (topic.partition() >= 0) {
            throw Declined.notAllowed("the name is that of a partition: leave out its suffix");
        }
        return topic;
    }

    /** Returns an empty text for a missing parameter. */
    String parameter(String name) {
        try {
            return new QueryStringDecoder(Objects.requireNonNullElse(query, ""), /* hasPath= */ false)
                    .parameters()
                    .getOrDefault(name, List.of(""))
                    .getFirst();
        } catch (IllegalArgumentException malformed) {
            throw Declined.notAllowed("the query has a malformed escape: encode it as a URL");
        }
    }

    boolean isForced() {
        return parameter("force").equalsIgnoreCase("true");
    }

    /** Returns the body as a JSON value, or null if it is empty. */
    @Nullable
    Object json() {
        try {
            return body.isBlank() ? null : Json.decodeValue(body);
        } catch (DecodeException malformed) {
            throw Declined.notAllowed("the body is not JSON: check its quotation marks and brackets");
        }
    }

    /** Returns a whole number of at least {@code min}, from a JSON value or a text. */
    static long number(String what, @Nullable Object value, long min) {
        String text = String.valueOf(value);
        if (!text.matches("-?\\d{1,18}") || Long.parseLong(text) < min) {
            throw Declined.notAllowed(what + " is missing or not valid: give a whole number of at least " + min);
        }
        return Long.parseLong(text);
    }
}
