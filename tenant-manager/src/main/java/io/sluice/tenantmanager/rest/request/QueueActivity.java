package io.sluice.tenantmanager.rest.request;

import io.sluice.queuegroups.api.QueueDetails;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.Locale;

/**
 * How much attention a queue needs, as the field {@code activity} in the admin API's queue lists shows it. The
 * constants are in the order of {@code sort=activity}, the most urgent first.
 */
enum QueueActivity {
    /** The queue or one of its subscriptions is stuck, or its group has stopped after an error. */
    STUCK,
    /** The queue has no statistics, so it may be stuck too. */
    UNKNOWN,
    /** The queue has waiting, scheduled, prepared or unacked messages, or messages are arriving or leaving. */
    BUSY,
    IDLE;

    /** The name of the field in a queue's row, of the query parameter that filters by it, and of the sort order. */
    static final String FIELD = "activity";

    /** Orders rows by their activity, and then by their load. The console orders a tenant's queues in the same way. */
    static final Comparator<JsonObject> ORDER = Comparator.comparing(
                    (JsonObject row) -> valueOf(row.getString(FIELD).toUpperCase(Locale.ROOT)))
            .thenComparingDouble(row -> -load(row));

    private static final int TRAFFIC_SECONDS = 60;

    /**
     * Classifies a queue by its row in the list.
     *
     * @param stuck whether a shard's leader reports a partition of the queue as stuck
     */
    static QueueActivity of(JsonObject row, boolean stuck) {
        if (stuck || row.getBoolean("stopped", false)) {
            return STUCK;
        } else if (!row.containsKey(QueueDetails.WAITING)) {
            return UNKNOWN;
        }
        return load(row) > 0 ? BUSY : IDLE;
    }

    /** Returns the queue's backlog plus a minute of its traffic, in messages. */
    private static double load(JsonObject row) {
        double perSecond = Math.max(row.getDouble("inPerSecond", 0.0), row.getDouble("outPerSecond", 0.0));
        double deferred = row.getDouble(QueueDetails.SCHEDULED, 0.0) + row.getDouble(QueueDetails.PREPARED, 0.0);
        return row.getDouble(QueueDetails.WAITING, 0.0)
                + row.getDouble("unacked", 0.0)
                + deferred
                + TRAFFIC_SECONDS * perSecond;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
