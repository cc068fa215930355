package io.sluice.tenantmanager.lists;

import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects state of which each node has a part, such as the client connections. It sends a query to all nodes over the
 * event bus, and combines the JSON rows that they return. Each kind of state is a named <em>list</em>: a node registers
 * its part with {@link #serve}, and any node reads the whole with {@link #ask}. Safe for any thread.
 */
public final class NodeLists implements AutoCloseable {
    private static final String ADDRESS = "lists.";
    private static final DeliveryOptions REQUEST_OPTIONS = new DeliveryOptions().setSendTimeout(2_000);

    private final Vertx vertx;
    private final ClusterView cluster;
    private final Map<String, Part> parts = new ConcurrentHashMap<>();
    private final List<MessageConsumer<JsonObject>> consumers = new ArrayList<>();

    /** Returns one node's rows of a list. */
    @FunctionalInterface
    public interface Part {
        Future<JsonArray> find(JsonObject query);
    }

    /**
     * The combined rows of all nodes.
     *
     * @param silent the nodes that did not respond, and whose rows are missing
     */
    public record Answer(List<JsonObject> rows, List<String> silent) {}

    public NodeLists(Vertx vertx, ClusterView cluster) {
        this.vertx = vertx;
        this.cluster = cluster;
    }

    /** Registers the source of this node's rows for that list. It is called while the node starts. */
    public synchronized void serve(String list, Part part) {
        parts.put(list, part);
        consumers.add(vertx.eventBus().consumer(address(list, cluster.self()), message -> answer(part, message)));
    }

    private static void answer(Part part, Message<JsonObject> message) {
        part.find(message.body()).onSuccess(message::reply).onFailure(failure -> message.fail(0, failure.getMessage()));
    }

    private static String address(String list, String node) {
        return ADDRESS + list + "@" + node;
    }

    /** Returns the rows of all nodes, in no particular order. */
    public Future<Answer> ask(String list, JsonObject query) {
        Map<String, Future<JsonArray>> asked = new TreeMap<>();
        Part own = parts.get(list);
        asked.put(cluster.self(), own == null ? Future.succeededFuture(new JsonArray()) : own.find(query));
        for (ClusterView.Node node : cluster.self().isEmpty() ? List.<ClusterView.Node>of() : cluster.nodes()) {
            asked.computeIfAbsent(
                    node.id(),
                    id -> node.alive() ? ask(list, id, query) : Future.failedFuture("the node does not respond"));
        }
        return Future.join(List.copyOf(asked.values())).transform(all -> Future.succeededFuture(merged(asked)));
    }

    private Future<JsonArray> ask(String list, String node, JsonObject query) {
        return vertx.eventBus()
                .<JsonArray>request(address(list, node), query, REQUEST_OPTIONS)
                .map(Message::body);
    }

    private static Answer merged(Map<String, Future<JsonArray>> asked) {
        List<JsonObject> rows = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        asked.forEach((node, part) -> {
            if (part.succeeded()) {
                part.result().forEach(row -> rows.add((JsonObject) row));
            } else {
                silent.add(node);
            }
        });
        return new Answer(rows, silent);
    }

    @Override
    public synchronized void close() {
        consumers.forEach(MessageConsumer::unregister);
    }
}
