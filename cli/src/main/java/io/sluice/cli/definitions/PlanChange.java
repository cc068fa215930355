package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.definitions.DefinitionFiles.Document;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the requests that change one plan. A plan changes before its tenants, since they may need its higher quotas.
 * But a lower limit waits until after the tenants if it would harm a tenant whose own limits or plan the run changes.
 */
final class PlanChange {
    private static final String LIMITS = "limits";

    private final DroppingRequests requests;
    private final Document plan;
    private final String path;
    private final ObjectNode preview;

    /** Sends the dry run. */
    PlanChange(DroppingRequests requests, Document plan) {
        this.requests = requests;
        this.plan = plan;
        this.path = AdminApi.path("plans", plan.name()) + "?replace=true";
        this.preview = (ObjectNode) requests.api().put(requests.judging(path), plan.body());
    }

    boolean changesAnything() {
        return !preview.path("changes").isEmpty();
    }

    JsonNode body() {
        return plan.body();
    }

    /**
     * Adds the requests to those that precede the tenants, and to those that follow them. Call it once.
     *
     * @param judged the tenants whose own dry runs have judged the limits that they will have
     */
    void addSteps(Set<String> judged, List<Step> first, List<Step> last) {
        Set<String> waiting = new TreeSet<>();
        for (Iterator<JsonNode> all = preview.path("inUse").iterator(); all.hasNext(); ) {
            JsonNode each = all.next();
            if (judged.contains(each.path("tenant").asText())) {
                waiting.add(each.path("item").asText());
                all.remove();
            }
        }
        AdminApi api = requests.api();
        Step whole = new Step("plan", plan.name(), preview, () -> api.put(path, plan.body()));
        if (waiting.isEmpty()) {
            first.add(whole);
            return;
        }
        JsonNode present = api.get(AdminApi.path("plans", plan.name())).path(LIMITS);
        ObjectNode partial = plan.body();
        for (String item : waiting) {
            String limit = item.substring(item.indexOf('/') + 1);
            partial.withObjectProperty(LIMITS).remove(limit);
            if (present.has(limit)) {
                partial.withObjectProperty(LIMITS).set(limit, present.get(limit));
            }
        }
        ObjectNode silent = AdminApi.JSON.createObjectNode();
        silent.putArray("changes");
        first.add(new Step("plan", plan.name(), silent, () -> api.put(path, partial)));
        last.add(whole);
    }
}
