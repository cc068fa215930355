package io.sluice.tenantmanager.lists;

import io.sluice.tenantmanager.api.SecretAge;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;

/** Lists and closes the client connections of all nodes, through {@link NodeLists}. Safe for any thread. */
public final class ConnectionList {
    private static final String FIND = "connections";
    private static final String CLOSE = "connections.close";
    private static final String OLD_SECRET = "oldSecret";
    private static final double TENTHS = 10;

    private final NodeLists lists;
    private final String self;

    /** @param self id of this node */
    public ConnectionList(NodeLists lists, String self) {
        this.lists = lists;
        this.self = self;
    }

    /** Starts responding to queries about this node's clients. */
    public void serve(NodeClients clients) {
        lists.serve(FIND, query -> clients.find(search(query)).map(this::rows));
        lists.serve(
                CLOSE,
                query -> Future.succeededFuture(
                        clients.close(query.getString("id"), query.getLong("tenant"), query.getString("reason"))
                                ? new JsonArray().add(query)
                                : new JsonArray()));
    }

    /** Returns the newest matching connections of each node, as rows of the admin API. */
    public Future<NodeLists.Answer> find(NodeClients.Search search) {
        JsonObject query = new JsonObject()
                .put("tenant", search.tenantId())
                .put("text", search.text())
                .put("before", search.before())
                .put("most", search.most());
        return lists.ask(FIND, search.oldSecret() ? query.put(OLD_SECRET, true) : query);
    }

    private static NodeClients.Search search(JsonObject query) {
        return new NodeClients.Search(
                query.getLong("tenant"),
                query.getString("text"),
                query.getString("before"),
                query.getInteger("most"),
                query.getBoolean(OLD_SECRET, false));
    }

    /** Closes the connection on whichever node has it. Completes with false if no node that responds has it. */
    public Future<Boolean> close(String id, long tenantId, String reason) {
        return lists.ask(
                        CLOSE,
                        new JsonObject().put("id", id).put("tenant", tenantId).put("reason", reason))
                .map(answer -> !answer.rows().isEmpty());
    }

    private JsonArray rows(List<NodeClients.Client> clients) {
        JsonArray rows = new JsonArray();
        clients.forEach(client -> rows.add(row(client)));
        return rows;
    }

    /** Omits the optional fields that have their default values. */
    private static JsonObject describe(NodeClients.Consumer consumer) {
        JsonObject fields = new JsonObject()
                .put("queue", consumer.queue())
                .put("prefetch", consumer.prefetch())
                .put("unacked", consumer.unacked());
        if (consumer.priority() != 0) {
            fields.put("priority", consumer.priority());
        }
        return consumer.timedOut() ? fields.put("timedOut", true) : fields;
    }

    private JsonObject row(NodeClients.Client client) {
        NodeClients.Activity activity = client.activity();
        JsonArray consumers = new JsonArray();
        activity.consuming().forEach(consumer -> consumers.add(describe(consumer)));
        JsonObject row = new JsonObject()
                .put("id", client.id())
                .put("node", self)
                .put("tenant", client.tenant())
                .put("key", client.key())
                .put("client", client.name())
                .put("address", client.address())
                .put("protocol", client.protocol())
                .put("since", Instant.ofEpochMilli(client.sinceMs()).toString())
                .put("published", rounded(activity.published()))
                .put("delivered", rounded(activity.delivered()))
                .put("producerCount", activity.producerCount())
                .put("consumerCount", activity.consumerCount())
                .put("consumers", consumers)
                .put("heldBy", new JsonArray(activity.heldBy()));
        return client.secretAge() == SecretAge.ONLY ? row : row.put(OLD_SECRET, client.secretAge() == SecretAge.OLD);
    }

    private static double rounded(double value) {
        return Math.round(value * TENTHS) / TENTHS;
    }
}
