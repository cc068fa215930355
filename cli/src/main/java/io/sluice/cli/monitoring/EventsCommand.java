package io.sluice.cli.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What happened lately. */
@Command(
        name = "events",
        description = {
            "Show what happened lately and why, the newest first: limits that were reached, messages that were dropped,"
                    + " nodes that were lost.",
            "What goes on is one line with its begin, its end so far and a count. Who changed what is in the audit log"
                    + " (GET /v1/audit)."
        })
public final class EventsCommand implements Callable<Integer> {
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.time("SINCE", "time"),
            TableColumn.time("UNTIL", "until"),
            TableColumn.of("TENANT", "tenant"),
            TableColumn.of("COUNT", "count"),
            TableColumn.of("WHAT", "text"));

    @Mixin
    private AdminOptions admin;

    @Parameters(arity = "0..1", paramLabel = "TENANT", description = "only what concerns this tenant")
    private @Nullable String tenant;

    @Option(names = "--find", defaultValue = "", description = "only events with this text")
    private String find;

    @Option(names = "--limit", defaultValue = "50", description = "most events, up to 1000 (default: ${DEFAULT-VALUE})")
    private int limit;

    @Override
    public Integer call() {
        String path = admin.listPath(tenant, "events");
        JsonNode page =
                admin.api().get(path + "?limit=" + limit + "&find=" + URLEncoder.encode(find, StandardCharsets.UTF_8));
        admin.printer().rows(page, (ArrayNode) page.path("events"), COLUMNS);
        return 0;
    }
}
