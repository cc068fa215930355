package io.sluice.benchmark.chaos;

import io.sluice.protocol.ErrorCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Messages that one connection's worth of a consumer publishes with its acks, all or nothing. They go to a queue of
 * their own, whose consumers show whether each is there once. Safe for any thread.
 */
final class Results {
    private static final int BODY_BYTES = 50;

    private final Judge judge;
    private final ProducerHistory lane;
    /** Numbers of those without an outcome, by the ids of their requests. */
    private final Map<Long, Integer> open = new ConcurrentHashMap<>();

    private volatile boolean ended;

    Results(Judge judge, String tenant) {
        this.judge = judge;
        this.lane = judge.lane(tenant, List.of(Admin.RESULTS), false);
    }

    /** The next one, which acks the message of this receipt. */
    JsonObject publish(long id, String receipt) {
        int number = judge.published(lane);
        open.put(id, number);
        if (ended) {
            rejected(id, ErrorCode.UNAVAILABLE);
        }
        var message = ChaosBody.message(lane.id(), number, BODY_BYTES);
        return new JsonObject()
                .put("op", "publish")
                .put("id", id)
                .put("queue", Admin.RESULTS)
                .put("key", message.key())
                .put("bodyBase64", Base64.getEncoder().encodeToString(message.body()))
                .put("ack", new JsonArray().add(receipt));
    }

    void confirmed(long id) {
        Integer number = open.remove(id);
        if (number != null) {
            judge.confirmed(lane, number);
        }
    }

    /** @param code under {@code UNAVAILABLE} and {@code INTERNAL} it may be stored */
    void rejected(long id, ErrorCode code) {
        Integer number = open.remove(id);
        if (number != null && (code == ErrorCode.UNAVAILABLE || code == ErrorCode.INTERNAL)) {
            judge.unknown(lane, number);
        } else if (number != null) {
            judge.refused(lane, number, code.wire());
        }
    }

    /** The connection ended. */
    void end() {
        ended = true;
        List.copyOf(open.keySet()).forEach(id -> rejected(id, ErrorCode.UNAVAILABLE));
    }
}
