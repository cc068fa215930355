package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows, holds and releases the expiry of messages. */
@Command(name = "expiry", description = "Hold or release the expiry of messages.")
public final class ExpiryCommand extends CommandGroup {
    @Command(description = "List the queues that have overdue messages or an expiry hold.")
    void list(@Mixin AdminOptions admin, @Mixin ExpiryScope scope) {
        print(admin, scope.ask(admin, "", admin.api()::get));
    }

    @Command(description = "Hold the expiry in all queues that have messages which can expire.")
    void hold(@Mixin AdminOptions admin, @Mixin ExpiryScope scope) {
        AdminApi api = admin.api();
        print(admin, scope.ask(admin, "/hold", path -> api.post(path, null)));
    }

    @Command(
            description = "Release the expiry hold, so that the original expiry times apply again. Overdue messages"
                    + " expire at once.")
    void release(@Mixin AdminOptions admin, @Mixin ExpiryScope scope) {
        AdminApi api = admin.api();
        ArrayNode rows = scope.ask(admin, "/release", path -> api.post(path, null));
        long overdue =
                rows.findValues("overdue").stream().mapToLong(JsonNode::asLong).sum();
        admin.done(
                AdminApi.JSON.createObjectNode().set("queues", rows),
                "released " + rows.size() + " queues, with " + NumberText.count(overdue) + " expired messages");
    }

    private static void print(AdminOptions admin, ArrayNode rows) {
        admin.printer()
                .rows(
                        "queues",
                        rows,
                        List.of(
                                TableColumn.of("TENANT", "tenant"),
                                TableColumn.of("QUEUE", "queue"),
                                new TableColumn(
                                        "OVERDUE",
                                        row -> (row.path("exact").asBoolean() ? "" : "about ") + row.path("overdue")),
                                TableColumn.of("EXPIRING", "expiring"),
                                TableColumn.of("HELD", "held")));
    }

    /** The queues that a command means. */
    static final class ExpiryScope {
        @Parameters(arity = "0..1", paramLabel = "TENANT")
        private @Nullable String tenant;

        @Option(names = "--queue", paramLabel = "GROUP/QUEUE", description = "apply to this queue only")
        private @Nullable String queue;

        @Option(names = "--all", description = "apply to all tenants")
        private boolean all;

        /** Sends a request for each tenant, and returns the queues of all answers. */
        ArrayNode ask(AdminOptions admin, String action, Function<String, JsonNode> request) {
            if (all && (tenant != null || queue != null)) {
                throw CliException.usage("--all means all tenants: leave out the tenant and --queue");
            }
            List<String> names = new ArrayList<>();
            if (all) {
                admin.api()
                        .all("/v1/tenants", "tenants")
                        .forEach(each -> names.add(each.path("tenant").asText()));
            } else {
                names.add(admin.tenant(tenant));
            }
            String query = queue == null ? "" : "?queue=" + URLEncoder.encode(queue, StandardCharsets.UTF_8);
            ArrayNode rows = AdminApi.JSON.createArrayNode();
            for (String name : names) {
                JsonNode report = request.apply(AdminApi.path("tenants", name, "expiry") + action + query);
                report.path("queues").forEach(row -> rows.add(((ObjectNode) row).put("tenant", name)));
                if (!report.path("complete").asBoolean()) {
                    admin.say("A shard did not respond, so queues of " + name + " may be missing here.");
                }
            }
            return rows;
        }
    }
}
