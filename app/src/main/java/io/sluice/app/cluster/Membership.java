package io.sluice.app.cluster;

import io.sluice.app.start.StartRefused;
import io.sluice.app.start.StartStep;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.Member;
import io.sluice.log.api.LogMembers;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node in its cluster, as the configuration has them. Immutable.
 *
 * @param self id of this node
 * @param nodes ids of all nodes, this one among them, sorted
 */
public record Membership(String self, List<String> nodes) {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    public static Membership of(SluiceConfig config) {
        String self = config.node().id();
        List<String> ids = config.cluster().members().stream().map(Member::id).toList();
        return new Membership(self, ids.isEmpty() ? List.of(self) : ids);
    }

    /** Whether there are no other nodes. None can be added later: a cluster begins with three. */
    public boolean isAlone() {
        return nodes.size() == 1;
    }

    /** Who holds the control shard when the cluster is formed, with a vote or without. */
    public LogMembers controlMembers() {
        List<String> voters = ClusterMap.controlVoters(nodes);
        return new LogMembers(voters, nodes.subList(voters.size(), nodes.size()));
    }

    /** Refuses the folder of a lone node in a cluster, and the reverse. @param voters as its control log names them */
    public void requireFits(List<String> voters) throws StartRefused {
        if (!isAlone() && voters.size() == 1) {
            throw new StartRefused("the data directory belongs to a single node, but cluster.nodes names " + nodes
                    + ": to grow it, start it as before, run `./sluice backup DIR`, and then"
                    + " `./sluice restore DIR NEW --secret FILE --nodes " + String.join(",", nodes)
                    + "` (docs/operations/data.md)");
        }
        if (isAlone() && voters.size() > 1) {
            throw new StartRefused("the data directory belongs to the cluster of " + voters
                    + ": name its nodes in cluster.nodes, or run `./sluice recover` if the others are"
                    + " permanently lost (docs/operations/data.md)");
        }
    }

    /**
     * Makes this node a member of the cluster. Blocks until a majority agrees, however long that takes: before that the
     * node has nothing else to do.
     *
     * @param shards data shards of a cluster that is formed now
     * @param replicas of each
     * @param newSecret whether the secret that the nodes share was lost, and this is another one
     * @throws StartRefused when the node was removed from the cluster, or has another secret than the others
     */
    ClusterMap enter(TenantManager tenants, int shards, int replicas, boolean newSecret)
            throws IOException, StartRefused {
        Consumer<String> waiting = why -> LOG.warn(
                "waiting to enter the cluster of {}: {}", controlMembers().voters(), why);
        String refusal = StartStep.awaitWithoutLimit(
                "entering the cluster", tenants.enterAtStart(self, nodes, shards, replicas, newSecret, waiting));
        if (!refusal.isEmpty()) {
            throw new StartRefused(refusal);
        }
        ClusterMap map = tenants.clusterMap();
        if (map.replicas().size() != shards) {
            LOG.warn(
                    "log.shards is {}, but the cluster has {}: the cluster's number applies; see `sluice"
                            + " node add-shard NUMBER`",
                    shards,
                    map.replicas().size());
        }
        int actual = map.replicas().stream().mapToInt(List::size).max().orElse(replicas);
        if (!isAlone() && actual != replicas) {
            LOG.warn(
                    "log.replicas is {}, but the cluster's shards have {} replicas: the setting applies"
                            + " only when a cluster is formed. To change the number, restore a backup into a new"
                            + " cluster",
                    replicas,
                    actual);
        }
        return map;
    }
}
