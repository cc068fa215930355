package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the admin API's JSON of a partitioned queue: its summed statistics, a row for each partition, and the
 * <em>hot</em> partition if there is one. A partition is hot if it has far more waiting or incoming messages than the
 * others.
 */
public final class PartitionViews {
    /** A partition is hot if its backlog or its incoming rate exceeds the mean of the others by this factor. */
    private static final int HOT_RATIO = 3;

    private static final int MIN_HOT_PER_SECOND = 10;
    private static final int MIN_HOT_MESSAGES = 100;
    private static final List<String> ROW_FIELDS = List.of(
            "depth",
            "waiting",
            "oldestWaitingMs",
            "unacked",
            "consumers",
            "bytes",
            "oldestAgeMs",
            "inPerSecond",
            "outPerSecond",
            "firstOffset",
            "stableOffset",
            "nextOffset");

    private PartitionViews() {}

    /**
     * @param found the reports of the partitions that responded, by queue id
     * @param options the queue's options, including those from its policy
     */
    public static JsonObject queue(List<QueuePart> parts, Map<Long, Report> found, QueueOptions options) {
        QueueRecord first = parts.get(0).queue();
        JsonObject view = Views.withInForce(Views.queue(first), options, found.get(first.id()));
        return sums(view, parts, found).put("partitionFigures", Views.array(parts, part -> {
            Report report = found.get(part.queue().id());
            JsonObject row = Views.withInForce(row(part, report), options, report);
            // Keep inForce only where it differs: in partitions added to a queue created before format version 4.
            row.getMap().remove("inForce", view.getValue("inForce"));
            return row;
        }));
    }

    /** Adds the summed statistics to a view, or marks it as incomplete if a partition's report is missing. */
    static JsonObject sums(JsonObject view, List<QueuePart> parts, Map<Long, Report> found) {
        List<Report> reports = PartitionStats.allOf(parts, found).orElse(null);
        if (reports == null) {
            return view.put("status", "incomplete");
        }
        QueueRecord queue = parts.get(0).queue();
        Views.figures(view, queue, PartitionSums.of(reports));
        // Only work queues and topics compare backlogs: after partitions are added to a stream, its old ones have more
        // messages for a long time.
        if (queue.form() == GroupForm.WORK || queue.form() == GroupForm.TOPIC) {
            markHot(
                    view,
                    reports.stream()
                            .mapToDouble(report -> report.details().stats().ready())
                            .toArray(),
                    MIN_HOT_MESSAGES,
                    "waiting");
        }
        markHot(view, reports.stream().mapToDouble(Report::in).toArray(), MIN_HOT_PER_SECOND, "new");
        return view;
    }

    private static void markHot(JsonObject view, double[] figures, int min, String kind) {
        int top = 0;
        for (int i = 1; i < figures.length; i++) {
            top = figures[i] > figures[top] ? i : top;
        }
        double total = Arrays.stream(figures).sum();
        if (figures[top] >= min && figures[top] * (figures.length - 1) > HOT_RATIO * (total - figures[top])) {
            view.put("hotPartition", top)
                    .put(
                            "hot",
                            "Partition " + top + " has " + Math.round(100 * figures[top] / total) + " % of the " + kind
                                    + " messages.");
        }
    }

    private static JsonObject row(QueuePart part, @Nullable Report report) {
        JsonObject row =
                JsonObject.of("partition", part.number(), "shard", part.group().shard());
        if (report == null) {
            return row.put("status", part.queue().ready() ? "unavailable" : "pending");
        }
        JsonObject all = Views.figures(new JsonObject(), part.queue().form(), report);
        row.put("status", report.stopped() ? "stopped" : "ready");
        ROW_FIELDS.stream().filter(all::containsKey).forEach(field -> row.put(field, all.getValue(field)));
        return row;
    }
}
