package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import io.sluice.protocol.ExchangeType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exchanges and bindings of a queue group. */
@Command(name = "exchange", description = "Manage exchanges and bindings, which route AMQP 0-9-1 messages.")
public final class ExchangeCommand extends CommandGroup {
    private static final String GROUP = "[TENANT] GROUP";
    private static final String EXCHANGE = "[TENANT] GROUP/EXCHANGE";

    @Command(description = "List the declared exchanges of a group. The exchanges named amq.* always exist.")
    void list(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = GROUP, hideParamSyntax = true)
                    List<String> words) {
        print(
                admin,
                admin.item(words),
                "exchanges",
                List.of(
                        TableColumn.of("EXCHANGE", "name"),
                        TableColumn.of("TYPE", "type"),
                        TableColumn.of("AUTO-DELETE", "autoDelete"),
                        TableColumn.of("INTERNAL", "internal"),
                        TableColumn.of("ALTERNATE", "alternate"),
                        TableColumn.of("DELAYED", "delayed")));
    }

    @Command(description = "List the bindings of a group.")
    void bindings(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = GROUP, hideParamSyntax = true)
                    List<String> words) {
        print(
                admin,
                admin.item(words),
                "bindings",
                List.of(
                        TableColumn.of("FROM", "source"),
                        new TableColumn(
                                "TO",
                                row -> (row.path("toExchange").asBoolean() ? "exchange " : "queue ")
                                        + Printer.text(row.path("destination"))),
                        TableColumn.of("KEY", "key"),
                        new TableColumn(
                                "ARGUMENTS",
                                row -> row.path("arguments").isEmpty()
                                        ? "-"
                                        : Printer.plain(row.path("arguments").toString()))));
    }

    @Command(description = "Declare an exchange. Repeating the command changes nothing.")
    void put(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = EXCHANGE, hideParamSyntax = true)
                    List<String> words,
            @Mixin ExchangeOptions exchange) {
        admin.done(post(admin, words, "/exchanges", "name", exchange.toJson()), "declared " + admin.item(words));
    }

    @Command(description = "Delete an exchange with its bindings. Messages in queues stay.")
    void delete(
            @Mixin AdminOptions admin,
            @Mixin DropOptions drop,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = EXCHANGE, hideParamSyntax = true)
                    List<String> words,
            @Option(names = "--if-unused", description = "delete the exchange only if nothing is bound to it")
                    boolean ifUnused) {
        admin.done(
                post(
                        admin,
                        words,
                        drop.addTo("/exchanges/delete"),
                        "name",
                        AdminApi.JSON.createObjectNode().put("ifUnused", ifUnused)),
                admin.item(words) + " is deleted");
    }

    @Command(description = "Bind a queue or another exchange to an exchange.")
    void bind(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = EXCHANGE, hideParamSyntax = true)
                    List<String> words,
            @Mixin BindingOptions binding) {
        admin.done(post(admin, words, "/bindings", "source", binding.toJson()), "bound to " + admin.item(words));
    }

    @Command(description = "Remove the binding with exactly this routing key and these arguments.")
    void unbind(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = EXCHANGE, hideParamSyntax = true)
                    List<String> words,
            @Mixin BindingOptions binding) {
        admin.done(
                post(admin, words, "/bindings/delete", "source", binding.toJson()),
                admin.item(words) + " has no such binding now");
    }

    static void print(AdminOptions admin, TenantItem group, String kind, List<TableColumn> columns) {
        admin.printer()
                .rows(kind, admin.api().all(AdminApi.groupPath(group.tenant(), group.name(), kind), kind), columns);
    }

    /** @param field of the body that gets the exchange's name */
    private static JsonNode post(AdminOptions admin, List<String> words, String path, String field, ObjectNode body) {
        TenantItem item = admin.item(words);
        String[] names = item.name().split("/", 2);
        if (names.length < 2) {
            throw CliException.usage("'" + item.name() + "' should be GROUP/EXCHANGE");
        }
        return admin.api().post(AdminApi.groupPath(item.tenant(), names[0]) + path, body.put(field, names[1]));
    }

    /** An exchange without its name. */
    static final class ExchangeOptions {
        @Option(names = "--type", defaultValue = "direct", description = ExchangeType.LABELS + "; default: direct")
        private String type = "";

        @Option(
                names = "--alternate",
                defaultValue = "",
                description = "alternate exchange, which receives the messages that match no binding")
        private String alternate = "";

        @Option(names = "--internal", description = "do not let clients publish to the exchange")
        private boolean internal;

        @Option(names = "--auto-delete", description = "delete the exchange when its last binding is removed")
        private boolean autoDelete;

        @Option(
                names = "--argument",
                paramLabel = "NAME=VALUE",
                description = "x-delayed-type, hash-header or hash-property")
        private Map<String, String> arguments = new LinkedHashMap<>();

        ObjectNode toJson() {
            ObjectNode body = AdminApi.JSON
                    .createObjectNode()
                    .put("type", type)
                    .put("alternate", alternate)
                    .put("internal", internal)
                    .put("autoDelete", autoDelete);
            return arguments.isEmpty() ? body : body.set("arguments", AdminApi.JSON.valueToTree(arguments));
        }
    }

    /** A binding without its source. */
    static final class BindingOptions {
        @Option(names = "--queue", description = "the queue of the same group that receives the messages")
        private @Nullable String queue;

        @Option(names = "--exchange", description = "the exchange that receives the messages, instead of a queue")
        private @Nullable String exchange;

        @Option(
                names = "--routing-key",
                paramLabel = "KEY",
                description = "a routing key; a pattern for a topic exchange; a weight for x-consistent-hash")
        private String key = "";

        @Option(
                names = "--argument",
                paramLabel = "NAME=VALUE",
                description = "a header that a headers exchange must match, or x-match")
        private Map<String, String> arguments = new LinkedHashMap<>();

        ObjectNode toJson() {
            if ((queue == null) == (exchange == null)) {
                throw CliException.usage("give either --queue or --exchange");
            }
            ObjectNode body = AdminApi.JSON
                    .createObjectNode()
                    .put("destination", queue == null ? exchange : queue)
                    .put("toExchange", queue == null)
                    .put("key", key);
            arguments.forEach(body.putObject("arguments")::put);
            return body;
        }
    }
}
