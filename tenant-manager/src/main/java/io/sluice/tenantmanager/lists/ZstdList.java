package io.sluice.tenantmanager.lists;

import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** Asks the nodes whether they can load zstd's native library. Safe for any thread. */
public final class ZstdList {
    private static final String LIST = "zstd";
    private static final String PROBLEM = "problem";

    private final NodeLists lists;

    public ZstdList(NodeLists lists) {
        this.lists = lists;
    }

    /** Adds this node's row. The node loads the library when it is first asked. */
    public void serve(Vertx vertx, String node, DataShards shards) {
        lists.serve(
                LIST,
                query -> vertx.executeBlocking(
                        () -> JsonArray.of(JsonObject.of("id", node, PROBLEM, shards.loadZstd())), false));
    }

    /** Returns why one of the nodes may be unable to read compressed entries, with the remedy. */
    public Future<Optional<String>> findProblem() {
        return lists.ask(LIST, new JsonObject()).map(ZstdList::problem);
    }

    private static Optional<String> problem(NodeLists.Answer answer) {
        return answer.rows().stream()
                .filter(row -> row.getString(PROBLEM) != null)
                .map(row -> "node " + row.getString("id") + " cannot load it: " + row.getString(PROBLEM))
                .findFirst()
                .or(() -> answer.silent().stream()
                        .findFirst()
                        .map(node -> "node " + node + " does not respond: start it, or remove it from the cluster"));
    }
}
