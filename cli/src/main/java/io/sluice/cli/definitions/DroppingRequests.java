package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import java.util.function.Supplier;

/** Plans requests that may drop messages. The server says what each drops. */
record DroppingRequests(AdminApi api, boolean keepMessages) {
    /** With {@code keepMessages}, the server checks again: messages may arrive after the dry run. */
    String guarded(String path) {
        return keepMessages ? ApplyPlanner.with(path, "keepMessages=true") : path;
    }

    Step delete(String tenant, String what, String path) {
        return step(
                tenant,
                ApplyPlanner.change("delete", what),
                () -> api.delete(path + "?dryRun=true"),
                () -> api.delete(guarded(path)));
    }

    /** The server refuses even the dry run while a queue uses it, so a dry run of a purge counts its messages. */
    Step deleteDeadLetterQueue(String tenant, String what, String path) {
        return step(
                tenant,
                ApplyPlanner.change("delete", what),
                () -> asDeletion(what, api.post(path + "/purge?dryRun=true", null)),
                () -> api.delete(guarded(path)));
    }

    private static JsonNode asDeletion(String queue, JsonNode purge) {
        for (JsonNode each : purge.path("consequences")) {
            ((ObjectNode) each)
                    .put(
                            "what",
                            queue.substring("queue ".length()) + ": is deleted with "
                                    + each.path("messages").asLong() + " waiting messages");
        }
        return purge;
    }

    /** @param groupExists a group that this run makes has no messages, and cannot be asked */
    Step post(String tenant, ObjectNode change, String path, JsonNode body, boolean groupExists) {
        return step(
                tenant,
                change,
                () -> groupExists ? api.post(path + "?dryRun=true", body) : change,
                () -> api.post(guarded(path), body));
    }

    private Step step(String tenant, ObjectNode change, Supplier<JsonNode> dryRun, Supplier<JsonNode> send) {
        try {
            if (dryRun.get().path("consequences") instanceof ArrayNode consequences) {
                change.set("consequences", consequences);
            }
        } catch (CliException e) {
            // A node of an earlier release has no dry run here.
            if (keepMessages || !e.isInvalid()) {
                throw e;
            }
            change.withArray("consequences")
                    .addObject()
                    .put("what", "what this drops was not counted: " + e.getMessage())
                    .put("drops", true);
        }
        return new Step("tenant", tenant, change, send);
    }
}
