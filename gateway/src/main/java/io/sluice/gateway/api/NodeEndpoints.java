package io.sluice.gateway.api;

import java.util.List;

/**
 * The addresses, as {@code host:port}, at which nodes accept clients of the binary protocol. Safe for any thread; never
 * blocks.
 */
public interface NodeEndpoints {
    List<String> all();

    /**
     * Returns the address of the shard's leader. It is empty if that is this node, or a node that accepts no clients.
     */
    default String ofLeader(int shard) {
        return "";
    }
}
