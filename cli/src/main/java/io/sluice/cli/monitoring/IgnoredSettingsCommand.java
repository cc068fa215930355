package io.sluice.cli.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.Printer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the settings that a tenant's clients have sent without effect. */
@Command(
        name = "ignored-settings",
        description = {
            "Show the settings that a tenant's clients have sent, but that have no effect.",
            "Run it after you have tried your applications on Sluice. Each setting is shown with its remedy, and with"
                    + " the queues and API keys that used it. A node forgets its reports when it restarts."
        })
public final class IgnoredSettingsCommand implements Callable<Integer> {
    @Mixin
    private AdminOptions admin;

    @Parameters(arity = "0..1", paramLabel = "TENANT", description = "the tenant (default: that of your API key)")
    private @Nullable String tenant;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "show only settings that were sent within this time, such as 10m or 2h")
    private @Nullable String since;

    @Option(names = "--check", description = "exit with 1 if a setting is shown, or if a node did not respond")
    private boolean check;

    @Override
    public Integer call() {
        Instant earliest = since == null ? Instant.EPOCH : Instant.now().minusMillis(Durations.toMs("--since", since));
        JsonNode page = admin.api().get(AdminApi.path("tenants", admin.tenant(tenant), "ignored-settings"));
        ArrayNode rows = AdminApi.JSON.createArrayNode();
        for (JsonNode row : page.path("settings")) {
            if (!Instant.parse(row.path("until").asText()).isBefore(earliest)) {
                rows.add(row);
            }
        }
        if (admin.printsJson()) {
            admin.printer().print(((ObjectNode) page).set("settings", rows));
        } else {
            print(rows);
        }
        boolean complete = page.path("complete").asBoolean();
        if (!complete) {
            admin.say("warning: a node did not respond, so its reports are missing: find it with ./sluice node status");
        }
        return check && !(complete && rows.isEmpty()) ? 1 : 0;
    }

    private void print(ArrayNode rows) {
        if (rows.isEmpty()) {
            admin.say("no client has sent a setting without effect");
        }
        String previous = "";
        for (JsonNode row : rows) {
            String setting = text(row, "protocol") + ": " + text(row, "scope") + " '" + text(row, "setting") + "'";
            if (!setting.equals(previous)) {
                admin.printer().line(row, (previous.isEmpty() ? "" : "\n") + setting + "\n  " + text(row, "remedy"));
                previous = setting;
            }
            admin.printer().line(row, "  - " + use(row));
        }
    }

    private static String use(JsonNode row) {
        List<String> parts = Stream.of("queue", "key")
                .filter(field -> !text(row, field).isEmpty())
                .map(field -> field + " " + text(row, field))
                .toList();
        String client = (text(row, "client") + " " + text(row, "address")).strip();
        long count = row.path("count").asLong();
        return (parts.isEmpty() ? "further queues and keys" : String.join(", ", parts)) + ": "
                + (count == 1 ? "once, at " : count + " times, last at ")
                + text(row, "until").replaceFirst("\\.\\d+Z$", "Z")
                + (client.isEmpty() ? "" : " by " + client);
    }

    private static String text(JsonNode row, String field) {
        return Printer.plain(row.path(field).asText());
    }
}
