package io.sluice.gatewaykafka;

import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.protocol.FormatFeature;
import it.unimi.dsi.fastutil.HashCommon;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses brokers, leaders and coordinators from what the nodes report to each other. Safe for any thread. */
public final class ReportedCluster implements KafkaCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ReportedCluster.class);
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String clusterId;
    private final int selfId;
    private final Supplier<Reports> reports;
    private final IntSupplier version;
    private final LongSupplier nowNs;

    /**
     * The last leader of each shard. An election changes nothing until it has a winner, since a new coordinator must
     * load all groups.
     */
    private final Map<Integer, Integer> lastLeaders = new HashMap<>();

    /** This node's addresses that another node has advertised too. They stay shared when that node dies. */
    private final Set<String> ownShared = new HashSet<>();

    private boolean warned;
    private volatile @Nullable Choice choice;

    /** The state of a node, as this node sees it. */
    public enum State {
        HEALTHY,
        UNHEALTHY,
        STOPPING,
        SILENT
    }

    /**
     * A member of the cluster.
     *
     * @param plain its advertised {@code host:port}; empty if that port is closed
     * @param tls likewise
     * @param zone empty if it names none
     */
    public record Member(int id, String plain, String tls, String zone, State state) {
        private String address(boolean withTls) {
            return withTls ? tls : plain;
        }

        private int portCount() {
            return (plain.isEmpty() ? 0 : 1) + (tls.isEmpty() ? 0 : 1);
        }

        private Broker broker(boolean withTls) {
            String address = address(withTls);
            int colon = address.lastIndexOf(':');
            String host = address.startsWith("[") ? address.substring(1, colon - 1) : address.substring(0, colon);
            return new Broker(id, host, Integer.parseInt(address.substring(colon + 1)), zone.isEmpty() ? null : zone);
        }
    }

    /**
     * The cluster at one moment.
     *
     * @param members ordered by id; this node is among them, and always has the addresses of its ports
     * @param leaderIds for each data shard; 0 while no leader is known
     * @param holderIds for each data shard, the nodes that store it
     */
    public record Reports(List<Member> members, List<Integer> leaderIds, List<List<Integer>> holderIds) {}

    private record Choice(
            long atNs, Brokers plain, Brokers tls, List<Member> coordinators, Map<Integer, Integer> leaders) {}

    /**
     * @param version the format that all nodes support
     * @param nowNs a clock that never jumps
     */
    public ReportedCluster(
            String clusterId, int selfId, Supplier<Reports> reports, IntSupplier version, LongSupplier nowNs) {
        this.clusterId = clusterId;
        this.selfId = selfId;
        this.reports = reports;
        this.version = version;
        this.nowNs = nowNs;
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public int selfId() {
        return selfId;
    }

    @Override
    public boolean hasMemberEpochs() {
        return FormatFeature.MEMBER_EPOCHS.isIn(version.getAsInt());
    }

    @Override
    public boolean relays() {
        return FormatFeature.GROUP_RELAY.isIn(version.getAsInt());
    }

    @Override
    public Brokers brokers(boolean tls) {
        return tls ? current().tls() : current().plain();
    }

    @Override
    public int coordinatorId(int shard) {
        Choice now = current();
        return choose(now.coordinators(), shard, now.leaders()).id();
    }

    private Choice current() {
        Choice last = choice;
        return last != null && nowNs.getAsLong() - last.atNs() < FRESH_NS ? last : refresh();
    }

    private synchronized Choice refresh() {
        Reports now = reports.get();
        int shardCount = now.leaderIds().size();
        for (int shard = 0; shard < shardCount; shard++) {
            if (now.leaderIds().get(shard) != 0) {
                lastLeaders.put(shard, now.leaderIds().get(shard));
            }
        }
        List<Member> coordinators = serving(now.members(), member -> member.portCount() > 0);
        // One group may have members at both ports.
        if (coordinators.stream().anyMatch(member -> member.portCount() == 2)) {
            coordinators.removeIf(member -> member.portCount() < 2);
        }
        Choice made = new Choice(
                nowNs.getAsLong(), atPort(now, false), atPort(now, true), coordinators, Map.copyOf(lastLeaders));
        choice = made;
        return made;
    }

    private Brokers atPort(Reports now, boolean tls) {
        Set<String> shared = sharedAddresses(now.members(), tls);
        for (Member member : now.members()) {
            if (member.id() == selfId && standsForAll(member.address(tls), shared)) {
                Broker own = member.broker(tls);
                return new Brokers(List.of(new Broker(Broker.SHARED_ID, own.host(), own.port(), null)), List.of());
            }
        }
        List<Member> open = serving(
                now.members(), member -> !member.address(tls).isEmpty() && !shared.contains(member.address(tls)));
        return new Brokers(
                open.stream().map(member -> member.broker(tls)).toList(),
                IntStream.range(0, open.isEmpty() ? 0 : now.leaderIds().size())
                        .mapToObj(shard -> choose(open, shard, lastLeaders).broker(tls))
                        .toList(),
                now.holderIds());
    }

    /**
     * Returns the members to list as brokers. Clients drop the brokers that a response omits. So unhealthy nodes stay
     * listed, since an election can make all survivors look unhealthy. Silent nodes also stay if this node reaches no
     * majority, since it may be cut off itself.
     */
    private List<Member> serving(List<Member> members, Predicate<Member> isOpen) {
        boolean cutOff = 2
                        * members.stream()
                                .filter(member -> member.state() != State.SILENT)
                                .count()
                <= members.size();
        List<Member> open = members.stream().filter(isOpen).toList();
        List<Member> serving = new ArrayList<>(open);
        serving.removeIf(member -> member.state() == State.STOPPING || (member.state() == State.SILENT && !cutOff));
        if (serving.isEmpty()) {
            open.stream().filter(member -> member.id() == selfId).forEach(serving::add);
        }
        return serving;
    }

    /** The leader, or else a substitute by rendezvous hashing, which stays the same when another candidate leaves. */
    private static Member choose(List<Member> candidates, int shard, Map<Integer, Integer> leaders) {
        int leaderId = leaders.getOrDefault(shard, 0);
        for (Member candidate : candidates) {
            if (candidate.id() == leaderId) {
                return candidate;
            }
        }
        return candidates.stream()
                .min(Comparator.comparing(Member::state)
                        .thenComparingLong(member -> HashCommon.murmurHash3(((long) shard << 32) | member.id())))
                .orElseThrow();
    }

    /** A silent node does not count, since its successor may have taken its address. */
    private Set<String> sharedAddresses(List<Member> members, boolean tls) {
        Set<String> seen = new HashSet<>();
        Set<String> shared = new HashSet<>();
        for (Member member : members) {
            String address = member.address(tls);
            if (member.state() != State.SILENT && !address.isEmpty() && !seen.add(address)) {
                shared.add(address);
            }
        }
        if (shared.isEmpty() || relays()) {
            return shared;
        }
        if (!warned) {
            warned = true;
            LOG.warn(
                    "several nodes advertise the address {} to Kafka's clients. Consumers will not find their group's"
                            + " coordinator until all nodes are upgraded",
                    shared);
        }
        return Set.of();
    }

    private boolean standsForAll(String ownAddress, Set<String> shared) {
        if (shared.contains(ownAddress) && ownShared.add(ownAddress)) {
            LOG.info(
                    "several nodes advertise the address {} to Kafka's clients, so they appear as one broker",
                    ownAddress);
        }
        return ownShared.contains(ownAddress);
    }
}
