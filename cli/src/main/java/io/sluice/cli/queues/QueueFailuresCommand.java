package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The messages of a queue, grouped by the reason of their failure. */
@Command(
        name = "failures",
        description = {
            "Group the dead letters of a queue by why they failed, the largest group first.",
            "Reasons that differ only in numbers and ids form one group. `sluice queue redrive --failure ID` sends a"
                    + " group back. Reasons are shown only with an API key that may consume from the queue."
        })
final class QueueFailuresCommand implements Runnable {
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("ID", "id"),
            TableColumn.of("MESSAGES", "messages"),
            orDash("SOURCE", "source"),
            orDash("CAUSE", "cause"),
            TableColumn.time("LAST", "last"),
            orDash("REASON", "pattern"));

    @Mixin
    private AdminOptions admin;

    @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] GROUP/QUEUE", hideParamSyntax = true)
    private List<String> queue;

    @Option(names = "--after", defaultValue = "0", description = "continue where an earlier call stopped")
    private long after;

    private static TableColumn orDash(String heading, String field) {
        return new TableColumn(
                heading, row -> row.path(field).asText().isEmpty() ? "-" : Printer.text(row.path(field)));
    }

    @Override
    public void run() {
        TenantItem item = admin.queue(queue);
        JsonNode page = admin.apiFor(item.tenant()).get(QueueCommand.path(item) + "/failures?after=" + after);
        admin.printer().rows(page, (ArrayNode) page.path("groups"), COLUMNS);
        if (page.path("ungrouped").asLong() > 0) {
            admin.say(page.path("ungrouped") + " messages are in further groups");
        }
        if (page.path("next").isNumber()) {
            admin.say("examined " + page.path("examined") + " messages, and there may be more: --after "
                    + page.path("next"));
        }
    }
}
