package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice consumer-group}. */
@Command(name = "consumer-group", description = "Show Kafka and RocketMQ consumer groups, and reset their offsets.")
public final class ConsumerGroupCommand extends CommandGroup {
    private static final String FIELD = "consumerGroups";
    private static final String HOME = "queue group of the topics (default: kafka)";
    private static final List<TableColumn> GROUPS = List.of(
            TableColumn.of("ID", "id"),
            TableColumn.of("MEMBERS", "members"),
            TableColumn.of("LAG", "lag"),
            TableColumn.of("MISSED", "missed"),
            TableColumn.time("COMMITTED", "committed"),
            new TableColumn("TOPICS", row -> String.join(", ", row.findValuesAsText("topic"))),
            TableColumn.of("PROTOCOL", "groupProtocol"));
    private static final List<TableColumn> PARTITIONS = List.of(
            TableColumn.of("TOPIC", "topic"),
            TableColumn.of("PARTITION", "partition"),
            TableColumn.of("OFFSET", "offset"),
            TableColumn.of("END", "endOffset"),
            TableColumn.of("LAG", "lag"),
            TableColumn.of("MISSED", "missed"),
            TableColumn.time("COMMITTED", "committed"));
    private static final List<TableColumn> MEMBERS = List.of(
            TableColumn.of("MEMBER", "memberId"),
            TableColumn.of("INSTANCE", "instanceId"),
            TableColumn.of("CLIENT", "clientId"),
            TableColumn.of("HOST", "host"),
            TableColumn.of("PROTOCOL", "groupProtocol"),
            new TableColumn("PARTITIONS", ConsumerGroupCommand::partitionsOf));
    private static final List<TableColumn> MOVES = List.of(
            TableColumn.of("TOPIC", "topic"),
            TableColumn.of("PARTITION", "partition"),
            TableColumn.of("OLD", "oldOffset"),
            TableColumn.of("NEW", "offset"),
            TableColumn.of("END", "endOffset"),
            TableColumn.of("LAG", "lag"));

    /** The options that say which offsets a reset changes, and to what. */
    static final class ResetOptions {
        @Option(
                names = "--to",
                required = true,
                paramLabel = "PLACE",
                description = "earliest, latest, a time such as 2026-01-31T08:00:00Z, or an offset in one partition")
        private String to = "";

        @Option(names = "--topic", description = "the only topic to reset (default: all that have an offset)")
        private @Nullable String topic;

        @Option(names = "--partition", paramLabel = "NUMBER", description = "the only partition of --topic to reset")
        private @Nullable Integer partition;

        @Option(names = "--create", description = "create the consumer group if it does not exist")
        private boolean create;

        ObjectNode body(String id) {
            ObjectNode body = AdminApi.JSON.createObjectNode().put("id", id).put("to", to);
            if (topic != null) {
                body.put("topic", topic);
            }
            if (partition != null) {
                body.put("partition", partition);
            }
            return body.put("create", create);
        }
    }

    @Command(description = "List the consumer groups, including groups without members.")
    void list(
            @Mixin AdminOptions admin,
            @Option(names = "--group", paramLabel = "GROUP", defaultValue = "kafka", description = HOME) String home,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        admin.printer().rows(FIELD, admin.api().all(path(admin.tenant(tenant), home), FIELD), GROUPS);
    }

    @Command(description = "Show the offset and the lag of a consumer group in each partition, and its members.")
    void get(
            @Mixin AdminOptions admin,
            @Option(names = "--group", paramLabel = "GROUP", defaultValue = "kafka", description = HOME) String home,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] ID", hideParamSyntax = true)
                    List<String> words) {
        TenantItem item = admin.item(words);
        String query = "?id=" + URLEncoder.encode(item.name(), StandardCharsets.UTF_8);
        JsonNode group =
                admin.api().get(path(item.tenant(), home) + query).path(FIELD).path(0);
        if (group.isMissingNode()) {
            throw new CliException("queue group '" + home + "' has no consumer group '" + item.name()
                    + "'; `sluice consumer-group list` shows those that exist");
        }
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        for (JsonNode topic : group.path("topics")) {
            for (JsonNode partition : topic.path("partitions")) {
                rows.add(partition
                        .<ObjectNode>deepCopy()
                        .put("topic", topic.path("topic").asText()));
            }
        }
        Printer printer = admin.printer();
        printer.rows(group, rows, PARTITIONS);
        if (group.path("memberDetails") instanceof ArrayNode members && !members.isEmpty()) {
            printer.appendTable("State: " + group.path("state").asText(), members, MEMBERS);
        } else if (!admin.printsJson()) {
            admin.say("Members: " + Printer.text(group.path("members")));
        }
    }

    @Command(description = "Reset the offsets of a stopped consumer group, to read messages again or to skip them.")
    void reset(
            @Mixin AdminOptions admin,
            @Option(names = "--group", paramLabel = "GROUP", defaultValue = "kafka", description = HOME) String home,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] ID", hideParamSyntax = true)
                    List<String> words,
            @Mixin ResetOptions reset,
            @Mixin DropOptions drop) {
        TenantItem item = admin.item(words);
        JsonNode answer = admin.api().post(drop.addTo(path(item.tenant(), home) + "/reset"), reset.body(item.name()));
        admin.printer().rows(answer, answer.withArrayProperty("partitions"), MOVES);
        if (!admin.printsJson()) {
            Printer.consequences(answer).forEach(admin::say);
            answer.path("warnings").forEach(each -> admin.say("warning: " + Printer.plain(each.asText())));
            admin.say("the new position is " + Printer.text(answer.path("to")));
            admin.say(answer.path("dryRun").asBoolean() ? "dry run: nothing was changed" : "the offsets are reset");
        }
    }

    /** Returns a text such as {@code orders:0,1 refunds:0 (revoking orders:2)}. */
    private static String partitionsOf(JsonNode member) {
        if (!member.has("assigned")) {
            return "unknown";
        }
        StringBuilder text = new StringBuilder(topics(member.path("assigned")));
        for (String change : List.of("revoking", "pending")) {
            if (!member.path(change).isEmpty()) {
                text.append(" (" + change + " " + topics(member.path(change)) + ")");
            }
        }
        return text.toString();
    }

    private static String topics(JsonNode topics) {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("none");
        topics.forEach(topic -> text.add(Printer.text(topic.path("topic")) + ":"
                + Printer.text(topic.path("partitions")).replace(" ", "")));
        return text.toString();
    }

    private static String path(String tenant, String home) {
        return AdminApi.groupPath(tenant, home, "consumer-groups");
    }
}
