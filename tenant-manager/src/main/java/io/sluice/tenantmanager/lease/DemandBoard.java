package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.lease.DemandReport.Demand;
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
 * Divides each rate limit among the nodes while one of them is <i>cut off</i>, which means that it cannot use the
 * shared token bucket in Hazelcast (docs/adr/0253). A node's <i>demand</i> is the fraction of a rate that its clients
 * need. Once a second, in a <i>round</i>, the {@link DemandExchange} collects this node's demands and sends them to the
 * others. This class stores the last {@link DemandReport} of each node, and computes from them this node's
 * <i>share</i>: the fraction of the rate that its {@link LeasedBucket} may grant.
 *
 * <p><i>Invariants:</i> nodes that have the same reports compute shares that add up to 1. To ensure this, a node also
 * uses its own last report instead of its current demand. An even share is set aside for a node that does not report.
 * Safe for any thread.
 */
final class DemandBoard {
    /** A report lists at most this many buckets, those with the highest demand. The others count as idle. */
    static final int MAX_DEMANDS = 2_000;

    /** Reports are sent once a second, but a node that is short of CPU sends them late. */
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Queue<LeasedBucket> used = new ConcurrentLinkedQueue<>();
    private final Map<String, Received> received = new HashMap<>();
    private DemandReport own = new DemandReport("", Map.of());
    private long roundNs;
    private volatile Reports reports = new Reports(own, List.of(), Set.of());

    private record Received(DemandReport report, long atNs) {}

    /**
     * @param others the reports of the other nodes, the latest first
     * @param cutOffElsewhere the keys of the buckets that another node uses without Hazelcast
     */
    private record Reports(DemandReport own, List<DemandReport> others, Set<String> cutOffElsewhere) {}

    DemandBoard(long nowNs) {
        this.roundNs = nowNs;
    }

    /** Includes the bucket in this node's reports, until its demand is low. */
    void follow(LeasedBucket bucket) {
        used.add(bucket);
    }

    /** Ends a round. Returns the report for the other nodes. */
    synchronized DemandReport report(String self, long nowNs) {
        double seconds = Math.max(1, nowNs - roundNs) / 1e9;
        roundNs = nowNs;
        List<Demand> demands = new ArrayList<>();
        for (int left = used.size(); left > 0; left--) {
            LeasedBucket bucket = used.remove();
            Demand demand = bucket.endRound(seconds);
            if (demand != null) {
                demands.add(demand);
                used.add(bucket);
            }
        }
        own = new DemandReport(
                self,
                demands.stream()
                        .sorted(Comparator.comparingDouble(Demand::part).reversed())
                        .limit(MAX_DEMANDS)
                        .collect(Collectors.toMap(Demand::key, demand -> demand, (one, other) -> one)));
        received.values().removeIf(each -> nowNs - each.atNs > EXPIRY_NS);
        publish();
        return own;
    }

    synchronized void receive(DemandReport report, long nowNs) {
        received.put(report.node(), new Received(report, nowNs));
        publish();
    }

    private void publish() {
        List<DemandReport> others = received.values().stream()
                .sorted(Comparator.comparingLong(Received::atNs).reversed())
                .map(Received::report)
                .toList();
        Set<String> cutOff = new HashSet<>();
        for (DemandReport other : others) {
            other.demands().values().stream().filter(Demand::cutOff).forEach(demand -> cutOff.add(demand.key()));
        }
        reports = new Reports(own, others, cutOff);
    }

    /**
     * Returns the part of a rate that this node may grant, above 0 and up to 1. A node that reaches Hazelcast is also
     * limited to its share while another node is cut off, because the cluster's bucket does not count what that node
     * grants.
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
     * Returns the share of the node at index 0. The {@code parts} are the nodes' demands, and the {@code pool} is the
     * fraction of the rate that they divide. If it suffices for all demands, the surplus is divided evenly. Otherwise
     * nodes with a small demand get all of it, and the others divide the rest evenly (max-min fairness).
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
