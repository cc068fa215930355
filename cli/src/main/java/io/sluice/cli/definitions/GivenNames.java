package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.protocol.MappedNames;
import java.util.Map;

/** Lets a file name a queue as its client does, and as lists show it. */
final class GivenNames {
    private GivenNames() {}

    /** Puts the derived names of defined queues into the document. Any other invalid name may be a typing error. */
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
