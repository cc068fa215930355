package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** What {@code sluice scheduled} and {@code sluice prepared} have in common. */
final class DeferredRequests {
    static final String QUEUE = "[TENANT] GROUP/QUEUE";
    static final String ID = "the id that the publisher gave to the message";
    static final String CONTENT =
            "Message keys, headers and bodies are shown only with an API key that may consume" + " from the queue.";

    private static final int MAX_COUNT = 100;

    private DeferredRequests() {}

    /** The options that select one page. */
    static final class Page {
        @Option(names = "--count", defaultValue = "20", description = "maximum number of messages (default: 20)")
        private int count;

        @Option(
                names = "--after",
                paramLabel = "CURSOR",
                defaultValue = "",
                description = "continue where an earlier list stopped")
        private String after = "";
    }

    /** @param own the columns between the id and the content */
    static void list(AdminOptions admin, List<String> queue, String kind, Page page, List<TableColumn> own) {
        if (page.count < 1 || page.count > MAX_COUNT) {
            throw CliException.usage("--count: must be 1 to " + MAX_COUNT + ", is " + page.count);
        }
        TenantItem item = admin.queue(queue);
        String after = page.after.isEmpty() ? "" : "&after=" + URLEncoder.encode(page.after, StandardCharsets.UTF_8);
        JsonNode found =
                admin.apiFor(item.tenant()).get(QueueCommand.path(item) + "/" + kind + "?limit=" + page.count + after);
        List<TableColumn> columns = new ArrayList<>(List.of(TableColumn.of("ID", "id")));
        columns.addAll(own);
        columns.add(TableColumn.of("BYTES", "bytes"));
        columns.add(TableColumn.of("KEY", "key"));
        columns.add(new TableColumn("BODY", QueueCommand::body));
        admin.printer().rows(found, (ArrayNode) found.path("messages"), columns);
        if (found.path("next").isTextual()) {
            admin.say("there may be more: --after " + Printer.text(found.path("next")));
        }
    }

    /** The server refuses the request unless the message has the requested outcome. */
    static void decide(AdminOptions admin, List<String> queue, String route, String id, String outcome) {
        decide(admin, queue, route, "message", id, outcome);
    }

    static void decide(AdminOptions admin, List<String> queue, String route, String noun, String id, String outcome) {
        TenantItem item = admin.queue(queue);
        JsonNode response;
        try {
            response = admin.api()
                    .post(
                            QueueCommand.path(item) + route,
                            AdminApi.JSON.createObjectNode().put("id", id));
        } catch (CliException e) {
            throw e.isUnavailable()
                    ? new CliException(e.getMessage() + "; the outcome is unknown, so run the command again")
                    : e;
        }
        admin.done(response, noun + " '" + Printer.plain(id) + "' of " + item + " is " + outcome);
    }
}
