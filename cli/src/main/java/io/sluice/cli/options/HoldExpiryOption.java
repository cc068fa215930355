package io.sluice.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.terminal.NumberText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --hold-expiry} of the commands that undelete or import messages, and their report on expiry. */
public final class HoldExpiryOption {
    private static final int MOST_NAMED = 5;

    @Option(names = "--hold-expiry", description = "keep expired messages until you run `sluice expiry release`")
    private boolean hold;

    /**
     * Adds the query parameter to the path, but only if the option is set, because older nodes reject unknown
     * parameters.
     */
    public String addTo(String path) {
        return hold ? path + (path.contains("?") ? "&" : "?") + "holdExpiry=true" : path;
    }

    /**
     * Returns the response's report on expiry, to append to a line of output. It is empty if no message is overdue and
     * no queue has an expiry hold.
     */
    public static String describe(JsonNode answer) {
        JsonNode report = answer.path("expiry");
        long expiring = report.path("expiring").asLong();
        long kept = report.path("overdue").asLong() - expiring;
        StringBuilder text = new StringBuilder();
        if (expiring > 0) {
            text.append("; %s messages have expired, and leave their queues without --hold-expiry (%s)"
                    .formatted(NumberText.count(expiring), expiringQueues(report)));
        }
        if (report.path("heldQueues").asLong() > 0) {
            text.append("; expiry is held in %s queues, with %s expired messages, until `sluice expiry release`"
                    .formatted(report.path("heldQueues"), NumberText.count(kept)));
        } else if (kept > 0) {
            text.append("; %s messages would have expired meanwhile, and keep the time that they had left"
                    .formatted(NumberText.count(kept)));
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
