package io.sluice.tenantmanager.samples;

import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * Stores the newest {@link HeapWarning} of each node. A node sends its warning with its sample. Safe for any thread.
 */
final class HeapWarnings {
    private static final String FIELD = "heapWarning";

    private final Map<String, Finding> byNode = new ConcurrentSkipListMap<>();

    /** Adds the warning to a sample's message. Nodes of earlier releases ignore the field. */
    static JsonObject addTo(JsonObject sample, Optional<HeapWarning> warning) {
        warning.ifPresent(own -> sample.put(FIELD, JsonObject.of("tenant", own.tenant(), "detail", own.detail())));
        return sample;
    }

    void take(String node, JsonObject sample) {
        JsonObject warning = sample.getJsonObject(FIELD);
        if (warning == null) {
            byNode.remove(node);
            return;
        }
        String tenant = warning.getString("tenant");
        String title = "Node " + node + " is running out of heap, and refuses " + tenant + " first";
        byNode.put(node, new Finding(Finding.Kind.HEAP_SHORT, title, warning.getString("detail"), tenant, "", ""));
    }

    /** Returns the more important of a finding and the first warning of a node that is alive. */
    Finding orWorse(Finding found, Predicate<String> isAlive) {
        return byNode.entrySet().stream()
                .filter(each -> isAlive.test(each.getKey()) && found.kind().compareTo(Finding.Kind.HEAP_SHORT) > 0)
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(found);
    }
}
