package io.sluice.cli.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Clients that are connected. */
@Command(name = "connection", description = "List the connected clients, and close connections.")
public final class ConnectionCommand extends CommandGroup {
    private static final int MOST = 200;

    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("ID", "id"),
            TableColumn.of("TENANT", "tenant"),
            new TableColumn("KEY", ConnectionCommand::key),
            TableColumn.of("CLIENT", "client"),
            TableColumn.of("ADDRESS", "address"),
            TableColumn.of("PROTOCOL", "protocol"),
            TableColumn.of("NODE", "node"),
            TableColumn.time("SINCE", "since"),
            TableColumn.of("PUBLISHED/S", "published"),
            TableColumn.of("DELIVERED/S", "delivered"),
            new TableColumn("CONSUMES", ConnectionCommand::consumed),
            TableColumn.of("HELD BY", "heldBy"));

    @Command(
            description = {
                "List clients and their activity, newest first.",
                "Without a tenant, the list covers all tenants. The column HELD BY shows why a client is waiting. It"
                        + " names a limit of the tenant, `acks` if the client must ack first, `reading` if the"
                        + " client does not read from its connection, or `memory` if the node is short of memory."
            })
    void list(
            @Mixin AdminOptions admin,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant,
            @Option(
                            names = "--find",
                            defaultValue = "",
                            description = "list only clients with this text in a name, an address or a queue")
                    String find,
            @Option(
                            names = "--limit",
                            defaultValue = "50",
                            description = "maximum number of clients, up to 200 (default: 50)")
                    int limit,
            @Option(
                            names = "--old-secret",
                            description = "list only clients that use the old secret of a rotated API key")
                    boolean oldSecret) {
        if (limit < 1 || limit > MOST) {
            throw CliException.usage("--limit: must be 1 to " + MOST + ", is " + limit);
        }
        String path = admin.listPath(tenant, "connections");
        String query = "?limit=" + limit + "&find=" + URLEncoder.encode(find, StandardCharsets.UTF_8);
        JsonNode page = admin.api().get(path + query + (oldSecret ? "&oldSecret=true" : ""));
        admin.printer().rows(page, (ArrayNode) page.path("connections"), COLUMNS);
        if (page.path("next").isTextual()) {
            admin.say("there are more: --limit or --find shows others");
        }
        page.path("silent").forEach(node -> admin.say("node " + node.asText() + " did not respond"));
    }

    private static String key(JsonNode connection) {
        String name = Printer.text(connection.path("key"));
        if (!connection.has("oldSecret")) {
            return name;
        }
        return name + (connection.path("oldSecret").asBoolean() ? " (old secret)" : " (new secret)");
    }

    private static String consumed(JsonNode connection) {
        List<String> queues = new ArrayList<>();
        connection
                .path("consumers")
                .forEach(consumer -> queues.add(consumer.path("queue").asText() + " ("
                        + consumer.path("unacked").asText() + " of "
                        + consumer.path("prefetch").asText() + " unacked" + priority(consumer)
                        + (consumer.path("timedOut").asBoolean() ? ", timed out)" : ")")));
        return queues.isEmpty() ? "-" : String.join(", ", queues);
    }

    private static String priority(JsonNode consumer) {
        int priority = consumer.path("priority").asInt();
        return priority == 0 ? "" : ", priority " + priority;
    }

    @Command(description = "Close a connection. The unacked messages of its consumers are requeued at once.")
    void close(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] ID", hideParamSyntax = true)
                    List<String> words) {
        TenantItem connection = admin.item(words);
        admin.done(
                admin.api().delete(AdminApi.path("tenants", connection.tenant(), "connections", connection.name())),
                "closed " + connection);
    }
}
