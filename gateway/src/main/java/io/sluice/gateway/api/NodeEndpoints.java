package io.sluice.gateway.api;

import java.util.List;

/** Where nodes take clients of the binary protocol, as {@code host:port}. Safe for any thread; never waits. */
public interface NodeEndpoints {
    List<String> all();

    /** Of the node that leads a shard. Empty if that is this node, or none that takes clients. */
    default String ofLeader(int shard) {
        return "";
    }
}
