package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.Times;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Plans the limit rules of a file that a tenant applies with its key. The operator's rules stay. */
final class OwnLimitRules {
    static final String FIELD = "limitRules";

    private OwnLimitRules() {}

    /** @param afterChanges whether earlier steps may make the queues and keys that the rules name */
    static List<Step> plan(
            DroppingRequests requests, String tenant, JsonNode before, JsonNode wanted, boolean afterChanges) {
        AdminApi api = requests.api();
        if (!wanted.has(FIELD)) {
            return List.of();
        }
        ObjectNode body = AdminApi.JSON.createObjectNode().set(FIELD, differences(byName(before), byName(wanted)));
        if (body.path(FIELD).isEmpty()) {
            return List.of();
        }
        String path = AdminApi.path("tenants", tenant, "limit-rules");
        JsonNode preview;
        try {
            preview = api.patch(requests.judging(path), body);
        } catch (CliException e) {
            if (!afterChanges || !e.isInvalid()) {
                throw e;
            }
            preview = previewEach(requests, path, body.path(FIELD));
        }
        return preview.path("changes").isEmpty()
                ? List.of()
                : List.of(new Step("tenant", tenant, preview, () -> api.patch(path, body)));
    }

    /** Judges each rule alone. A rule whose queue or API key does not exist yet can harm no client. */
    private static JsonNode previewEach(DroppingRequests requests, String path, JsonNode rules) {
        ObjectNode preview = ApplyPlanner.change("create", "limit rules " + rules);
        for (JsonNode rule : rules) {
            ObjectNode body = AdminApi.JSON.createObjectNode();
            body.putArray(FIELD).add(rule);
            try {
                JsonNode alone = requests.api().patch(requests.judging(path), body);
                for (String list : List.of("inUse", "warnings")) {
                    alone.path(list).forEach(each -> preview.withArray(list).add(each));
                }
            } catch (CliException e) {
                if (!e.isInvalid()) {
                    throw e;
                }
            }
        }
        return preview;
    }

    private static ArrayNode differences(Map<String, ObjectNode> known, Map<String, ObjectNode> wanted) {
        ArrayNode patch = AdminApi.JSON.createArrayNode();
        wanted.forEach((name, rule) -> {
            JsonNode same = known.remove(name);
            if (!hasEnded(rule)
                    && (same == null
                            || !amount(same).equals(amount(rule))
                            || !same.path("until").equals(rule.path("until")))) {
                patch.add(rule);
            }
        });
        known.values().stream()
                .filter(rule -> rule.path("byTenant").asBoolean() && !rule.has("until"))
                .forEach(rule -> patch.add(rule.deepCopy().putNull("value")));
        return patch;
    }

    private static List<JsonNode> amount(JsonNode rule) {
        JsonNode value = rule.path("value");
        JsonNode rate = value.isObject() ? value.path("rate") : value;
        return List.of(rate, value.has("burst") ? value.path("burst") : rate);
    }

    private static boolean hasEnded(JsonNode rule) {
        try {
            return Times.parseMs(rule.path("until").asText()) < System.currentTimeMillis();
        } catch (DateTimeException noTime) {
            return false;
        }
    }

    private static Map<String, ObjectNode> byName(JsonNode document) {
        if (document.path(FIELD).isValueNode()) {
            throw new CliException(FIELD + ": must be a list");
        }
        Map<String, ObjectNode> rules = new TreeMap<>();
        for (JsonNode each : document.path(FIELD)) {
            String name = each.path("scope") + " " + each.path("limit")
                    + each.path("observe").asBoolean() + each.has("until");
            if (!(each instanceof ObjectNode rule) || rules.put(name, rule) != null) {
                throw new CliException(FIELD + ": " + each + " is not a limit rule, or is declared twice");
            }
        }
        return rules;
    }
}
