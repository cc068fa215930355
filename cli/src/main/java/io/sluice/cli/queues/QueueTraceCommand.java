package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The recent events of a message. */
@Command(
        name = "trace",
        description = {
            "Show the recent events of a message on all nodes, oldest first.",
            "If several messages match, the column MESSAGE numbers them."
        })
final class QueueTraceCommand implements Runnable {
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("TIME", "time"),
            TableColumn.of("MESSAGE", "message"),
            TableColumn.of("EVENT", "event"),
            TableColumn.of("QUEUE", "queue"),
            TableColumn.of("DELIVERY", "delivery"),
            TableColumn.of("NODE", "node"),
            TableColumn.of("PROTOCOL", "protocol"),
            TableColumn.of("BY", "by"),
            TableColumn.of("DETAIL", "detail"));

    @Mixin
    private AdminOptions admin;

    @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] GROUP/QUEUE", hideParamSyntax = true)
    private List<String> queue;

    @Option(
            names = "--id",
            defaultValue = "",
            description = "the message's header message-id, its SQS MessageId, or its trace id")
    private String id;

    @Option(
            names = "--message-key",
            paramLabel = "KEY",
            defaultValue = "",
            description = "the message key, routing key or MQTT topic")
    private String key;

    @Override
    public void run() {
        if (id.isEmpty() && key.isEmpty()) {
            throw CliException.usage("name the message with --id or --message-key");
        }
        TenantItem item = admin.queue(queue);
        JsonNode page = admin.apiFor(item.tenant())
                .get(QueueCommand.path(item) + "/trace?id=" + URLEncoder.encode(id, StandardCharsets.UTF_8) + "&key="
                        + URLEncoder.encode(key, StandardCharsets.UTF_8));
        admin.printer().rows(page, (ArrayNode) page.path("events"), COLUMNS);
        page.path("silent").forEach(node -> admin.say("node " + node.asText() + " did not respond"));
        if (!page.path("complete").asBoolean()) {
            admin.say("events may be missing: nodes keep only tracing.eventsPerSecond and tracing.eventsPerTenant");
        }
    }
}
