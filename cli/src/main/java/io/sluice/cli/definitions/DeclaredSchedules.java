package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The repeating schedules that a tenant's document lists under its queues. They are state of their queues and not part
 * of the tenant's definition, so each has a request of its own.
 */
final class DeclaredSchedules {
    static final String FIELD = "schedules";

    private static final int PAGE_SIZE = 100;

    /** The lists as JSON text, since a tree takes ten times the heap. */
    private final List<OfQueue> queues = new ArrayList<>(0);

    private record OfQueue(String group, String queue, String json) {
        String address() {
            return group + "/" + queue;
        }
    }

    /** Takes the lists out of the document. */
    DeclaredSchedules(ObjectNode tenant, String place) {
        for (JsonNode group : tenant.path("groups")) {
            for (JsonNode queue : group.path("queues")) {
                if (queue instanceof ObjectNode object && object.has(FIELD)) {
                    JsonNode list = object.remove(FIELD);
                    OfQueue declared = new OfQueue(
                            group.path("name").asText(), queue.path("name").asText(), list.toString());
                    check(list, place + ": " + FIELD + " of queue " + declared.address());
                    queues.add(declared);
                }
            }
        }
    }

    private static void check(JsonNode list, String place) {
        Set<String> ids = new HashSet<>();
        if (!list.isArray()) {
            throw new CliException(Printer.plain(place + " must be a list: write [] for none"));
        }
        for (JsonNode schedule : list) {
            if (!schedule.path("id").isTextual() || !ids.add(schedule.path("id").asText())) {
                throw new CliException(Printer.plain(place + ": each entry needs an id of its own"));
            }
        }
    }

    long chars() {
        return queues.stream().mapToLong(each -> each.json.length()).sum();
    }

    /** Returns the requests, which must follow those that create the queues. It sends only dry runs. */
    List<Step> plan(AdminApi api, String tenant, boolean prune) {
        List<Step> steps = new ArrayList<>();
        for (OfQueue queue : queues) {
            String[] names = Addresses.split(Addresses.mapped(queue.address()));
            String path = AdminApi.groupPath(tenant, names[0], "queues", names[1]);
            Set<String> undeclared = prune ? existingIds(api, path) : new TreeSet<>();
            for (JsonNode schedule : AdminApi.parse(queue.json)) {
                String id = schedule.path("id").asText();
                undeclared.remove(id);
                JsonNode preview = preview(api, path, schedule, "schedule " + id + " of " + queue.address());
                if (!preview.path("changes").isEmpty()) {
                    steps.add(new Step("tenant", tenant, preview, () -> api.post(path + "/schedules", schedule)));
                }
            }
            undeclared.forEach(id -> steps.add(cancellation(api, tenant, queue, path, id)));
        }
        return steps;
    }

    private static JsonNode preview(AdminApi api, String path, JsonNode schedule, String what) {
        try {
            return api.post(path + "/schedules?dryRun=true", schedule);
        } catch (CliException e) {
            // The server checks the body before it looks for the queue.
            if (!e.isNotFound()) {
                throw new CliException(Printer.plain(what) + ": " + e.getMessage());
            }
            return ApplyPlanner.change("create", what);
        }
    }

    private static Set<String> existingIds(AdminApi api, String path) {
        Set<String> ids = new TreeSet<>();
        String after = "";
        try {
            do {
                JsonNode page =
                        api.get(path + "/schedules?limit=" + PAGE_SIZE + (after.isEmpty() ? "" : "&after=" + after));
                page.path("messages").forEach(each -> ids.add(each.path("id").asText()));
                after = page.path("next").asText("");
            } while (!after.isEmpty());
        } catch (CliException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
        return ids;
    }

    /** An application may have stored the schedule, and nothing restores it. So {@code --safe} refuses this. */
    private static Step cancellation(AdminApi api, String tenant, OfQueue queue, String path, String id) {
        String what = "schedule " + id + " of " + queue.address();
        String item =
                "schedule:" + tenant + "/" + queue.address() + "/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        ObjectNode preview = ApplyPlanner.change("delete", what);
        preview.putArray("inUse")
                .addObject()
                .put("item", item)
                .put("what", what + " would be cancelled")
                .put("known", true);
        JsonNode body = AdminApi.JSON.createObjectNode().put("id", id);
        return new Step("tenant", tenant, preview, () -> {
            api.post(path + "/scheduled/cancel", body);
            return preview;
        });
    }
}
