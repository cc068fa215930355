package io.sluice.benchmark.nodes;

import io.sluice.benchmark.measure.Options;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/** What is measured: a node, or a cluster, in JVMs of their own. */
public interface Bed extends AutoCloseable {
    /** A node alone for 1, a cluster for more. */
    static Bed start(Options options, int nodeCount) throws IOException {
        return nodeCount == 1 ? Server.start(options) : Cluster.start(options, nodeCount);
    }

    /** What stands in the title of a table. */
    static String title(int nodeCount) {
        return nodeCount == 1 ? "" : nodeCount + " nodes, ";
    }

    /** Onboards a tenant with one group {@code bench} and these queues, no limits but those given; answers its key. */
    String onboard(String tenant, List<String> queues, JsonObject limits) throws IOException;

    /** A client to publish with: of a cluster, it knows all nodes, and begins at one that does not lead. */
    SluiceClient producing(String tenant, String key);

    /** A client to consume with: of a cluster, it begins at another such node. */
    SluiceClient consuming(String tenant, String key);

    /** A node; of a cluster the next one for each number. */
    LocalNode node(int number);

    /** CPU time of all nodes so far, user and system. */
    long cpuNs();

    @Override
    void close() throws IOException;
}
