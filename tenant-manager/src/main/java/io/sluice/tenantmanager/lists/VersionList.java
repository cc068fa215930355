package io.sluice.tenantmanager.lists;

import io.sluice.protocol.FormatVersion;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * Collects two format versions from each node for a rolling upgrade: the newest that its release can read
 * ({@code knows}), and the newest that it permits the cluster to write ({@code allows}). It can also ask the nodes to
 * permit a newer one. Safe for any thread.
 */
public final class VersionList {
    private static final String LIST = "versions";
    private static final String ALLOW = "allow";

    private final NodeLists lists;

    public VersionList(NodeLists lists) {
        this.lists = lists;
    }

    /**
     * Starts responding with this node's row.
     *
     * @param allow completes once the cluster has recorded that this node allows that version
     */
    public void serve(String node, IntSupplier allowed, IntFunction<Future<?>> allow) {
        lists.serve(LIST, query -> {
            int wanted = Math.min(query.getInteger(ALLOW, 0), FormatVersion.NEWEST);
            Future<?> done = wanted == 0 ? Future.succeededFuture() : allow.apply(wanted);
            return done.map(now -> JsonArray.of(
                    JsonObject.of("id", node, "knows", FormatVersion.NEWEST, "allows", allowed.getAsInt())));
        });
    }

    /**
     * Returns rows with {@code id}, {@code knows} and {@code allows}. A node of format 1 is listed as not responding.
     */
    public Future<NodeLists.Answer> ask() {
        return lists.ask(LIST, new JsonObject());
    }

    /** Requests that every node allows that version, and returns their rows afterwards. */
    public Future<NodeLists.Answer> allow(int version) {
        return lists.ask(LIST, JsonObject.of(ALLOW, version));
    }
}
