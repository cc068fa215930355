package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Finds defined and local queues, also by the names that clients gave them. */
final class QueueFinder {
    @Option(
            names = "--find",
            paramLabel = "TEXT",
            description = "list only queues with this text in GROUP/QUEUE, ignoring case")
    private String find = "";

    @Option(names = "--defined", description = "omit temporary queues")
    private boolean defined;

    List<JsonNode> list(AdminApi api, String tenant, Consumer<String> notes) {
        String path = AdminApi.path("tenants", tenant, "queues");
        List<JsonNode> rows = new ArrayList<>();
        try {
            String after = "";
            do {
                JsonNode page = api.get(path + "?limit=1000&local=" + !defined + "&find="
                        + URLEncoder.encode(find, StandardCharsets.UTF_8) + after);
                page.path("queues").forEach(rows::add);
                if (!page.path("complete").asBoolean(true)) {
                    notes.accept("temporary queues of " + tenant + " may be missing: not all queue groups responded");
                }
                after = page.hasNonNull("next") ? "&after=" + page.path("next").asText() : "";
            } while (!after.isEmpty());
        } catch (CliException e) {
            if (!e.isBadRequest() || !find.isEmpty()) {
                throw e;
            }
            // A node of an older release refuses these parameters.
            rows.clear();
            api.all(path, "queues").forEach(rows::add);
        }
        return rows;
    }

    /** The defined queue at that path, or else the figures of the local queue. */
    static JsonNode get(AdminOptions admin, TenantItem queue, String path) {
        AdminApi api = admin.api();
        try {
            return api.get(path);
        } catch (CliException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return local(admin, queue, e);
        }
    }

    /** @param missing is thrown if there is no such queue */
    static JsonNode local(AdminOptions admin, TenantItem queue, CliException missing) {
        QueueFinder finder = new QueueFinder();
        finder.find = Addresses.mapped(queue.name());
        try {
            return finder.list(admin.api(), queue.tenant(), admin::say).stream()
                    .filter(row -> row.path("queue").asText().equals(finder.find))
                    .findFirst()
                    .orElseThrow(() -> missing);
        } catch (CliException other) {
            throw other.isBadRequest() || other.isNotFound() ? missing : other;
        }
    }

    /** {@code GROUP/QUEUE} of a row, with the name that a client gave the queue. */
    static String givenAddress(JsonNode row) {
        String address = row.path("queue").asText();
        return row.has("alias")
                ? Addresses.split(address)[0] + "/" + row.path("alias").asText()
                : address;
    }
}
