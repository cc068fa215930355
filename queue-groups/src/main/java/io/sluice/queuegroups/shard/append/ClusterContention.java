package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.queuegroups.api.Placement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives from the nodes' reports ({@link DiskWaits}) how contended the disk of each node is. All nodes get the same
 * reports, and so reach the same result.
 *
 * <p>A disk counts only if a light tenant needs it. A light tenant needs the disk of its shard's leader, and the disks
 * of the fastest followers that form a majority with the leader. So a slow follower throttles nobody while the shards
 * commit without it.
 *
 * <p>A report expires after three seconds. If a disk's level stays high for a minute, throttling does not help. Other
 * nodes then ignore that disk for four minutes, or until its level falls.
 *
 * <p>Safe for any thread.
 */
public final class ClusterContention {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterContention.class);

    /** Nodes report about once a second. */
    private static final long MAX_REPORT_AGE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long MAX_VIEW_AGE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double HIGH_LEVEL = 5;
    private static final long MAX_HIGH_S = 60;
    private static final long IGNORED_S = 240;

    private final String self;
    private final Contention contention;
    private final Placement placement;
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    /** For each shard that this node leads or has led, the latest light tenant in its log. */
    private final Map<Integer, Served> served = new ConcurrentHashMap<>();

    private volatile View view;

    /** @param highSinceNs since when all reports of the node were high; {@code atNs} if this one is not high */
    private record Report(DiskWaits waits, long atNs, long highSinceNs) {
        boolean isIgnored() {
            return TimeUnit.NANOSECONDS.toSeconds(atNs - highSinceNs) % (MAX_HIGH_S + IGNORED_S) >= MAX_HIGH_S;
        }
    }

    private record Served(long tenantId, long atNs) {}

    /** @param lightElsewhere the shards in which another node serves a light tenant */
    private record View(Map<String, Double> levels, Set<Integer> lightElsewhere, long atNs) {}

    public ClusterContention(String self, Contention contention, Placement placement) {
        this.self = self;
        this.contention = contention;
        this.placement = placement;
        this.view = new View(Map.of(), Set.of(), contention.nowNs());
    }

    /** Returns this node's report. */
    public DiskWaits own() {
        long nowNs = contention.nowNs();
        // A flood begins as a light tenant, and must not be throttled to protect itself.
        List<Integer> lightShards = served.entrySet().stream()
                .filter(shard -> nowNs - shard.getValue().atNs < Contention.RECENT_NS
                        && contention.isLight(shard.getValue().tenantId))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        double followerLevel = view().lightElsewhere.isEmpty() ? 0 : contention.followerDiskLevel();
        return new DiskWaits(contention.diskLevel(), followerLevel, lightShards);
    }

    /** Records the report of a node, which may be this node. */
    public synchronized void reported(String node, DiskWaits waits) {
        long nowNs = contention.nowNs();
        Report before = reports.get(node);
        boolean staysHigh = before != null && isHigh(before.waits) && isHigh(waits);
        Report report = new Report(waits, nowNs, before != null && staysHigh ? before.highSinceNs : nowNs);
        if (report.isIgnored() && before != null && !before.isIgnored() && !node.equals(self)) {
            LOG.warn(
                    "the disk of node {} has been contended for {} s: no tenant is throttled for it during the next {}"
                            + " s; the node needs a faster disk, or less load",
                    node,
                    MAX_HIGH_S,
                    IGNORED_S);
        }
        reports.put(node, report);
        view = derive(nowNs);
    }

    private static boolean isHigh(DiskWaits waits) {
        return Math.max(waits.leaderLevel(), waits.followerLevel()) > HIGH_LEVEL;
    }

    /** Returns the levels above 0, by node. It leaves out {@link Contention#diskLevel} of this node. */
    Map<String, Double> levels() {
        return view().levels;
    }

    boolean isLightElsewhere(int shard) {
        return view().lightElsewhere.contains(shard);
    }

    void servedLight(int shard, long tenantId) {
        served.put(shard, new Served(tenantId, contention.nowNs()));
    }

    String self() {
        return self;
    }

    Contention contention() {
        return contention;
    }

    List<String> holdersOf(int shard) {
        // Another node may know of a new shard first.
        return shard >= 0 && shard < placement.shardCount() ? placement.holdersOf(shard) : List.of();
    }

    private View view() {
        long nowNs = contention.nowNs();
        View known = view;
        if (nowNs - known.atNs >= MAX_VIEW_AGE_NS) {
            known = derive(nowNs);
            view = known;
        }
        return known;
    }

    private View derive(long nowNs) {
        Map<String, Report> fresh = new HashMap<>(reports);
        fresh.values().removeIf(report -> nowNs - report.atNs >= MAX_REPORT_AGE_NS);
        Map<String, Double> levels = new HashMap<>();
        Set<Integer> lightElsewhere = new HashSet<>();
        fresh.forEach((node, report) -> {
            if (!node.equals(self)) {
                levels.merge(node, report.waits.leaderLevel(), Math::max);
                lightElsewhere.addAll(report.waits.lightShards());
            }
            report.waits.lightShards().forEach(shard -> addNeededFollowers(shard, node, fresh, levels));
        });
        fresh.forEach((node, report) -> {
            if (report.isIgnored()) {
                levels.remove(node);
            }
        });
        levels.values().removeIf(level -> level <= 0);
        return new View(levels, lightElsewhere, nowNs);
    }

    /** A follower without a report is taken to be down, so the shard needs the next one. */
    private void addNeededFollowers(int shard, String leader, Map<String, Report> fresh, Map<String, Double> levels) {
        List<String> holders = holdersOf(shard);
        fresh.entrySet().stream()
                .filter(node -> !node.getKey().equals(leader) && holders.contains(node.getKey()))
                .sorted(Comparator.comparingDouble(node -> node.getValue().waits.followerLevel()))
                .limit(holders.size() / 2)
                .forEach(node ->
                        levels.merge(node.getKey(), node.getValue().waits.followerLevel(), Math::max));
    }
}
