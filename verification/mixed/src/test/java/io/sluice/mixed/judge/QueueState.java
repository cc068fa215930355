package io.sluice.mixed.judge;

import io.sluice.mixed.run.Reply;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A queue at one census.
 *
 * @param figures and options, as the admin API shows them
 * @param temporary what ends with its client: the queue itself as {@link #ITSELF}, or subscriptions by their names
 * @param unlisted messages that its figures count, and that no peek can show
 */
record QueueState(JsonObject figures, boolean inMemory, Set<String> temporary, List<Stored> messages, long unlisted) {
    static final String ITSELF = "";
    static final String POLICY_TTL = "policyTtlMs";
    /** The figure with the mode of each named subscription, also by the partition's number, a space and the name. */
    static final String MODES = "subscriptionModes";

    private static final long SOON_MS = 1_000;

    /** @param heldBack whether it lies behind a stream's stable offset, where no peek shows it */
    record Stored(String id, String key, int partition, boolean unacked, boolean heldBack) {}

    long figure(String name) {
        return figures.getLong(name, 0L);
    }

    long dropped(String reason) {
        return figures.getJsonObject("dropped", new JsonObject()).getLong(reason, 0L);
    }

    /** The offsets that a stream has removed by retention or compaction. Its drops count only the unread ones. */
    long trimmed() {
        long compacted = compacts() ? figure("gaps") : 0;
        return compacted
                + partitions(figures).stream()
                        .mapToLong(row -> row.getLong("firstOffset", 1L) - 1)
                        .sum();
    }

    static List<JsonObject> partitions(JsonObject figures) {
        List<JsonObject> partitions = Reply.rows(figures, "partitionFigures");
        return partitions.isEmpty() ? List.of(figures) : partitions;
    }

    /** The ids of the listed messages that a compaction may remove, because a later one has their key. */
    Set<String> superseded() {
        Set<String> ids = new HashSet<>();
        Map<String, String> latest = new HashMap<>();
        for (Stored each : messages) {
            // The unacked ones are listed a second time, and not in the stream's order.
            if (compacts() && !each.key.isEmpty() && !each.unacked) {
                String earlier = latest.put(each.partition + " " + each.key, each.id);
                if (earlier != null) {
                    ids.add(earlier);
                }
            }
        }
        return ids;
    }

    boolean compacts() {
        return figures.getBoolean("compact", false);
    }

    Set<String> dropReasons() {
        return figures.getJsonObject("dropped", new JsonObject()).fieldNames();
    }

    long count() {
        return messages.size() + unlisted;
    }

    /** Whether a newer value or the retention has removed the message, which only its consumer still has. */
    boolean hasLetGo(String id) {
        List<Stored> copies =
                messages.stream().filter(stored -> stored.id().equals(id)).toList();
        return (hasForm("state") || hasForm("stream"))
                && !copies.isEmpty()
                && copies.stream().allMatch(Stored::unacked);
    }

    /** Whether a message is about to expire. One that is long overdue is on hold. */
    boolean expiresSoon() {
        return figure("ready") > 0
                && figure("oldestAgeMs") < 2 * SOON_MS
                && Stream.of("ttlMs", "maxAgeMs", POLICY_TTL)
                        .map(this::figure)
                        .anyMatch(lifeMs -> lifeMs > 0 && lifeMs < SOON_MS);
    }

    /** Whether a message key of that subscription is with one consumer at a time in that partition. */
    boolean keepsKeysTogether(String subscription, int partition) {
        JsonObject modes = figures.getJsonObject(MODES, new JsonObject());
        String mode = modes.getString(partition + " " + subscription, modes.getString(subscription, "default"));
        return mode.equals("default") ? figures.getBoolean("orderByKey", false) : !mode.equals("shared");
    }

    /** Whether its ack timeout is so short that it takes messages from the test's consumers. */
    boolean timesOutSoon() {
        return figure("ackTimeoutMs") > 0 && figure("ackTimeoutMs") < SOON_MS;
    }

    boolean hasForm(String form) {
        return form.equals(figures.getString("form"));
    }
}
