package io.sluice.queuegroups.api;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Which nodes hold which shard, as this node knows it now. Safe for any thread. */
public final class Placement {
    private volatile State state;

    private record State(List<List<String>> holders, Map<Integer, List<String>> changing) {}

    /** @param holders ids of the nodes that hold a shard, for each shard */
    public Placement(List<List<String>> holders) {
        state = new State(holders.stream().map(List::copyOf).toList(), Map.of());
    }

    /** @param changing the former holders of each shard that is not held by exactly these yet */
    public void update(List<List<String>> holders, Map<Integer, List<String>> changing) {
        state = new State(holders.stream().map(List::copyOf).toList(), Map.copyOf(changing));
    }

    public int shardCount() {
        return state.holders().size();
    }

    public List<String> of(int shard) {
        return state.holders().get(shard);
    }

    /** Whether the node is to hold the shard, or still has to until others have taken it over. */
    public boolean needs(int shard, String node) {
        State now = state;
        return now.holders().get(shard).contains(node)
                || now.changing().getOrDefault(shard, List.of()).contains(node);
    }

    public boolean isChanging(int shard) {
        return state.changing().containsKey(shard);
    }

    /** Nodes with the shard's log already: a node that is to hold it has nothing of it before it was let in. */
    public List<String> founders(int shard, String self) {
        State now = state;
        return now.changing().containsKey(shard)
                ? Stream.concat(
                                now.holders().get(shard).stream(),
                                now.changing().getOrDefault(shard, List.of()).stream())
                        .distinct()
                        .filter(node -> !node.equals(self))
                        .toList()
                : now.holders().get(shard);
    }
}
