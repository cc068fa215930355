package io.sluice.tenantmanager.control.rules;

import io.sluice.config.LogSettings;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that add and remove nodes, add shards, place replicas, and revoke node
 * certificates. A change of replicas only updates the {@link ClusterMap}'s <em>holders</em>, the nodes that should
 * replicate each shard. Each log's leader then changes its Raft members, and reports that with {@code SettleLog}.
 *
 * <p>Newer commands carry their holders in a {@link ReplicaPlan}. For older ones this class computes the holders, and
 * stored logs still contain such commands. That computation must never change, or a replay would give another map.
 */
public final class NodeRules {
    private static final int MIN_NODES = 3;

    private NodeRules() {}

    public static @Nullable Refused add(ChangeSet pending, NodeCommand.AddNode add) {
        ClusterMap before = pending.state().cluster();
        if (before.leaving().equals(add.node())) {
            return busy(before);
        }
        if (before.members().stream()
                .anyMatch(member -> member.id().equals(add.node())
                        && member.host().equals(add.host())
                        && member.raftPort() == add.raftPort())) {
            return null;
        }
        if (before.number(add.node()) > 0) {
            return Refused.conflict("id", "node " + add.node() + " is a member already, at another address");
        }
        if (before.members().size() < MIN_NODES) {
            return Refused.conflict(
                    "",
                    "two nodes are less available than one: start three from a backup of this one, with"
                            + " `sluice restore --nodes` (docs/operations/data.md)");
        }
        Refused busy = refuseChange(pending, add.plan());
        if (busy != null) {
            return busy;
        }
        ClusterMap with = before.with(add.node(), add.host(), add.raftPort());
        pending.cluster = add.plan() != null
                ? add.plan().applyTo(with)
                : with.placed(spread(with, add.node(), pending.placements), "");
        pending.created = true;
        pending.changes.add(Change.create("node " + add.node()));
        addMoves(pending, before);
        return null;
    }

    public static @Nullable Refused remove(ChangeSet pending, NodeCommand.RemoveNode remove) {
        ClusterMap before = pending.state().cluster();
        if (before.leaving().equals(remove.node())) {
            return null;
        }
        if (before.number(remove.node()) == 0) {
            return Refused.notFound("there is no node '" + remove.node() + "' in the cluster");
        }
        if (before.members().size() <= MIN_NODES) {
            return Refused.conflict(
                    "",
                    "the cluster would have " + (before.members().size() - 1)
                            + " nodes left, and no majority once one of them is away: add a node first"
                            + " (POST /v1/cluster/nodes)");
        }
        Refused busy = refuseChange(pending, remove.plan());
        if (busy != null) {
            return busy;
        }
        Refused named = ShardRoleRules.refuseRemoval(pending.state(), remove.node());
        if (named != null) {
            return named;
        }
        pending.cluster = remove.plan() != null
                ? remove.plan().applyTo(before.placed(before.replicas(), remove.node()))
                : before.placed(without(before, remove.node()), remove.node());
        pending.changes.add(Change.delete("node " + remove.node()));
        addMoves(pending, before);
        return null;
    }

    public static @Nullable Refused addShard(ChangeSet pending, NodeCommand.AddShard add) {
        ClusterMap before = pending.state().cluster();
        int next = before.replicas().size();
        if (add.shard() < 0 || add.shard() > next) {
            return Refused.invalid("shard", "must be " + next + ", the next free number, is " + add.shard());
        }
        if (add.shard() < next) {
            return null;
        }
        pending.created = true;
        return addShardOn(pending, before.nextHolders());
    }

    static @Nullable Refused addShardOn(ChangeSet pending, List<String> holders) {
        ClusterMap before = pending.state().cluster();
        int next = before.replicas().size();
        if (next == LogSettings.MAX_SHARDS) {
            return Refused.conflict("shard", "a cluster has " + next + " shards at most");
        }
        Refused busy = busy(before);
        if (busy != null) {
            return busy;
        }
        // Every node must have started before the shard is added. A node with a data directory that is newer than a
        // shard cannot tell whether it never had the shard's entries, or has lost them.
        if (!before.isFormed() || before.members().stream().anyMatch(member -> member.version() == 0)) {
            return Refused.conflict("", "a node of the cluster has never served: start it first");
        }
        pending.cluster = before.withShard(holders);
        pending.changes.add(Change.create(ClusterMap.log(next) + " on " + holders));
        return null;
    }

    public static @Nullable Refused settle(ChangeSet pending, NodeCommand.SettleLog settle) {
        ClusterMap before = pending.state().cluster();
        // A leader that was paused may report an earlier change, which others have finished, while the next one is
        // under way.
        boolean current = settle.change().equals(before.change());
        if (current && before.unsettled().contains(settle.log())) {
            pending.cluster = before.settled(settle.log());
            pending.changes.add(Change.update("members of " + settle.log(), "", "as placed"));
        }
        return null;
    }

    public static @Nullable Refused place(ChangeSet pending, ReplicaPlan plan) {
        Refused refused = refuseChange(pending, plan);
        if (refused != null) {
            return refused;
        }
        ClusterMap before = pending.state().cluster();
        pending.cluster = plan.applyTo(before);
        if (!plan.voters().equals(before.controlVoters())) {
            pending.changes.add(Change.update(
                    "voters of control",
                    before.controlVoters().toString(),
                    plan.voters().toString()));
        }
        addMoves(pending, before);
        for (String node : before.staying()) {
            if (!plan.zones().of(node).equals(before.zones().of(node))) {
                pending.changes.add(Change.update(
                        "zone of " + node, before.zones().of(node), plan.zones().of(node)));
            }
        }
        return null;
    }

    private static @Nullable Refused refuseChange(ChangeSet pending, @Nullable ReplicaPlan plan) {
        ClusterMap map = pending.state().cluster();
        boolean current =
                plan == null ? map.layout() == null : plan.basis().equals(ReplicaPlan.basisOf(map, pending.placements));
        Refused busy = busy(map);
        return busy != null || current ? busy : outdated();
    }

    static Refused outdated() {
        return new Refused(
                ControlResult.Reason.UNAVAILABLE, "", "the cluster has changed meanwhile: send the request again");
    }

    private static @Nullable Refused busy(ClusterMap map) {
        return map.unsettled().isEmpty()
                ? null
                : Refused.conflict(
                        "",
                        "nodes or shards are being changed, and " + map.unsettled()
                                + " are not held as they should be yet: wait until GET /v1/cluster shows nothing under"
                                + " 'changing'");
    }

    static void addMoves(ChangeSet pending, ClusterMap before) {
        ClusterMap after = pending.cluster;
        for (int shard = 0; after != null && shard < after.replicas().size(); shard++) {
            String from = String.valueOf(before.replicas().get(shard));
            String to = String.valueOf(after.replicas().get(shard));
            if (!from.equals(to)) {
                pending.changes.add(Change.update("holders of " + ClusterMap.log(shard), from, to));
            }
        }
    }

    /** Moves replicas from the nodes with the most to the new node, until it has about as many. Pinned shards stay. */
    private static List<List<String>> spread(ClusterMap map, String added, Placements placements) {
        List<List<String>> placed = copy(map.replicas());
        List<List<String>> movable = IntStream.range(0, placed.size())
                .filter(shard -> !placements.of(shard).pinned())
                .mapToObj(placed::get)
                .toList();
        while (true) {
            String fullest = fullest(movable, map.staying());
            if (load(placed, fullest) - load(placed, added) < 2 || !take(movable, fullest, added)) {
                return placed;
            }
        }
    }

    /** Moves one replica to the new node. It prefers a shard whose preferred leader is not the old node. */
    private static boolean take(List<List<String>> placed, String from, String added) {
        for (boolean first : new boolean[] {false, true}) {
            for (List<String> holders : placed) {
                int at = holders.indexOf(from);
                if (at >= 0 && (at == 0) == first && !holders.contains(added)) {
                    holders.set(at, added);
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Replaces a leaving node in each shard by the node with the fewest replicas. If all nodes have the shard, it loses
     * a replica.
     */
    private static List<List<String>> without(ClusterMap map, String gone) {
        List<List<String>> placed = copy(map.replicas());
        for (List<String> holders : placed) {
            int at = holders.indexOf(gone);
            if (at < 0) {
                continue;
            }
            String next = null;
            for (String node : map.staying()) {
                boolean free = !node.equals(gone) && !holders.contains(node);
                if (free && (next == null || load(placed, node) < load(placed, next))) {
                    next = node;
                }
            }
            if (next == null) {
                holders.remove(at);
            } else {
                holders.set(at, next);
            }
        }
        return placed;
    }

    private static List<List<String>> copy(List<List<String>> replicas) {
        List<List<String>> copy = new ArrayList<>();
        replicas.forEach(holders -> copy.add(new ArrayList<>(holders)));
        return copy;
    }

    private static String fullest(List<List<String>> placed, List<String> nodes) {
        String fullest = nodes.get(0);
        for (String node : nodes) {
            fullest = load(placed, node) > load(placed, fullest) ? node : fullest;
        }
        return fullest;
    }

    private static long load(List<List<String>> placed, String node) {
        return placed.stream().filter(holders -> holders.contains(node)).count();
    }

    public static @Nullable Refused revoke(ChangeSet pending, String fingerprint) {
        List<String> before = pending.revokedCertificates;
        if (before.contains(fingerprint)) {
            return null;
        }
        if (before.size() >= Bounds.REVOKED_CERTIFICATES) {
            return Refused.quota(
                    "fingerprint",
                    "at most " + Bounds.REVOKED_CERTIFICATES + " certificates can be revoked: change the CA instead");
        }
        pending.revokedCertificates =
                Stream.concat(before.stream(), Stream.of(fingerprint)).toList();
        pending.changes.add(Change.create("revocation of certificate " + fingerprint));
        return null;
    }
}
