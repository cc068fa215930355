package io.sluice.gatewayrocketmq.spi;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/** The cluster as this node sees it. Safe for any thread. */
public interface RocketCluster {
    /** Returns the id of this node. */
    String self();

    /** Returns the node that coordinates the consumer groups that a shard stores. Nodes may disagree for a moment. */
    String coordinator(int shard);

    /** Returns the {@code host:port} that this node tells the clients of one of its ports. */
    String address(boolean tls);

    /** Calls the handler of another node. The request may be served although the future fails. */
    Future<Buffer> ask(String node, Buffer request, int timeoutMs);

    /** Called once. The handler gets the requests of other nodes, on any thread. */
    void serve(Function<Buffer, Future<Buffer>> handler);
}
