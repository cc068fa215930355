package io.sluice.cli.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.TableColumn;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints usage records. */
@Command(
        name = "usage",
        description = {
            "Show the usage of tenants in the last 13 months: messages, bytes, storage, connections and time"
                    + " throttled.",
            "A time is a month, day or hour in UTC: 2030-01, 2030-01-31 or 2030-01-31T12:00Z."
        })
public final class UsageRecordsCommand implements Callable<Integer> {
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("FROM", "time"),
            TableColumn.of("TENANT", "tenant"),
            TableColumn.of("QUEUE", "queue"),
            TableColumn.of("PUBLISHED", "published"),
            TableColumn.of("BYTES-IN", "publishedBytes"),
            TableColumn.of("DELIVERED", "delivered"),
            TableColumn.of("BYTES-OUT", "deliveredBytes"),
            TableColumn.of("ACKED", "acked"),
            TableColumn.of("STORED", "storedBytes"),
            TableColumn.of("CONNECTIONS", "connections"),
            TableColumn.age("HELD-BACK", "heldBackMs"));

    @Mixin
    private AdminOptions admin;

    @Spec
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "TENANT",
            description = "show only this tenant; the tenant's API key is sufficient")
    private @Nullable String tenant;

    @Option(names = "--from", paramLabel = "TIME", description = "start of the period (default: this month)")
    private @Nullable String from;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            description = "end of the period, which is not included (default: now)")
    private @Nullable String to;

    @Option(
            names = "--step",
            defaultValue = "total",
            description = "one record for each hour, day or month, or the total (default)")
    private String step;

    @Option(names = "--by", defaultValue = "tenant", description = "one record for each tenant (default) or queue")
    private String by;

    @Option(names = "--csv", description = "print CSV, for spreadsheets")
    private boolean csv;

    private boolean begun;

    @Override
    public Integer call() {
        if (csv && admin.printsJson()) {
            throw CliException.usage("give either --csv or --json");
        }
        AdminApi api = tenant == null ? admin.api() : admin.apiFor(tenant);
        String path = admin.listPath(tenant, "usage-records");
        String query = "?paged=true" + parameter("to", to) + parameter("step", step) + parameter("by", by)
                + parameter("format", csv ? "csv" : "json");
        PrintWriter out = spec.commandLine().getOut();
        String next = from;
        do {
            HttpResponse<String> page = api.report(path + query + parameter("from", next));
            print(page.body(), out);
            next = page.headers().firstValue("Sluice-Next-From").orElse(null);
        } while (next != null && !out.checkError());
        if (admin.printsJson()) {
            out.println(begun ? "\n]}" : "{\"records\":[]}");
        }
        out.flush();
        return 0;
    }

    /** A page at a time, since all hours of all queues may not fit the heap. */
    private void print(String page, PrintWriter out) {
        if (csv) {
            out.print(begun ? page.substring(page.indexOf('\n') + 1) : page);
            begun = true;
        } else if (!(AdminApi.parse(page).path("records") instanceof ArrayNode records)) {
            throw new CliException("the response has no usage records: is --server the admin API of a node?");
        } else if (admin.printsJson()) {
            for (JsonNode record : records) {
                out.print((begun ? ",\n" : "{\"records\":[\n") + record);
                begun = true;
            }
        } else if (!begun || !records.isEmpty()) {
            List<TableColumn> shown = COLUMNS.stream()
                    .filter(column -> by.equals("queue") || !column.heading().equals("QUEUE"))
                    .toList();
            admin.printer().rows("records", records, shown);
            begun = true;
        }
    }

    private static String parameter(String name, @Nullable String value) {
        return value == null ? "" : "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
