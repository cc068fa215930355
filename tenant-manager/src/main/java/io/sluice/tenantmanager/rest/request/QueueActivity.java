package io.sluice.tenantmanager.rest.request;

import io.sluice.queuegroups.api.QueueDetails;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.Locale;

/** How much attention a queue in a list needs. The constants are in the order of {@code sort=activity}. */
enum QueueActivity {
    /** The queue or one of its subscriptions is stuck, or its group has stopped after an error. */
    STUCK,
    /** The queue has no statistics, so it may be stuck too. */
    UNKNOWN,
    /** Messages wait, are scheduled, prepared or unacked, arrive or leave. */
    BUSY,
    IDLE;

    /** The name of the row's field, of the filter and of the order. */
    static final String FIELD = "activity";

    /** Orders rows by their activity, and then by their load. The console orders a tenant's queues in the same way. */
    static final Comparator<JsonObject> ORDER = Comparator.comparing(
                    (JsonObject row) -> valueOf(row.getString(FIELD).toUpperCase(Locale.ROOT)))
            .thenComparingDouble(row -> -load(row));

    private static final int TRAFFIC_SECONDS = 60;

    /** @param stuck whether the leader has found a partition of the queue stuck */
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
