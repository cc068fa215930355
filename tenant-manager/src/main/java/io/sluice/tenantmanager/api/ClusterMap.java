package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes the cluster has, and which of them hold which data shard: decided when the cluster is formed and when a
 * node is added or removed or a shard added, and kept by the control shard. Immutable.
 *
 * <p><i>Invariants:</i> numbers are from 1 to 65,535 and never given twice, not even after a node is gone;
 * {@code replicas} is empty until the cluster is formed; {@code leaving} is empty or a member that holds no shard any
 * more.
 *
 * @param version the newest {@link io.sluice.protocol.FormatVersion} that all members could read at one time; it never
 *     falls
 * @param lastNumber highest number ever given to a node
 * @param members nodes in the order of their numbers
 * @param replicas ids of the nodes that are to hold a data shard, for each data shard
 * @param unsettled logs that are not held by exactly these yet
 * @param leaving id of the node that is being removed, or empty
 * @param removed ids of nodes that were removed
 * @param forming whether the last shard was added and has had no leader yet; then it alone is unsettled
 * @param layout null until the first plan for replicas is logged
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
    public static final ClusterMap EMPTY =
            new ClusterMap(0, 0, List.of(), List.of(), List.of(), "", List.of(), false, null);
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
     * @param number stands for the node in log entries
     * @param host where a node that was added later is reached, empty for one of the nodes that formed the cluster
     * @param version the newest format version that it could read when it started last; 0 until it starts
     * @param secretIds of the cluster's secret that it had then, as {@link ClusterKeys#ids}; empty where not known
     */
    public record Member(String id, int number, String host, int raftPort, int version, List<String> secretIds) {}

    /**
     * What the last plan for replicas has decided beside the holders.
     *
     * @param round number of plans so far
     * @param voters of the control shard
     * @param former the holders of each data shard before that plan
     * @param due whether another plan is to follow
     */
    public record Layout(long round, Zones zones, List<String> voters, List<List<String>> former, boolean due) {}

    public Zones zones() {
        return layout == null ? Zones.NONE : layout.zones();
    }

    public boolean isPlanDue() {
        return layout != null && layout.due();
    }

    /** The unsettled logs; between two plans, the control shard. */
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

    /** After a plan. A shard whose holders only change their order stays settled. */
    public ClusterMap planned(List<List<String>> holders, List<String> voters, Zones zones, boolean due) {
        List<String> changed = new ArrayList<>(members.size() > FEW_VOTERS ? List.of(CONTROL) : List.of());
        for (int shard = 0; shard < holders.size(); shard++) {
            if (!holders.get(shard).containsAll(replicas.get(shard))) {
                changed.add(log(shard));
            }
        }
        Layout next = new Layout(layout == null ? 1 : layout.round() + 1, zones, voters, replicas, due);
        return new ClusterMap(version, lastNumber, members, holders, changed, leaving, removed, false, next);
    }

    /** Name of a data shard's log. */
    public static String log(int shard) {
        return "shard-" + shard;
    }

    /** 0 for a node that is not a member. */
    public int number(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .mapToInt(Member::number)
                .findFirst()
                .orElse(0);
    }

    /** Empty for a number that no member has. */
    public String id(int number) {
        return members.stream()
                .filter(member -> member.number() == number)
                .map(Member::id)
                .findFirst()
                .orElse("");
    }

    /**
     * Names the change that is under way, unlike any other: each node that comes raises the highest number, and one
     * that leaves leaves once under its number. Plans are counted.
     */
    public String change() {
        return lastNumber + " " + leaving + (layout == null ? "" : " " + layout.round());
    }

    public boolean isFormed() {
        return !replicas.isEmpty();
    }

    /** Ids of the nodes that stay, in order. */
    public List<String> staying() {
        return members.stream()
                .map(Member::id)
                .filter(id -> !id.equals(leaving))
                .sorted()
                .toList();
    }

    /** Which nodes vote in the control shard; the others follow it without a vote. */
    public List<String> controlVoters() {
        return layout == null ? controlVoters(staying()) : layout.voters();
    }

    /** An odd number: more would only make each change of the control shard slower. @param nodes sorted ids */
    public static List<String> controlVoters(List<String> nodes) {
        int voters = nodes.size() < MANY_VOTERS ? Math.min(nodes.size(), FEW_VOTERS) : MANY_VOTERS;
        return nodes.subList(0, voters);
    }

    /**
     * With shards spread over these nodes: shard {@code n} on {@code replicaCount} neighbours in the order given, from
     * the {@code n}th on.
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

    /** With that node, under a number of its own; this map if it has it already. */
    public ClusterMap with(String id) {
        return with(id, "", 0);
    }

    /** As {@link #with(String)}, for a node that is reached there. */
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

    /** That member started with a release that reads format versions up to {@code newest}, and with that secret. */
    public ClusterMap started(String id, int newest, List<String> secretIds) {
        List<Member> known = members.stream()
                .map(member -> member.id().equals(id)
                        ? new Member(id, member.number(), member.host(), member.raftPort(), newest, secretIds)
                        : member)
                .toList();
        return new ClusterMap(version, lastNumber, known, replicas, unsettled, leaving, removed, forming, layout);
    }

    /** The secret that all nodes had is lost: none of them is held to it any more. */
    public ClusterMap withoutSecrets() {
        return members.stream()
                .reduce(this, (map, member) -> map.started(member.id(), member.version(), List.of()), (a, b) -> b);
    }

    /**
     * With other holders of the data shards; those that change, and the control shard, are unsettled.
     *
     * @param leavingNode empty for none
     */
    public ClusterMap placed(List<List<String>> holders, String leavingNode) {
        List<String> changing = new ArrayList<>(List.of(CONTROL));
        for (int shard = 0; shard < holders.size(); shard++) {
            if (!holders.get(shard).equals(replicas.get(shard))) {
                changing.add(log(shard));
            }
        }
        return new ClusterMap(version, lastNumber, members, holders, changing, leavingNode, removed, false, layout);
    }

    /** Number of data shards that take groups: all but one that is forming. */
    public int usableShards() {
        return replicas.size() - (forming ? 1 : 0);
    }

    /** Number of data shards that a node is to hold. */
    public long heldBy(String node) {
        return replicas.stream().filter(holders -> holders.contains(node)).count();
    }

    /**
     * The holders of one more shard: the nodes that hold the fewest, in different zones. The first one leads the
     * fewest, and is to lead it.
     */
    public List<String> nextHolders() {
        List<String> leaders = replicas.stream().map(holders -> holders.get(0)).toList();
        int count = replicas.stream().mapToInt(List::size).max().orElse(0);
        List<String> named =
                staying().stream().filter(zones().byNode()::containsKey).toList();
        List<String> emptiestFirst = (named.size() < count ? staying() : named)
                .stream().sorted(Comparator.comparingLong(this::heldBy)).toList();
        return zones().choose(emptiestFirst, count).stream()
                .sorted(Comparator.comparingInt(node -> Collections.frequency(leaders, node)))
                .toList();
    }

    /** With one more shard, which is forming. No other change may be under way. */
    public ClusterMap withShard() {
        return withShard(nextHolders());
    }

    /** As {@link #withShard()}, on these nodes. */
    public ClusterMap withShard(List<String> holders) {
        List<List<String>> more = new ArrayList<>(replicas);
        more.add(holders);
        return new ClusterMap(
                version, lastNumber, members, more, List.of(log(replicas.size())), "", removed, true, layout);
    }

    /** With the same holders of a shard in another order. The first one is to lead it. */
    public ClusterMap reordered(int shard, List<String> holders) {
        List<List<String>> all = new ArrayList<>(replicas);
        all.set(shard, holders);
        return new ClusterMap(version, lastNumber, members, all, unsettled, leaving, removed, forming, layout);
    }

    /** That log is held as it should be; with the last one, a node that leaves is gone. */
    public ClusterMap settled(String log) {
        List<String> left = unsettled.stream().filter(name -> !name.equals(log)).toList();
        if (!left.isEmpty() || leaving.isEmpty()) {
            return new ClusterMap(version, lastNumber, members, replicas, left, leaving, removed, false, layout);
        }
        List<Member> rest =
                members.stream().filter(member -> !member.id().equals(leaving)).toList();
        List<String> gone = new ArrayList<>(removed);
        gone.add(leaving);
        return new ClusterMap(version, lastNumber, rest, replicas, left, "", gone, false, layout);
    }
}
