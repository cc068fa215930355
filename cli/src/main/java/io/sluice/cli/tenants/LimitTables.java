package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.TableColumn;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Limits as tables: those of plans side by side, and what a tenant uses of its own. */
final class LimitTables {
    static final List<TableColumn> USAGE = List.of(
            TableColumn.of("LIMIT", "name"),
            new TableColumn("ALLOWED", row -> allowed(row.path("limit"))),
            new TableColumn("NOW", LimitTables::now));

    static final List<TableColumn> RULES = List.of(
            TableColumn.of("SCOPE", "scope"),
            TableColumn.of("LIMIT", "limit"),
            new TableColumn("ALLOWED", row -> allowed(row.path("value"))),
            new TableColumn("MODE", LimitTables::mode),
            new TableColumn("BY", row -> row.path("byTenant").asBoolean() ? "tenant" : "operator"),
            new TableColumn("UNTIL", row -> row.path("until").asText("-")));

    private static final String COMPRESSION = "compression";

    private LimitTables() {}

    /** A row for each limit, then the heap. */
    static ArrayNode usage(JsonNode answer) {
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        answer.path("usage").fields().forEachRemaining(limit -> {
            ObjectNode row = limit.getValue().deepCopy();
            rows.add(row.put("name", limit.getKey()));
        });
        if (answer.has("heap")) {
            addHeap(answer.path("heap"), rows);
        }
        return rows;
    }

    private static void addHeap(JsonNode heap, ArrayNode rows) {
        rows.addObject()
                .put("name", "heap")
                .put("limit", heap.path("limitBytes").asLong())
                .put("used", heap.path("heldBytes").asLong())
                .put("remark", " on node " + heap.path("node").asText());
        heap.path("uses").fields().forEachRemaining(use -> {
            long roomBytes = heap.path("room").path(use.getKey()).asLong();
            rows.addObject()
                    .put("name", "heap." + use.getKey())
                    .put("limit", "-")
                    .put("used", use.getValue().asLong())
                    .put("remark", roomBytes > 0 ? ", capacity for " + roomBytes : ", more is rejected");
        });
    }

    /** A row for each limit that some plan has, and one for compression if some plan sets it. */
    static ArrayNode limits(ArrayNode plans) {
        Set<String> names = new LinkedHashSet<>();
        plans.forEach(plan -> plan.path("limits").fieldNames().forEachRemaining(names::add));
        if (plans.findValue(COMPRESSION) != null) {
            names.add(COMPRESSION);
        }
        ArrayNode rows = plans.arrayNode();
        names.forEach(rows::add);
        return rows;
    }

    static List<TableColumn> plans(ArrayNode plans) {
        List<TableColumn> columns = new ArrayList<>();
        columns.add(new TableColumn("LIMIT", JsonNode::asText));
        for (JsonNode plan : plans) {
            String name = plan.path("plan").asText();
            columns.add(new TableColumn(name, limit -> {
                if (limit.asText().equals(COMPRESSION)) {
                    return plan.path(COMPRESSION).asText("none");
                }
                JsonNode value = plan.path("limits").path(limit.asText());
                return value.isMissingNode() && limit.asText().equals("overRate") ? "pace" : allowed(value);
            }));
        }
        return columns;
    }

    private static String mode(JsonNode rule) {
        return (rule.path("observe").asBoolean() ? "observe" : "enforce") + (rule.has("dormant") ? ", dormant" : "");
    }

    private static String allowed(JsonNode limit) {
        if (limit.isMissingNode()) {
            return "unlimited";
        }
        return limit.isObject()
                ? limit.path("rate").asText() + "/s, burst "
                        + limit.path("burst").asText()
                : limit.asText();
    }

    private static String now(JsonNode row) {
        if (row.has("used")) {
            long reserved = row.path("reserved").asLong();
            return row.path("used").asText() + " used" + row.path("remark").asText()
                    + (reserved == 0 ? "" : ", " + reserved + " sent to consumers");
        }
        long tokens = row.path("tokensLeft").asLong();
        if (!row.path("limit").isObject()) {
            return "-";
        } else if (!row.has("tokensLeft")) {
            return "nothing used";
        } else if (tokens > 0) {
            return tokens + " may pass at once";
        }
        long perSecond = Math.max(1, row.path("limit").path("rate").asLong());
        return "throttled: " + -tokens + " over the rate, caught up in "
                + NumberText.duration(1_000 * -tokens / perSecond);
    }
}
