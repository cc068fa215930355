package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result for one topic or resource of an admin request.
 *
 * @param message null without an error
 */
record AdminOutcome(KafkaError error, @Nullable String message) {
    static final AdminOutcome DONE = new AdminOutcome(KafkaError.NONE, null);

    private static final int QUOTED_CHARS = 80;

    static AdminOutcome of(TopicLookup.Found refused) {
        return new AdminOutcome(refused.error(), refused.message());
    }

    static AdminOutcome of(Verdict verdict) {
        if (!(verdict instanceof Verdict.Refused refused)) {
            return DONE;
        }
        KafkaError error = switch (refused.code()) {
            case THROTTLED, UNAVAILABLE -> KafkaError.REQUEST_TIMED_OUT;
            case BAD_FRAME -> KafkaError.INVALID_CONFIG;
            case ALREADY_EXISTS -> KafkaError.POLICY_VIOLATION;
            default -> KafkaError.of(refused.code());
        };
        return new AdminOutcome(error, refused.message());
    }

    /** Returns the outcome that asks for another attempt. The client gets it only if the time for attempts runs out. */
    static AdminOutcome again(@Nullable String message) {
        return new AdminOutcome(KafkaError.REQUEST_TIMED_OUT, message);
    }

    /** Quotes and shortens a client's text for use in an error message. */
    static String quote(@Nullable String text) {
        return "'" + (text == null || text.length() <= QUOTED_CHARS ? text : text.substring(0, QUOTED_CHARS) + "...")
                + "'";
    }

    /**
     * Serves each entry of a request. As in Kafka, a name that occurs twice is refused, and appears once in the
     * response.
     */
    static <K, T> Future<Map<K, AdminOutcome>> ofEach(
            List<T> entries, Function<T, K> name, Function<T, Future<AdminOutcome>> serve) {
        AdminOutcome twice = new AdminOutcome(KafkaError.INVALID_REQUEST, "the request names it twice: name it once");
        Map<K, Future<AdminOutcome>> open = new LinkedHashMap<>();
        entries.stream()
                .collect(Collectors.groupingBy(name, LinkedHashMap::new, Collectors.toList()))
                .forEach((key, same) -> open.put(key, same.size() > 1 ? twice.now() : serve.apply(same.get(0))));
        return Future.all(List.copyOf(open.values())).map(all -> {
            Map<K, AdminOutcome> outcomes = new LinkedHashMap<>();
            open.forEach((key, outcome) -> outcomes.put(key, outcome.result()));
            return outcomes;
        });
    }

    boolean isDone() {
        return error == KafkaError.NONE;
    }

    boolean isOpen() {
        return error == KafkaError.REQUEST_TIMED_OUT;
    }

    Future<AdminOutcome> now() {
        return Future.succeededFuture(this);
    }

    ResponseWriter write(ResponseWriter out) {
        return out.put("errorCode", error).put("errorMessage", message);
    }
}
