package io.sluice.mixed.judge;

import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/**
 * What the admin API shows of a tenant. Figures are read before messages, so a counted drop is never still listed.
 *
 * @param view the tenant's definition; empty if the tenant does not exist
 */
record Census(JsonObject view, Map<Target, QueueState> queues) {
    static final Census EMPTY = new Census(new JsonObject(), Map.of());

    /** Confirmed messages that are on their way into a queue, or in one that cannot be listed. */
    long unlisted() {
        return queues.values().stream().mapToLong(QueueState::unlisted).sum();
    }

    /** The limit in force, or the greatest number if there is none. */
    long quota(String name) {
        return view.getJsonObject("effectiveLimits", new JsonObject()).getValue(name) instanceof Number limit
                ? limit.longValue()
                : Long.MAX_VALUE;
    }

    boolean expiresSoon() {
        return queues.values().stream().anyMatch(QueueState::expiresSoon);
    }

    boolean inMemory(String group) {
        return inMemory(view, group);
    }

    static boolean inMemory(JsonObject view, String group) {
        return Reply.rows(view, "groups").stream()
                .anyMatch(row -> row.getString("name").equals(group) && "memory".equals(row.getString("storage")));
    }
}
