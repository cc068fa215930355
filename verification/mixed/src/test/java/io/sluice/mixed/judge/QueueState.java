package io.sluice.mixed.judge;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * A queue at one census.
 *
 * @param figures and options, as the admin API shows them
 * @param temporary what ends with its client: the queue itself as {@link #ITSELF}, or subscriptions by their names
 * @param unlisted messages that its figures count, and that no peek can show
 */
record QueueState(JsonObject figures, boolean inMemory, Set<String> temporary, List<Stored> messages, long unlisted) {
    static final String ITSELF = "";

    record Stored(String id, String key, int partition, boolean unacked) {}

    long figure(String name) {
        return figures.getLong(name, 0L);
    }

    long dropped(String reason) {
        return figures.getJsonObject("dropped", new JsonObject()).getLong(reason, 0L);
    }

    Set<String> dropReasons() {
        return figures.getJsonObject("dropped", new JsonObject()).fieldNames();
    }

    long count() {
        return messages.size() + unlisted;
    }

    boolean hasForm(String form) {
        return form.equals(figures.getString("form"));
    }
}
