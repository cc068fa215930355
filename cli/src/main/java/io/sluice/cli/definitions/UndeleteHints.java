package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells where a file makes something anew whose deleted namesake could still come back. */
final class UndeleteHints {
    private final AdminApi api;
    private @Nullable JsonNode deletedTenants;

    UndeleteHints(AdminApi api) {
        this.api = api;
    }

    /** Adds the list {@code hints} to a tenant's dry run. */
    void addTo(ObjectNode preview, String tenant, boolean exists) {
        Set<String> made = new HashSet<>();
        for (JsonNode change : preview.path("changes")) {
            if (change.path("op").asText().equals("create")) {
                made.add(change.path("what").asText().replaceFirst("^signing key ", "key "));
            }
        }
        if (made.isEmpty()) {
            return;
        }
        for (JsonNode deleted :
                exists ? list(AdminApi.path("tenants", tenant, "deleted"), "deleted") : deletedTenants()) {
            String kind = deleted.path("kind").asText("tenant");
            String name = (kind.equals("queue") ? deleted.path("group").asText() + "/" : "")
                    + deleted.path(kind).asText();
            if (kind.equals("key") && made.remove("key " + name)) {
                preview.withArray("hints")
                        .add("key " + name + " is recreated, with another secret. The earlier API key stays"
                                + " soft-deleted until "
                                + deleted.path("keptUntil").asText() + ": `sluice key undelete " + tenant + " " + name
                                + "` undeletes it, with --replace once its name is taken");
            } else if (made.remove(kind + " " + name)) {
                preview.withArray("hints")
                        .add(kind + " " + name
                                + " is recreated without messages. The earlier one stays soft-deleted until "
                                + deleted.path("keptUntil").asText() + ": `sluice " + kind + " undelete "
                                + (exists ? tenant + " " : "") + name
                                + "` undeletes it, with --as NAME once its name is taken"
                                + (kind.equals("queue") ? ", or with --merge if both are work queues" : ""));
            }
        }
    }

    static String ofPrunedKey(String tenant, JsonNode kept) {
        return "soft-deleted until " + kept.path("keptUntil").asText() + "; to undo: sluice key undelete " + tenant
                + " " + kept.path("key").asText();
    }

    private JsonNode deletedTenants() {
        if (deletedTenants == null) {
            deletedTenants = list("/v1/deleted-tenants", "tenants");
        }
        return deletedTenants;
    }

    private JsonNode list(String path, String field) {
        try {
            return api.all(path, field);
        } catch (CliException e) {
            // A node of an earlier release has no such route.
            if (e.isNotFound()) {
                return AdminApi.JSON.createArrayNode();
            }
            throw e;
        }
    }
}
