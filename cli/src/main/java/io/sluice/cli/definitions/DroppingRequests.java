package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plans requests that may drop messages, or take something from clients. The server says what each does. */
record DroppingRequests(AdminApi api, boolean keepMessages, SafeRun safe, Assumptions assumptions) {
    /**
     * Returns the path of a dry run that also judges limits and options. The request itself does not repeat that check.
     * Its evidence covers an hour, and it would compare the request with a state that exists only during the run.
     */
    String judging(String path) {
        return ApplyPlanner.with(path, assumptions.areSupported() ? "dryRun=true&safeSettings=true" : "dryRun=true");
    }

    /** Has the server check again: messages and clients may arrive after the dry run. */
    String guarded(String path, JsonNode preview) {
        return safe.guarded(keepMessages ? ApplyPlanner.with(path, "keepMessages=true") : path, preview);
    }

    Step delete(String tenant, String what, String path) {
        return step(
                tenant,
                ApplyPlanner.change("delete", what),
                () -> api.delete(path + "?dryRun=true"),
                path,
                api::delete);
    }

    /** A revocation drops no message. @param send gets the path with its guard */
    Step revoke(String tenant, String key, Function<String, JsonNode> send) {
        String path = AdminApi.path("tenants", tenant, "keys", key);
        ObjectNode change = ApplyPlanner.change("delete", "key " + key);
        try {
            change.setAll(
                    send.apply(path + "?dryRun=true").<ObjectNode>deepCopy().retain("inUse", "warnings"));
        } catch (CliException e) {
            // A node of an earlier release has no dry run here.
            if (safe.on()) {
                throw e;
            }
        }
        String guarded = safe.guarded(path, change);
        return new Step("tenant", tenant, change, () -> send.apply(guarded));
    }

    /** The server refuses even the dry run while a queue uses it, so a dry run of a purge counts its messages. */
    Step deleteDeadLetterQueue(String tenant, String what, String path) {
        return step(
                tenant,
                ApplyPlanner.change("delete", what),
                () -> asDeletion(what, api.post(path + "/purge?dryRun=true", null)),
                path,
                api::delete);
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

    /**
     * Plans a change of a group's routing.
     *
     * @param earlier the changes of the group that precede it; null if this run creates the group, which then has no
     *     messages and cannot be asked
     */
    Step post(String tenant, ObjectNode change, String path, ObjectNode body, @Nullable ObjectNode earlier) {
        String dryRun = path.matches(".*/policies(/delete)?") ? judging(path) : path + "?dryRun=true";
        return step(
                tenant,
                change,
                () -> earlier == null ? change : api.post(dryRun, assumptions.withGroup(body, earlier)),
                path,
                guarded -> api.post(guarded, body));
    }

    private Step step(
            String tenant, ObjectNode change, Supplier<JsonNode> dryRun, String path, Function<String, JsonNode> send) {
        try {
            change.setAll(dryRun.get().<ObjectNode>deepCopy().retain("consequences", "inUse", "warnings"));
        } catch (CliException e) {
            // A node of an earlier release has no dry run here.
            if (keepMessages || safe.on() || !e.isInvalid()) {
                throw e;
            }
            change.withArray("consequences")
                    .addObject()
                    .put("what", "what this drops was not counted: " + e.getMessage())
                    .put("drops", true);
        }
        String guarded = guarded(path, change);
        return new Step("tenant", tenant, change, () -> send.apply(guarded));
    }
}
