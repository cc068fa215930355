package io.sluice.tenantmanager.lists;

import io.sluice.metrics.IgnoredSettings;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects a tenant's reports of ignored settings from all nodes, through {@link NodeLists}. Safe for any thread.
 */
public final class IgnoredSettingList {
    private static final String NAME = "ignored-settings";
    /** The fields that identify a report, in the order in which reports are sorted. */
    private static final List<String> IDENTITY = List.of("protocol", "scope", "setting", "queue", "key");

    private final NodeLists lists;

    /** @param own the reports of this node */
    public IgnoredSettingList(NodeLists lists, IgnoredSettings own) {
        this.lists = lists;
        lists.serve(
                NAME,
                query -> Future.succeededFuture(new JsonArray(own.of(query.getString("tenant")).stream()
                        .map(IgnoredSettingList::row)
                        .toList())));
    }

    private static JsonObject row(IgnoredSettings.Report report) {
        return new JsonObject()
                .put("protocol", report.setting().protocol())
                .put("scope", report.setting().scope())
                .put("setting", report.setting().name())
                .put("remedy", report.setting().remedy())
                .put("queue", report.queue())
                .put("key", report.client().key())
                .put("client", report.client().name())
                .put("address", report.client().address())
                .put("firstMs", report.firstMs())
                .put("lastMs", report.lastMs())
                .put("count", report.count());
    }

    /** Returns the tenant's reports, sorted by protocol and setting. Equal reports of several nodes are merged. */
    public Future<NodeLists.Answer> find(String tenant) {
        return lists.ask(NAME, JsonObject.of("tenant", tenant))
                .map(answer -> new NodeLists.Answer(merged(answer.rows().stream()), answer.silent()));
    }

    static List<JsonObject> merged(Stream<JsonObject> rows) {
        Map<String, JsonObject> byIdentity = new LinkedHashMap<>();
        rows.sorted(Comparator.comparing(IgnoredSettingList::identity))
                .forEach(row -> byIdentity.merge(identity(row), row, IgnoredSettingList::merge));
        return List.copyOf(byIdentity.values());
    }

    private static String identity(JsonObject row) {
        return String.join("\n", IDENTITY.stream().map(row::getString).toList());
    }

    private static JsonObject merge(JsonObject one, JsonObject other) {
        return (one.getLong("lastMs") >= other.getLong("lastMs") ? one : other)
                .copy()
                .put("firstMs", Math.min(one.getLong("firstMs"), other.getLong("firstMs")))
                .put("count", one.getLong("count") + other.getLong("count"));
    }
}
