package io.sluice.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.terminal.Figures;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of commands that bring messages back, and what those commands say about expiry. */
public final class HoldExpiry {
    private static final int MOST_NAMED = 5;

    @Option(names = "--hold-expiry", description = "keep expired messages until you run `sluice expiry release`")
    private boolean hold;

    /** Adds nothing unless it is set, since older nodes refuse parameters that they do not know. */
    public String addTo(String path) {
        return hold ? path + (path.contains("?") ? "&" : "?") + "holdExpiry=true" : path;
    }

    /** To append to a line about this answer. Empty if nothing is overdue or held. */
    public static String describe(JsonNode answer) {
        JsonNode report = answer.path("expiry");
        long expiring = report.path("expiring").asLong();
        long kept = report.path("overdue").asLong() - expiring;
        StringBuilder text = new StringBuilder();
        if (expiring > 0) {
            text.append("; %s messages have expired, and leave their queues without --hold-expiry (%s)"
                    .formatted(Figures.count(expiring), expiringQueues(report)));
        }
        if (report.path("heldQueues").asLong() > 0) {
            text.append("; expiry is held in %s queues, with %s expired messages, until `sluice expiry release`"
                    .formatted(report.path("heldQueues"), Figures.count(kept)));
        } else if (kept > 0) {
            text.append("; %s messages would have expired meanwhile, and keep the time that they had left"
                    .formatted(Figures.count(kept)));
        }
        if (!report.path("complete").asBoolean(true)) {
            text.append("; a shard did not report its expired messages: see `sluice expiry list`");
        }
        return text.toString();
    }

    private static String expiringQueues(JsonNode report) {
        List<String> named = new ArrayList<>();
        for (JsonNode row : report.path("queues")) {
            if (row.path("expiring").asLong() > 0) {
                named.add(row.path("queue").asText() + ": " + row.path("expiring"));
            }
        }
        return named.size() <= MOST_NAMED
                ? String.join(", ", named)
                : String.join(", ", named.subList(0, MOST_NAMED)) + " and more";
    }
}
