package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.Durations;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice schedules}. */
@Command(name = "schedules", description = "Manage the repeating schedules of a queue.")
public final class SchedulesCommand extends CommandGroup {
    private static final List<TableColumn> COLUMNS = List.of(
            new TableColumn("REPEATS", SchedulesCommand::repetition),
            new TableColumn(
                    "NEXT",
                    each -> each.path("paused").asBoolean()
                            ? "paused"
                            : TableColumn.time("", "due").cell().apply(each)),
            TableColumn.time("LAST", "last"),
            TableColumn.of("SENT", "occurrences"),
            TableColumn.of("SKIPPED", "skipped"));

    /** Names one schedule. */
    static final class Named {
        @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
        private List<String> queue = List.of();

        @Option(names = "--id", required = true, paramLabel = "ID", description = "the id of the schedule")
        private String id = "";

        void decide(AdminOptions admin, String route, String outcome) {
            DeferredRequests.decide(admin, queue, route, "schedule", id, outcome);
        }
    }

    /** The repetition and the message of a schedule. */
    static final class Definition {
        @Option(
                names = "--every",
                paramLabel = "DURATION",
                converter = Durations.Millis.class,
                description = "the interval, such as 90s or 2h")
        private @Nullable Long everyMs;

        @Option(
                names = "--cron",
                paramLabel = "EXPRESSION",
                description = "minute, hour, day, month and weekday, such as '30 9 * * MON-FRI'")
        private @Nullable String cron;

        @Option(
                names = "--zone",
                paramLabel = "ZONE",
                description = "the time zone of --cron, such as Europe/Berlin (default: UTC)")
        private @Nullable String zone;

        @Option(
                names = "--start",
                paramLabel = "TIME",
                description = "no occurrence is due before this time, and --every counts from it (default: now)")
        private @Nullable String start;

        @Option(names = "--body", paramLabel = "TEXT", description = "the body of each occurrence (default: empty)")
        private @Nullable String body;

        @Option(names = "--key", paramLabel = "KEY", description = "the message key of each occurrence")
        private @Nullable String key;

        @Option(names = "--header", paramLabel = "NAME=VALUE", description = "a header of each occurrence")
        private Map<String, String> headers = new LinkedHashMap<>();

        ObjectNode toJson(String id) {
            if ((everyMs == null) == (cron == null)) {
                throw CliException.usage("--every, --cron: give one of them");
            }
            ObjectNode json = AdminApi.JSON
                    .createObjectNode()
                    .put("id", id)
                    .put("everyMs", everyMs)
                    .put("cron", cron);
            json.put("zone", zone).put("start", start).put("body", body).put("key", key);
            json.properties().removeIf(each -> each.getValue().isNull());
            return json.set("headers", AdminApi.JSON.valueToTree(headers));
        }
    }

    private static String repetition(JsonNode schedule) {
        return schedule.has("cron")
                ? Printer.plain(schedule.path("cron").asText() + " in "
                        + schedule.path("zone").asText())
                : "every " + NumberText.duration(schedule.path("everyMs").asLong());
    }

    @Command(description = "Create or replace a schedule. It keeps its next due time if its repetition is the same.")
    void put(@Mixin AdminOptions admin, @Mixin Named named, @Mixin Definition definition) {
        ObjectNode json = definition.toJson(named.id);
        TenantItem item = admin.queue(named.queue);
        JsonNode response = admin.apiFor(item.tenant()).post(QueueCommand.path(item) + "/schedules", json);
        String outcome = response.path("created").asBoolean()
                ? "created"
                : response.path("changes").isEmpty() ? "unchanged" : "replaced";
        admin.done(response, "schedule '" + Printer.plain(named.id) + "' of " + item + " is " + outcome);
        admin.say(
                response.has("due")
                        ? "it repeats "
                                + (json.has("cron")
                                        ? "by "
                                                + repetition(json.put(
                                                        "zone",
                                                        json.path("zone").asText("UTC")))
                                        : repetition(json))
                                + ", and is next due at " + response.path("due").asText()
                        : "it is paused");
    }

    @Command(description = {"List the schedules of a queue, oldest first.", DeferredRequests.CONTENT})
    void list(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Mixin DeferredRequests.Page page) {
        DeferredRequests.list(admin, queue, "schedules", page, COLUMNS);
    }

    @Command(description = "Stop the occurrences of a schedule until it is resumed.")
    void pause(@Mixin AdminOptions admin, @Mixin Named named) {
        named.decide(admin, "/schedules/pause", "paused");
    }

    @Command(description = "Continue a schedule with its next due time from now on.")
    void resume(@Mixin AdminOptions admin, @Mixin Named named) {
        named.decide(admin, "/schedules/resume", "resumed");
    }

    @Command(name = "make-due", description = "Send one more occurrence now, also while the schedule is paused.")
    void makeDue(@Mixin AdminOptions admin, @Mixin Named named) {
        named.decide(admin, "/scheduled/make-due", "due now");
    }

    @Command(description = "Delete a schedule. Occurrences that were due before stay in the queue.")
    void cancel(@Mixin AdminOptions admin, @Mixin Named named) {
        named.decide(admin, "/scheduled/cancel", "cancelled");
    }
}
