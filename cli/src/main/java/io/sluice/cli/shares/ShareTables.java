package io.sluice.cli.shares;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import java.util.stream.Stream;

/** Prints a tenant's offers and links for people. */
final class ShareTables {
    private static final TableColumn SOURCE = TableColumn.of("SOURCE", "source");
    private static final TableColumn FILTER = TableColumn.of("FILTER", "filter");
    private static final TableColumn HISTORY = TableColumn.of("HISTORY", "history");

    private static final List<TableColumn> OFFERS =
            withProgress(TableColumn.of("STREAM", "stream"), TableColumn.of("TO", "to"), FILTER, HISTORY);
    private static final List<TableColumn> RECEIVED = List.of(
            SOURCE,
            FILTER,
            HISTORY,
            TableColumn.of("PARTITIONS", "partitions"),
            TableColumn.of("ACCEPTED", "accepted"));
    private static final List<TableColumn> LINKS = withProgress(SOURCE, TableColumn.of("INTO", "into"));

    private ShareTables() {}

    private static List<TableColumn> withProgress(TableColumn... first) {
        Stream<TableColumn> progress = Stream.of(
                TableColumn.of("STATE", "state"),
                TableColumn.of("LAG", "lag"),
                TableColumn.of("MISSED", "missed"),
                TableColumn.time("LAST-LOOK", "lastLook"));
        return Stream.concat(Stream.of(first), progress).toList();
    }

    /** @param all has the lists {@code offers}, {@code received} and {@code links} of the admin API */
    static void print(Printer printer, String tenant, JsonNode all) {
        table(printer, "Offers made", all.path("offers"), OFFERS);
        printer.line(all, "");
        table(printer, "Offers received", all.path("received"), RECEIVED);
        printer.line(all, "");
        table(printer, "Links", all.path("links"), LINKS);
        for (JsonNode offer : all.path("offers")) {
            if (offer.path("queueDeleted").asBoolean()) {
                printer.line(offer, "");
                printer.line(
                        offer,
                        "The stream " + Printer.text(offer.path("stream")) + " that is offered to "
                                + Printer.text(offer.path("to")) + " is deleted: undelete it, or revoke the offer");
            }
        }
        for (JsonNode link : all.path("links")) {
            if (link.has("reason")) {
                explain(printer, tenant, link);
            }
        }
    }

    private static void table(Printer printer, String title, JsonNode list, List<TableColumn> columns) {
        printer.line(list, title + (list.isEmpty() ? ": none" : ":"));
        if (list instanceof ArrayNode rows && !rows.isEmpty()) {
            printer.rows(rows, rows, columns);
        }
    }

    private static void explain(Printer printer, String tenant, JsonNode link) {
        String source = Printer.text(link.path("source"));
        long stalledMs = link.path("stalledMs").asLong();
        printer.line(link, "");
        printer.line(
                link,
                "The link from " + source + " is " + Printer.text(link.path("state"))
                        + (stalledMs > 0 ? " (for " + NumberText.duration(stalledMs) + ")" : "") + ": "
                        + Printer.text(link.path("reason")));
        for (JsonNode message : link.path("blocked")) {
            printer.line(
                    message,
                    "  sluice share skip " + tenant + " " + source + " --partition "
                            + message.path("partition").asInt() + " --offset "
                            + message.path("offset").asLong());
        }
    }
}
