package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.HoldExpiryOption;
import io.sluice.cli.options.TenantItem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Brings a deleted queue, group or subscription back. */
final class UndeleteOptions {
    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "a new name, if the original name is taken; a queue stays in its group")
    private @Nullable String as;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "the id that `deleted list` shows (default: the latest deletion that had messages)")
    private @Nullable Long id;

    @Mixin
    private DropOptions drops;

    @Mixin
    private HoldExpiryOption hold;

    boolean holdsExpiry() {
        return !hold.addTo("").isEmpty();
    }

    void undelete(AdminOptions admin, TenantItem item, String path) {
        String chosen = DropOptions.with(DropOptions.with(path, "as", as), "id", id);
        JsonNode answer = admin.api().post(hold.addTo(drops.addTo(chosen)), null);
        if (answer.has("merge")) {
            String same = id == null
                    ? DropOptions.with(path, "id", answer.at("/undeleted/id").textValue())
                    : chosen;
            new MergeRunner(admin, item, same).follow((ObjectNode) answer);
            return;
        }
        JsonNode messages = answer.at("/undeleted/messages");
        admin.done(
                answer,
                "undeleted " + subscription(answer) + item + (as == null ? "" : " as " + as)
                        + (messages.isNumber() ? ", messages: " + messages : "") + HoldExpiryOption.describe(answer));
    }

    private static String subscription(JsonNode answer) {
        JsonNode name = answer.at("/undeleted/subscription");
        return name.isTextual() ? "subscription " + name.asText() + " of " : "";
    }
}
