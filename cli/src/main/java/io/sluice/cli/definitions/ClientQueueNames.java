package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.protocol.MappedNames;
import java.util.Map;

/** Lets a definition file name a queue by the name that its client uses, which is also the name that lists show. */
final class ClientQueueNames {
    private ClientQueueNames() {}

    /**
     * Replaces each client's name in the document by the name that is derived from it, if a defined queue has the
     * derived name. Any other invalid name stays, because it may be a typing error.
     */
    static ObjectNode resolve(ObjectNode document, JsonNode before) {
        Map<String, JsonNode> groups = ApplyPlanner.byName(before.path("groups"));
        for (JsonNode group : document.path("groups")) {
            Map<String, JsonNode> known =
                    ApplyPlanner.byName(groups.getOrDefault(group.path("name").asText(), AdminApi.JSON.missingNode())
                            .path("queues"));
            for (JsonNode queue : group.path("queues")) {
                String derived = MappedNames.queue(queue.path("name").asText());
                if (known.containsKey(derived) && queue instanceof ObjectNode named) {
                    named.put("name", derived);
                }
            }
        }
        return document;
    }
}
