package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.TableColumn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Names one deleted tenant. */
final class DeletedTenantOptions {
    @Parameters(paramLabel = "TENANT", description = "name of the deleted tenant")
    private String tenant = "";

    @Option(
            names = "--account",
            paramLabel = "NUMBER",
            description = "account of the deleted tenant, if several tenants had that name")
    private @Nullable Long account;

    /** @param as its new name, or null */
    String path(String action, @Nullable String as) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        if (account != null) {
            query.add("account=" + account);
        }
        if (as != null) {
            query.add("as=" + URLEncoder.encode(as, StandardCharsets.UTF_8));
        }
        return AdminApi.path("deleted-tenants", tenant, action) + query;
    }

    /** The columns of a list of deleted tenants. */
    static List<TableColumn> columns(TableColumn... more) {
        List<TableColumn> columns = new ArrayList<>(List.of(
                TableColumn.of("TENANT", "tenant"),
                TableColumn.of("ACCOUNT", "account"),
                TableColumn.of("QUEUES", "queueCount"),
                TableColumn.of("MESSAGES", "messages"),
                TableColumn.of("BYTES", "bytes"),
                TableColumn.time("DELETED", "deleted"),
                TableColumn.of("BY", "deletedBy")));
        columns.addAll(List.of(more));
        return columns;
    }

    /** Returns the lines that tell people which grace periods are guaranteed. An older node does not report that. */
    static List<String> describeGuarantees(JsonNode tenants) {
        if (!tenants.path(0).has("guaranteed")) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        for (JsonNode each : tenants) {
            if (each.path("guaranteed").asBoolean()) {
                lines.add("guaranteed: " + each.path("tenant").asText() + " (account "
                        + each.path("account").asText() + ")");
            }
        }
        if (lines.size() < tenants.size()) {
            lines.add((lines.isEmpty() ? "these tenants" : "the others")
                    + " are purged earlier if disk space or memory runs short");
        }
        return lines;
    }

    /** The outcome of a deletion or a purge, for people. */
    static String describe(JsonNode answer) {
        String name = answer.path("tenant").asText();
        if (answer.has("warning")) {
            return "deleted " + name + "; " + answer.path("warning").asText();
        }
        if (answer.has("kept")) {
            return "deleted " + name + "; `sluice tenant undelete " + name + "` restores it until "
                    + answer.at("/kept/keptUntil").asText()
                    + (answer.at("/kept/guaranteed").asBoolean()
                            ? ""
                            : ", but it is purged earlier if disk space or memory runs short");
        }
        JsonNode receipt = answer.path("receipt");
        return receipt.isMissingNode()
                ? "deleted " + name
                : "purged %s: queues %s, messages %s, bytes %s"
                        .formatted(
                                name,
                                receipt.path("queueCount"),
                                receipt.path("messages").asText("unknown"),
                                receipt.path("bytes").asText("unknown"));
    }
}
