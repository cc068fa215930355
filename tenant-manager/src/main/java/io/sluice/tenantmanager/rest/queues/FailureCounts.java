package io.sluice.tenantmanager.rest.queues;

import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the messages of a {@link FailureScan} by their group. <em>Confined to:</em> one thread at a time. */
final class FailureCounts {
    static final int MAX_SHOWN = 100;
    /** Limits the memory. The messages of groups that appear later are only counted together. */
    private static final int MAX_GROUPS = 1_000;

    private final Map<FailureGroup, Count> counts = new LinkedHashMap<>();
    private int total;

    private static final class Count {
        int messages;
        long firstMs = Long.MAX_VALUE;
        long lastMs;
        String example = "";
    }

    void add(FailureScan.Found message) {
        total++;
        Count count = counts.computeIfAbsent(message.group(), group -> counts.size() < MAX_GROUPS ? new Count() : null);
        if (count != null) {
            count.messages++;
            count.firstMs = Math.min(count.firstMs, message.timeMs());
            if (message.timeMs() >= count.lastMs) {
                count.lastMs = message.timeMs();
                count.example = message.reason();
            }
        }
    }

    /** Returns the largest groups, and the number of all other messages. */
    JsonObject view() {
        List<Map.Entry<FailureGroup, Count>> shown = counts.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> -each.getValue().messages))
                .limit(MAX_SHOWN)
                .toList();
        return new JsonObject()
                .put("groups", Views.array(shown, each -> view(each.getKey(), each.getValue())))
                .put(
                        "ungrouped",
                        total
                                - shown.stream()
                                        .mapToInt(each -> each.getValue().messages)
                                        .sum());
    }

    private static JsonObject view(FailureGroup group, Count count) {
        return new JsonObject()
                .put("id", group.id())
                .put("pattern", group.pattern())
                .put("example", count.example)
                .put("source", group.source())
                .put("cause", group.cause())
                .put("messages", count.messages)
                .put("first", Views.time(count.firstMs))
                .put("last", Views.time(count.lastMs));
    }
}
