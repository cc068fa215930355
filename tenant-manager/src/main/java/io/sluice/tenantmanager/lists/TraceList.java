package io.sluice.tenantmanager.lists;

import io.sluice.tenantmanager.spi.NodeTraces;
import io.sluice.tenantmanager.spi.TraceStep;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** Collects the recent trace events of messages from all nodes, through {@link NodeLists}. Safe for any thread. */
public final class TraceList {
    private static final String FIND = "traces";

    private final NodeLists lists;
    private final String self;

    /** @param self id of this node */
    public TraceList(NodeLists lists, String self) {
        this.lists = lists;
        this.self = self;
    }

    public void serve(NodeTraces traces) {
        lists.serve(FIND, query -> {
            NodeTraces.Found found = traces.find(
                    query.getLong("tenant"), query.getString("group"), query.getString("id"), query.getString("key"));
            JsonArray events = new JsonArray();
            found.events().forEach(event -> events.add(row(event)));
            return Future.succeededFuture(JsonArray.of(JsonObject.of("events", events, "complete", found.complete())));
        });
    }

    /** Returns one row for each node, with the fields of {@link NodeTraces.Found}. */
    public Future<NodeLists.Answer> find(long tenantId, String group, String id, String key) {
        return lists.ask(FIND, JsonObject.of("tenant", tenantId, "group", group, "id", id, "key", key));
    }

    private JsonObject row(NodeTraces.Sighting event) {
        TraceStep step = event.step();
        JsonObject row = new JsonObject()
                .put("time", event.timeUs())
                .put("message", event.fingerprint())
                .put("event", step.kind().label())
                .put("queue", step.queue())
                .put("node", self)
                .put("protocol", step.protocol())
                .put("by", step.by())
                .put("detail", step.detail())
                .put("id", event.id())
                .put("key", event.key())
                .put("traceId", event.traceId());
        row.getMap().values().removeIf(""::equals);
        return step.deliveryCount() == 0 ? row : row.put("delivery", step.deliveryCount());
    }
}
