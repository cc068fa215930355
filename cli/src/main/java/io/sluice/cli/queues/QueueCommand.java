package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.GraceOptions;
import io.sluice.cli.options.KeyValues;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Queues of a group. */
@Command(
        name = "queue",
        description = "Manage queues.",
        subcommands = {QueueFailuresCommand.class, QueueTraceCommand.class})
public final class QueueCommand extends CommandGroup {
    private static final int PEEK_MOST = 100;
    private static final int BODY_WIDTH = 60;
    static final String POSITION = "a message by its position, as `queue peek` shows it; can be repeated";
    private static final String QUEUE = "[TENANT] GROUP/QUEUE";
    private static final String SUBSCRIPTION = "in a topic, apply to this subscription only";

    @Command(description = "Create a queue, or change its options.")
    void put(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Mixin DeclaredSubscriptions subscriptions,
            @Option(
                            names = "--set",
                            paramLabel = "OPTION=VALUE",
                            description = "a queue option, for example form=topic (the queue type), maxMessages=1000,"
                                    + " overflow=drop-oldest, maxDeliveries=5, deadLetterQueue=dead, ttlMs=60000,"
                                    + " orderByKey=true or delayMs=5000")
                    Map<String, String> options,
            @Option(
                            names = "--label",
                            paramLabel = "NAME=TEXT",
                            description =
                                    "a text of your own that is stored with the queue; NAME=none removes the label")
                    @Nullable
                    Map<String, String> labels,
            @Mixin ChangeOptions change) {
        ObjectNode body = KeyValues.toJson(options == null ? new LinkedHashMap<>() : options, admin::say);
        if (labels != null) {
            ObjectNode all = body.putObject("labels");
            labels.forEach((name, text) -> all.put(name, text.equals("none") ? null : text));
        }
        TenantItem item = admin.queue(queue);
        subscriptions.addTo(body, () -> admin.api().get(path(item)));
        String path = path(item) + change.query();
        // Only clients make queues with names that need mapping. Here such a name may be a typing error.
        boolean mayMake = Addresses.mapped(item.name()).equals(item.name());
        admin.printer()
                .print(mayMake ? admin.api().put(path, body) : admin.api().patch(path, body));
    }

    /** Columns of numbers. */
    enum Sort {
        DEPTH("depth"),
        WAITING("waiting"),
        UNACKED("unacked"),
        CONSUMERS("consumers"),
        OLDEST("oldestWaitingMs"),
        FAILING("failing"),
        DEAD("deadLettered"),
        BYTES("bytes");

        private final String field;

        Sort(String field) {
            this.field = field;
        }
    }

    @Command(description = "List queues and their waiting messages. Without a tenant, the list covers all tenants.")
    void list(
            @Mixin AdminOptions admin,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant,
            @Option(
                            names = "--sort",
                            paramLabel = "COLUMN",
                            description = "sort by one of ${COMPLETION-CANDIDATES}, largest first")
                    @Nullable
                    Sort sort,
            @Mixin QueueFinder finder) {
        AdminApi api = admin.api();
        List<JsonNode> queues = new ArrayList<>();
        String only = admin.scope(tenant);
        Iterable<JsonNode> tenants = only == null
                ? api.all("/v1/tenants", "tenants")
                : List.of(JsonNodeFactory.instance.objectNode().put("tenant", only));
        for (JsonNode each : tenants) {
            String name = each.path("tenant").asText();
            finder.list(api, name, admin::say).forEach(queue -> queues.add(((ObjectNode) queue).put("tenant", name)));
        }
        for (JsonNode queue : queues) {
            // Nodes of earlier releases have only these.
            if (queue.has("depth") && !queue.has("waiting")) {
                ((ObjectNode) queue).set("waiting", queue.get("depth"));
                ((ObjectNode) queue).set("oldestWaitingMs", queue.get("oldestAgeMs"));
            }
        }
        if (sort != null) {
            queues.sort(
                    Comparator.comparingLong(queue -> -queue.path(sort.field).asLong()));
        }
        ArrayNode rows = JsonNodeFactory.instance.arrayNode().addAll(queues);
        admin.printer()
                .rows(
                        "queues",
                        rows,
                        List.of(
                                TableColumn.of("TENANT", "tenant"),
                                new TableColumn("QUEUE", row -> Printer.plain(QueueFinder.givenAddress(row))),
                                TableColumn.of("DEPTH", "depth"),
                                TableColumn.of("UNACKED", "unacked"),
                                TableColumn.of("CONSUMERS", "consumers"),
                                TableColumn.age("OLDEST", "oldestWaitingMs"),
                                TableColumn.of("FAILING", "failing"),
                                TableColumn.of("DEAD", "deadLettered"),
                                TableColumn.of("BYTES", "bytes"),
                                TableColumn.of("STATUS", "status"),
                                new TableColumn(
                                        "FORM",
                                        row -> Printer.text(row.path("form")) + (row.has("local") ? ",local" : "")),
                                TableColumn.of("WAITING", "waiting")));
    }

    @Command(
            description = "Show a queue with its statistics: depth, unacked messages, consumers, failing messages, and"
                    + " drops by reason.")
    void get(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true)
                    List<String> queue) {
        String path = path(admin.queue(queue));
        ObjectNode found = (ObjectNode) QueueFinder.get(admin, admin.queue(queue), path);
        if (!found.has("local")
                && !found.path("status").asText().equals("incomplete")
                && !found.path("form").asText("work").equals("work")) {
            found.set("subscriptionFigures", admin.api().all(path + "/subscriptions", "subscriptions"));
        }
        admin.printer().print(found);
    }

    @Command(
            description = {
                "List the named subscriptions of a topic, with their lag and missed messages.",
                "The column LAG counts the messages that a subscription has yet to deliver."
            })
    void subscriptions(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true)
                    List<String> queue) {
        admin.printer()
                .rows(
                        "subscriptions",
                        admin.api().all(path(admin.queue(queue)) + "/subscriptions", "subscriptions"),
                        List.of(
                                TableColumn.of("SUBSCRIPTION", "name"),
                                TableColumn.of("FILTER", "filter"),
                                TableColumn.of("CONSUMERS", "consumers"),
                                TableColumn.of("LAG", "lag"),
                                TableColumn.of("UNACKED", "unacked"),
                                TableColumn.age("OLDEST", "oldestAgeMs"),
                                TableColumn.of("MISSED", "missed"),
                                TableColumn.of("DURABLE", "durable"),
                                TableColumn.of("PAUSED", "paused"),
                                TableColumn.of("MODE", "mode"),
                                TableColumn.of("OFFSET", "offset"),
                                TableColumn.of("SELECTOR", "where")));
    }

    /** Part of a queue that is shown. */
    enum State {
        READY,
        DELAYED,
        UNACKED,
        LANES,
        RETAINED
    }

    @Command(
            description = {
                "Show messages without consuming them, oldest first.",
                "Message keys, headers and bodies are shown only with an API key that may consume from the queue. Set"
                        + " SLUICE_TENANT and SLUICE_KEY, or use a context."
            })
    void peek(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            defaultValue = "READY",
                            description = "one of ${COMPLETION-CANDIDATES}; UNACKED shows the messages in flight, LANES"
                                    + " the oldest message of each lane, and RETAINED the retained messages"
                                    + " of an MQTT topic. A stream's messages are READY")
                    State state,
            @Option(names = "--count", defaultValue = "20", description = "maximum number of messages (default: 20)")
                    int count,
            @Option(names = "--after", defaultValue = "0", description = "continue where an earlier peek stopped")
                    long after) {
        if (count < 1 || count > PEEK_MOST) {
            throw CliException.usage("--count: must be 1 to " + PEEK_MOST + ", is " + count);
        }
        TenantItem item = admin.queue(queue);
        JsonNode page = admin.apiFor(item.tenant())
                .get(path(item) + "/messages?state=" + state.name().toLowerCase(Locale.ROOT) + "&limit=" + count
                        + "&after=" + after);
        List<TableColumn> columns = new ArrayList<>(List.of(
                TableColumn.of("POSITION", "position"),
                TableColumn.time("PUBLISHED", "published"),
                TableColumn.of("DELIVERIES", "deliveries"),
                TableColumn.of("FAILURES", "failures"),
                TableColumn.of("BYTES", "bytes"),
                new TableColumn("DIED", QueueCommand::death),
                TableColumn.of("KEY", "key"),
                new TableColumn("BODY", QueueCommand::body)));
        if (!page.path("messages").findValues("lastFailure").isEmpty()) {
            columns.add(new TableColumn("REASON", message -> Printer.text(message.at("/lastFailure/reason"))));
        }
        if (page.at("/messages/0").has("partition")) {
            columns.add(0, TableColumn.of("PARTITION", "partition"));
        }
        admin.printer().rows(page, (ArrayNode) page.path("messages"), columns);
        if (page.path("next").isNumber()) {
            admin.say("there may be more: --after " + page.path("next"));
        }
    }

    /** For example {@code created: failed}, or {@code events/billing: failed} for a subscription. */
    private static String death(JsonNode message) {
        JsonNode letter = message.path("deadLetter");
        String subscription = letter.path("subscription").asText();
        return letter.isMissingNode()
                ? "-"
                : letter.path("queue").asText() + (subscription.isEmpty() ? "" : "/" + subscription) + ": "
                        + letter.path("reason").asText();
    }

    static String body(JsonNode message) {
        String body = message.path("body").asText(message.path("bodyBase64").asText("-"));
        String line = Printer.plain(body);
        return line.length() <= BODY_WIDTH ? line : line.substring(0, BODY_WIDTH) + "…";
    }

    @Command(
            description = {
                "Send dead letters back to their original queues, or to another queue of the group.",
                "Their failure counts start again at 0. While a target queue is full, the remaining messages wait.",
                "The redrive runs on the server. Ctrl-C stops only the progress display, and --stop stops the redrive."
            })
    void redrive(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Mixin RedriveArguments options,
            @Option(names = "--stop", description = "stop the running redrive") boolean stop) {
        TenantItem item = admin.queue(queue);
        if (stop) {
            admin.done(admin.api().delete(path(item) + "/redrive"), "stopped: " + item + " redrives no more messages");
        } else if (options.group != null) {
            new RedriveRunner(admin, item.toString(), path(item))
                    .runGroup(admin.apiFor(item.tenant()), options.group, options.order());
        } else if (options.positions == null) {
            new RedriveRunner(admin, item.toString(), path(item)).run(options.order());
        } else {
            JsonNode sent = admin.api().post(path(item) + "/redrive", options.order());
            admin.done(sent, RedriveRunner.picked(sent.path("messages").asLong(), options.positions.size()));
        }
    }

    @Command(
            description = "Pause the deliveries of a queue. The queue still accepts new messages, and consumers can"
                    + " settle their unacked messages.")
    void pause(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION) @Nullable
                    String subscription) {
        pause(admin, admin.queue(queue), subscription, true);
    }

    @Command(description = "Resume the deliveries of a paused queue.")
    void resume(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION) @Nullable
                    String subscription) {
        pause(admin, admin.queue(queue), subscription, false);
    }

    private static void pause(AdminOptions admin, TenantItem queue, @Nullable String subscription, boolean paused) {
        ObjectNode change = AdminApi.JSON.createObjectNode().put("paused", paused);
        admin.done(
                admin.api().patch(path(queue, subscription), change),
                (paused ? "paused " : "resumed ") + name(queue, subscription));
    }

    @Command(description = "Change the mode of a subscription that has no consumers.")
    void mode(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(
                            names = "--subscription",
                            required = true,
                            paramLabel = "NAME",
                            description = "the subscription to change")
                    String subscription,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "MODE",
                            description = "shared, single, keyed, or default to follow the queue's options")
                    String to) {
        TenantItem item = admin.queue(queue);
        ObjectNode body = AdminApi.JSON.createObjectNode().put("mode", to);
        admin.done(
                admin.api().put(path(item, subscription) + "/mode", body),
                name(item, subscription) + " has mode " + to);
    }

    @Command(description = "Move a subscription of a stream, to read messages again or to skip them.")
    void seek(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(
                            names = "--subscription",
                            required = true,
                            paramLabel = "NAME",
                            description = "the subscription to move")
                    String subscription,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "PLACE",
                            description = "earliest, latest, an offset, or a time such as 2026-01-31T08:00:00Z")
                    String to,
            @Mixin DropOptions drop) {
        TenantItem item = admin.queue(queue);
        ObjectNode body = AdminApi.JSON.createObjectNode().put("to", to);
        JsonNode moved = admin.api().post(drop.addTo(path(item, subscription) + "/seek"), body);
        admin.done(moved, "moved " + name(item, subscription) + " to " + Printer.text(moved.path("to")));
    }

    @Command(description = "Drop individual messages that are not in flight.")
    void discard(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--position", required = true, description = POSITION) List<Long> positions) {
        ObjectNode body = AdminApi.JSON.createObjectNode();
        positions.forEach(body.putArray("positions")::add);
        JsonNode dropped = admin.api().post(path(admin.queue(queue)) + "/discard", body);
        admin.done(dropped, "discarded " + dropped.path("discarded") + " of " + positions.size() + " messages");
    }

    @Command(description = "Drop all waiting messages of a queue, or of one subscription.")
    void purge(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION) @Nullable
                    String subscription,
            @Option(names = "--yes", description = DropOptions.YES) boolean yes,
            @Mixin DropOptions drop) {
        TenantItem item = admin.queue(queue);
        String end = drop.addTo("/purge", yes);
        admin.done(
                send(admin, item, subscription, path -> admin.api().post(path + end, null)),
                "purged " + name(item, subscription));
    }

    @Command(description = "Delete a queue or one subscription. You can undelete it during a grace period.")
    void delete(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION) @Nullable
                    String subscription,
            @Option(names = "--yes", description = DropOptions.YES) boolean yes,
            @Mixin DropOptions drop,
            @Mixin GraceOptions grace) {
        TenantItem item = admin.queue(queue);
        String query = drop.addTo(grace.addTo(""), yes);
        admin.done(
                send(admin, item, subscription, path -> admin.api().delete(path + query)),
                "deleted " + name(item, subscription));
    }

    @Command(
            description = "Undelete a queue with its messages, subscriptions and bindings, or undelete one"
                    + " subscription.")
    void undelete(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = QUEUE, hideParamSyntax = true) List<String> queue,
            @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION) @Nullable
                    String subscription,
            @Mixin UndeleteOptions options,
            @Option(names = "--force", description = "delete the temporary queue that now has the same name")
                    boolean force,
            @Option(
                            names = "--merge",
                            description =
                                    "if another queue now has the same name, merge the messages and bindings into that"
                                            + " queue")
                    boolean merge) {
        TenantItem item = admin.queue(queue);
        if (subscription != null && (force || merge || options.holdsExpiry())) {
            throw CliException.usage("--force, --merge and --hold-expiry are for queues, not for --subscription");
        }
        String path = DropOptions.with(path(item, subscription) + "/undelete", "force", force);
        options.undelete(admin, item, DropOptions.with(path, "merge", merge));
    }

    /** Tries the local queue if there is no defined one, since {@code list} shows both. */
    private static JsonNode send(
            AdminOptions admin, TenantItem queue, @Nullable String subscription, Function<String, JsonNode> request) {
        try {
            return request.apply(path(queue, subscription));
        } catch (CliException e) {
            if (!e.isNotFound() || subscription != null) {
                throw e;
            }
            String[] parts = Addresses.split(
                    QueueFinder.local(admin, queue, e).path("queue").asText());
            return request.apply(AdminApi.groupPath(queue.tenant(), parts[0], "local-queues", parts[1]));
        }
    }

    private static String path(TenantItem queue, @Nullable String subscription) {
        String[] parts = Addresses.split(Addresses.mapped(queue.name()));
        return subscription == null
                ? path(queue)
                : AdminApi.groupPath(queue.tenant(), parts[0], "queues", parts[1], "subscriptions", subscription);
    }

    private static String name(TenantItem queue, @Nullable String subscription) {
        return subscription == null ? queue.toString() : "subscription " + subscription + " of " + queue;
    }

    static String path(TenantItem queue) {
        String[] parts = Addresses.split(Addresses.mapped(queue.name()));
        return AdminApi.groupPath(queue.tenant(), parts[0], "queues", parts[1]);
    }
}
