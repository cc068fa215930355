package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.lease.DemandReport.Want;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The last {@link DemandReport} of each node, and the shares that follow from them (docs/adr/0253).
 *
 * <p><i>Invariants:</i> nodes that have the same reports compute shares that add up to 1. For that, a node goes by its
 * own last report too. A node that does not report keeps an even share. Safe for any thread.
 */
final class DemandBoard {
    /** A report names at most so many buckets, those with the highest demand. The others count as quiet. */
    static final int MAX_WANTS = 2_000;

    /** Reports come once a second, and late from a node that is short of CPU. */
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Queue<LeasedBucket> used = new ConcurrentLinkedQueue<>();
    private final Map<String, Heard> heard = new HashMap<>();
    private DemandReport own = new DemandReport("", Map.of());
    private long roundNs;
    private volatile Reports reports = new Reports(own, List.of(), Set.of());

    private record Heard(DemandReport report, long atNs) {}

    /**
     * @param others the latest first
     * @param cutOffElsewhere keys of the buckets that another node uses without the grid
     */
    private record Reports(DemandReport own, List<DemandReport> others, Set<String> cutOffElsewhere) {}

    DemandBoard(long nowNs) {
        this.roundNs = nowNs;
    }

    /** The bucket is asked for its demand in each round, until it is quiet. */
    void follow(LeasedBucket bucket) {
        used.add(bucket);
    }

    /** Ends a round. Returns the report for the other nodes. */
    synchronized DemandReport report(String self, long nowNs) {
        double seconds = Math.max(1, nowNs - roundNs) / 1e9;
        roundNs = nowNs;
        List<Want> wants = new ArrayList<>();
        for (int left = used.size(); left > 0; left--) {
            LeasedBucket bucket = used.remove();
            Want want = bucket.want(seconds);
            if (want != null) {
                wants.add(want);
                used.add(bucket);
            }
        }
        own = new DemandReport(
                self,
                wants.stream()
                        .sorted(Comparator.comparingDouble(Want::part).reversed())
                        .limit(MAX_WANTS)
                        .collect(Collectors.toMap(Want::key, want -> want, (one, other) -> one)));
        heard.values().removeIf(each -> nowNs - each.atNs > EXPIRY_NS);
        publish();
        return own;
    }

    synchronized void heard(DemandReport report, long nowNs) {
        heard.put(report.node(), new Heard(report, nowNs));
        publish();
    }

    private void publish() {
        List<DemandReport> others = heard.values().stream()
                .sorted(Comparator.comparingLong(Heard::atNs).reversed())
                .map(Heard::report)
                .toList();
        Set<String> cutOff = new HashSet<>();
        for (DemandReport other : others) {
            other.wants().values().stream().filter(Want::cutOff).forEach(want -> cutOff.add(want.key()));
        }
        reports = new Reports(own, others, cutOff);
    }

    /**
     * The part of a rate that this node may grant, above 0 and up to 1. A node that the grid answers keeps to its share
     * too while another one is cut off, since the cluster's bucket does not count what that one grants.
     */
    double shareOf(String key, boolean cutOff, int sharers) {
        Reports now = reports;
        if (!cutOff && !now.cutOffElsewhere.contains(key)) {
            return 1;
        }
        // If there are more reports than live nodes, the oldest ones are of nodes that have died.
        List<DemandReport> alive = now.others.subList(0, Math.min(now.others.size(), sharers - 1));
        if (!cutOff && alive.stream().noneMatch(other -> other.isCutOff(key))) {
            return 1;
        }
        double[] parts = new double[alive.size() + 1];
        Arrays.setAll(parts, node -> (node == 0 ? now.own : alive.get(node - 1)).partOf(key));
        return fairShare(parts, (double) parts.length / sharers);
    }

    /**
     * Returns the first node's share of the pool. If there is enough, what nobody wants is divided evenly.
     * Otherwise modest nodes get what they want, and the others divide the rest evenly (max-min fairness).
     */
    private static double fairShare(double[] parts, double pool) {
        double first = parts[0];
        double sum = 0;
        for (double part : parts) {
            sum += part;
        }
        if (sum <= pool) {
            return first + (pool - sum) / parts.length;
        }
        Arrays.sort(parts);
        double rest = pool;
        int served = 0;
        while (served < parts.length - 1 && parts[served] <= rest / (parts.length - served)) {
            rest -= parts[served++];
        }
        return Math.min(first, rest / (parts.length - served));
    }
}
