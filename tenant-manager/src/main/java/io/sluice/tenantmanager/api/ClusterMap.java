package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster, and which of them replicate each data shard. A <em>data shard</em> is a Raft log that
 * stores messages. The <em>control shard</em> is the Raft log that stores this map, and changes it when the cluster is
 * formed, a node is added or removed, a shard is added, or replicas move. Immutable.
 *
 * <p>The <em>holders</em> of a shard are the nodes that are assigned a replica of it; the first holder is its preferred
 * leader. The map states the goal, and each log's leader then changes its Raft members to match. Until that leader
 * reports success, the log is <em>unsettled</em>. A <em>replica plan</em> is one round of reassignments; a large change
 * takes several.
 *
 * <p><i>Invariants:</i> node numbers are from 1 to 65,535 and are never reused. {@code replicas} is empty until the
 * cluster is formed. {@code leaving} is empty, or a member to which no shard is assigned any more.
 *
 * @param version the newest {@link io.sluice.protocol.FormatVersion} that all members could read at one time; it never
 *     decreases
 * @param lastNumber the highest number that was ever given to a node
 * @param members the nodes, in the order of their numbers
 * @param replicas the ids of the holders of each data shard
 * @param unsettled the names of the unsettled logs
 * @param leaving the id of the node that is being removed, or empty
 * @param removed the ids of the nodes that were removed
 * @param forming whether the last shard was just added and has had no leader yet; it is then the only unsettled log
 * @param layout null until the first replica plan is logged
 */
public record ClusterMap(
        int version,
        int lastNumber,
        List<Member> members,
        List<List<String>> replicas,
        List<String> unsettled,
        String leaving,
        List<String> removed,
        boolean forming,
        @Nullable Layout layout) {
    public static final ClusterMap EMPTY = new ClusterMap(
            /* version= */ 0,
            /* lastNumber= */ 0,
            List.of(),
            List.of(),
            List.of(),
            /* leaving= */ "",
            List.of(),
            /* forming= */ false,
            /* layout= */ null);
    /** Name of the control shard's log. */
    public static final String CONTROL = "control";

    private static final int MAX_NUMBER = 65_535;
    private static final int FEW_VOTERS = 3;
    private static final int MANY_VOTERS = 5;

    public ClusterMap {
        members = List.copyOf(members);
        replicas = replicas.stream().map(List::copyOf).toList();
        unsettled = List.copyOf(unsettled);
        removed = List.copyOf(removed);
        version = Math.max(
                version, members.stream().mapToInt(Member::version).min().orElse(0));
    }

    /**
     * One node of the cluster.
     *
     * @param number identifies the node in log entries
     * @param host the address of a node that was added later; empty for the nodes that formed the cluster
     * @param version the newest format version that the node could read at its last start; 0 until it has started
     * @param secretIds the {@link ClusterKeys#ids} of the node's secret at its last start; empty if unknown
     */
    public record Member(String id, int number, String host, int raftPort, int version, List<String> secretIds) {}

    /**
     * What the last replica plan decided in addition to the holders.
     *
     * @param round the number of plans so far
     * @param voters the voting members of the control shard
     * @param former the holders of each data shard before that plan
     * @param due whether another plan must follow
     */
    public record Layout(long round, Zones zones, List<String> voters, List<List<String>> former, boolean due) {}

    public Zones zones() {
        return layout == null ? Zones.NONE : layout.zones();
    }

    public boolean isPlanDue() {
        return layout != null && layout.due();
    }

    /**
     * Returns the unsettled logs. If there are none but another replica plan must follow, it returns the control
     * shard's log, so that the cluster still counts as changing.
     */
    public List<String> changing() {
        return unsettled.isEmpty() && isPlanDue() ? List.of(CONTROL) : unsettled;
    }

    /** The holders of a data shard before its change began. Empty if no plan has recorded them. */
    public List<String> formerHolders(int shard) {
        return layout == null || shard >= layout.former().size()
                ? List.of()
                : layout.former().get(shard);
    }

    /** The nodes that are to vote in each log, by its name; the control shard first. */
    public Map<String, List<String>> votersByLog() {
        Map<String, List<String>> all = new LinkedHashMap<>();
        all.put(CONTROL, controlVoters());
        for (int shard = 0; shard < replicas.size(); shard++) {
            all.put(log(shard), replicas.get(shard));
        }
        return all;
    }

    /** Returns the map after a replica plan. A shard whose holders only change their order stays settled. */
    public ClusterMap planned(List<List<String>> holders, List<String> voters, Zones zones, boolean due) {
        List<String> changed = new ArrayList<>(members.size() > FEW_VOTERS ? List.of(CONTROL) : List.of());
        for (int shard = 0; shard < holders.size(); shard++) {
            if (!holders.get(shard).containsAll(replicas.get(shard))) {
                changed.add(log(shard));
            }
        }
        Layout next = new Layout(layout == null ? 1 : layout.round() + 1, zones, voters, replicas, due);
        return new ClusterMap(
                version, lastNumber, members, holders, changed, leaving, removed, /* forming= */ false, next);
    }

    /** Name of a data shard's log. */
    public static String log(int shard) {
        return "shard-" + shard;
    }

    /** Returns the number of a node, or 0 if it is not a member. */
    public int number(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .mapToInt(Member::number)
                .findFirst()
                .orElse(0);
    }

    /** Returns the id of the member with this number, or an empty string. */
    public String id(int number) {
        return members.stream()
                .filter(member -> member.number() == number)
                .map(Member::id)
                .findFirst()
                .orElse("");
    }

    /**
     * Returns a unique name for the membership change that is under way. It is unique because each added node raises
     * the highest number, a node leaves only once under its number, and replica plans are counted.
     */
    public String change() {
        return lastNumber + " " + leaving + (layout == null ? "" : " " + layout.round());
    }

    public boolean isFormed() {
        return !replicas.isEmpty();
    }

    /** Returns the sorted ids of all members except the one that is leaving. */
    public List<String> staying() {
        return members.stream()
                .map(Member::id)
                .filter(id -> !id.equals(leaving))
                .sorted()
                .toList();
    }

    /** Returns the nodes that vote in the control shard. The other nodes replicate it without a vote. */
    public List<String> controlVoters() {
        return layout == null ? controlVoters(staying()) : layout.voters();
    }

    /**
     * Chooses the voters of the control shard: the first three nodes, or five if there are that many. More voters would
     * only make each change slower.
     *
     * @param nodes the sorted ids
     */
    public static List<String> controlVoters(List<String> nodes) {
        int voters = nodes.size() < MANY_VOTERS ? Math.min(nodes.size(), FEW_VOTERS) : MANY_VOTERS;
        return nodes.subList(0, voters);
    }

    /**
     * Returns the map of a newly formed cluster. Shard {@code n} is assigned to {@code replicaCount} consecutive nodes
     * of the list, beginning with node {@code n} and wrapping around.
     */
    public ClusterMap formed(List<String> nodes, int shardCount, int replicaCount) {
        List<List<String>> placed = new ArrayList<>();
        for (int shard = 0; shard < shardCount; shard++) {
            List<String> holders = new ArrayList<>();
            for (int i = 0; i < Math.min(replicaCount, nodes.size()); i++) {
                holders.add(nodes.get((shard + i) % nodes.size()));
            }
            placed.add(holders);
        }
        ClusterMap map =
                new ClusterMap(version, lastNumber, members, placed, unsettled, leaving, removed, forming, layout);
        for (String node : nodes) {
            map = map.with(node);
        }
        return map;
    }

    /** Returns a map that includes the node under a new number, or this map if the node is a member already. */
    public ClusterMap with(String id) {
        return with(id, "", 0);
    }

    /** Like {@link #with(String)}, for a node with this address. */
    public ClusterMap with(String id, String host, int raftPort) {
        if (number(id) > 0) {
            return this;
        }
        if (lastNumber == MAX_NUMBER) {
            throw new IllegalStateException("all numbers for nodes were given: " + MAX_NUMBER);
        }
        List<Member> more = new ArrayList<>(members);
        more.add(new Member(id, lastNumber + 1, host, raftPort, 0, List.of()));
        List<String> stillRemoved =
                removed.stream().filter(gone -> !gone.equals(id)).toList();
        return new ClusterMap(
                version, lastNumber + 1, more, replicas, unsettled, leaving, stillRemoved, forming, layout);
    }

    /** Records that a member has started, with the newest format version that it reads and the ids of its secret. */
    public ClusterMap started(String id, int newest, List<String> secretIds) {
        List<Member> known = members.stream()
                .map(member -> member.id().equals(id)
                        ? new Member(id, member.number(), member.host(), member.raftPort(), newest, secretIds)
                        : member)
                .toList();
        return new ClusterMap(version, lastNumber, known, replicas, unsettled, leaving, removed, forming, layout);
    }

    /**
     * Returns a map without the members' secret ids, so that nodes may start with a new cluster secret after the old
     * one is lost.
     */
    public ClusterMap withoutSecrets() {
        return members.stream()
                .reduce(this, (map, member) -> map.started(member.id(), member.version(), List.of()), (a, b) -> b);
    }

    /**
     * Returns a map with other holders. The control shard, and each shard whose holders change, become unsettled.
     *
     * @param leavingNode the node that is being removed, or empty
     */
    public ClusterMap placed(List<List<String>> holders, String leavingNode) {
        List<String> changing = new ArrayList<>(List.of(CONTROL));
        for (int shard = 0; shard < holders.size(); shard++) {
            if (!holders.get(shard).equals(replicas.get(shard))) {
                changing.add(log(shard));
            }
        }
        return new ClusterMap(
                version, lastNumber, members, holders, changing, leavingNode, removed, /* forming= */ false, layout);
    }

    /** Returns the number of data shards that can take queue groups. A {@link #forming} shard is left out. */
    public int usableShards() {
        return replicas.size() - (forming ? 1 : 0);
    }

    /** Returns the number of data shards that are assigned to a node. */
    public long shardCountOf(String node) {
        return replicas.stream().filter(holders -> holders.contains(node)).count();
    }

    /**
     * Chooses the holders of an additional shard: the nodes with the fewest replicas, in different zones. The node that
     * leads the fewest shards comes first, and so becomes the preferred leader.
     */
    public List<String> nextHolders() {
        List<String> leaders = replicas.stream().map(holders -> holders.get(0)).toList();
        int count = replicas.stream().mapToInt(List::size).max().orElse(0);
        List<String> named =
                staying().stream().filter(zones().byNode()::containsKey).toList();
        List<String> emptiestFirst = (named.size() < count ? staying() : named)
                .stream().sorted(Comparator.comparingLong(this::shardCountOf)).toList();
        return zones().choose(emptiestFirst, count).stream()
                .sorted(Comparator.comparingInt(node -> Collections.frequency(leaders, node)))
                .toList();
    }

    /** Returns a map with one more shard, which is forming. No other change may be under way. */
    public ClusterMap withShard() {
        return withShard(nextHolders());
    }

    /** As {@link #withShard()}, on these nodes. */
    public ClusterMap withShard(List<String> holders) {
        List<List<String>> more = new ArrayList<>(replicas);
        more.add(holders);
        return new ClusterMap(
                version,
                lastNumber,
                members,
                more,
                List.of(log(replicas.size())),
                "",
                removed,
                /* forming= */ true,
                layout);
    }

    /** Returns a map with the same holders of a shard in another order. The first one is the preferred leader. */
    public ClusterMap reordered(int shard, List<String> holders) {
        List<List<String>> all = new ArrayList<>(replicas);
        all.set(shard, holders);
        return new ClusterMap(version, lastNumber, members, all, unsettled, leaving, removed, forming, layout);
    }

    /** Marks a log as settled. When the last log settles, the leaving node is removed from the members. */
    public ClusterMap settled(String log) {
        List<String> left = unsettled.stream().filter(name -> !name.equals(log)).toList();
        if (!left.isEmpty() || leaving.isEmpty()) {
            return new ClusterMap(
                    version, lastNumber, members, replicas, left, leaving, removed, /* forming= */ false, layout);
        }
        List<Member> rest =
                members.stream().filter(member -> !member.id().equals(leaving)).toList();
        List<String> gone = new ArrayList<>(removed);
        gone.add(leaving);
        return new ClusterMap(version, lastNumber, rest, replicas, left, "", gone, /* forming= */ false, layout);
    }
}
