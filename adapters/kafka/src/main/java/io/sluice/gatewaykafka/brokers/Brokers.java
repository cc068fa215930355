package io.sluice.gatewaykafka.brokers;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The brokers that the clients of one port, plain or TLS, can use at one moment. Immutable.
 *
 * <p><i>Invariants:</i> {@code all} is ordered by id, and not empty if this node has that port. {@code leaders}
 * contains only its brokers. Nodes that hear each other agree on both within about a second.
 *
 * @param all the nodes that serve clients at that port
 * @param leaders the broker for each data shard
 * @param holderIds for each data shard, the nodes that store it, also those that are no brokers now
 */
public record Brokers(List<Broker> all, List<Broker> leaders, List<List<Integer>> holderIds) {
    public Brokers(List<Broker> all, List<Broker> leaders) {
        this(all, leaders, List.of());
    }

    /** The nodes that store a shard. Its {@link #leader} is the first, even if that is a substitute. */
    public List<Integer> replicaIds(int shard) {
        List<Integer> holders = shard >= 0 && shard < holderIds.size() ? holderIds.get(shard) : List.of();
        return Stream.concat(Stream.of(leader(shard).id()), holders.stream())
                .distinct()
                .toList();
    }

    /**
     * The broker to which clients should send requests for a shard. It is the shard's leader if that serves the port,
     * and otherwise a substitute, since any node serves any partition.
     */
    public Broker leader(int shard) {
        return shard >= 0 && shard < leaders.size() ? leaders.get(shard) : all.get(Math.floorMod(shard, all.size()));
    }

    /** The broker that Metadata names as the controller. Any node serves admin calls. */
    public Broker controller() {
        return all.get(0);
    }

    /** Null if that node does not serve the port now. */
    public @Nullable Broker byId(int id) {
        return all.stream().filter(broker -> broker.id() == id).findFirst().orElse(null);
    }
}
