package io.sluice.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Consensus of one shard, idealised: who may lead is decided by looking at everybody, but by Raft's rules (a majority
 * that can be reached and whose logs are not ahead); what is replicated travels over the simulated network. An old
 * leader stays until it learns of the new one or loses its majority. Election timers run as in JRaft, but a vote
 * takes no time and is never split.
 */
final class SimRaft {
    static final int SNAPSHOT_EVERY = 200;

    final World world;
    final Network network;
    final LeaderFaults faults;
    final Map<String, SimReplica> replicas = new LinkedHashMap<>();
    /** State of the machine at an index, the same wherever it is taken. */
    final Snapshots snapshots;
    /** Plants a fault: entries count as committed where they were appended. */
    boolean confirmsBeforeCommit;
    /** Plants a fault: one replica is majority enough. */
    boolean minorityServes;
    /** Ends a node and starts it again. */
    Consumer<String> restart = id -> {};

    int electionTimeoutMs = ElectionTimes.TIMEOUT_MS;
    /** When a replica last began or ceased to lead. */
    long changedNs;

    private long term;

    /** How many of the entries that leaders have appended were compressed. */
    int compressedCount;

    /** How many entries leaders have tried to append. */
    long appendedCount;

    /** The last of them, or null. */
    ByteBuffer lastAppended;

    SimRaft(World world, Network network, Snapshots snapshots) {
        this.world = world;
        this.network = network;
        this.faults = new LeaderFaults(world);
        this.snapshots = snapshots;
    }

    int majority() {
        return minorityServes ? 1 : replicas.size() / 2 + 1;
    }

    /**
     * Consensus broke its promise, as only a planted fault may have it do: the node forgets and begins again, so that
     * the history shows what came of it.
     */
    void appliedEntryLost(String id) {
        if (!confirmsBeforeCommit && !minorityServes) {
            world.violation(id + " had applied an entry that is no longer in the log");
        }
        restart.accept(id);
    }

    /** Another replica takes over, though the leader is well. */
    void moveLeader() {
        List<SimReplica> candidates = new ArrayList<>(replicas.values());
        Collections.shuffle(candidates, world.random);
        for (SimReplica candidate : candidates) {
            if (elect(candidate, true)) {
                return;
            }
        }
    }

    /** Fails if the target lags, as JRaft's transfer does after a while. */
    void transfer(String from, String to) {
        SimReplica leader = replicas.get(from);
        if (leader.leads() && !leader.muted && network.bothWays("raft", from, to)) {
            elect(replicas.get(to), true);
        }
    }

    long term() {
        return term;
    }

    boolean leadsMajority(SimReplica replica) {
        return replica.runs()
                && replica.leads()
                && replica.term() == term
                && reachable(replica).size() >= majority();
    }

    private List<SimReplica> reachable(SimReplica from) {
        List<SimReplica> reached = new ArrayList<>();
        for (SimReplica each : replicas.values()) {
            if (each.runs() && network.bothWays("raft", from.id(), each.id())) {
                reached.add(each);
            }
        }
        return reached;
    }

    /** @param transfer whether replicas vote although they trust their leader */
    boolean elect(SimReplica candidate, boolean transfer) {
        if (!candidate.canVote() || candidate.muted || leadsMajority(candidate)) {
            return false;
        }
        List<SimReplica> voters = reachable(candidate);
        voters.removeIf(voter -> !voter.canVote() || voter.isAheadOf(candidate) || !transfer && voter.trustsLeader());
        if (voters.size() < majority()) {
            return false;
        }
        term++;
        changedNs = world.nowNs();
        voters.forEach(voter -> voter.heardOfTerm(term));
        world.note("elected " + candidate.id() + " in term " + term);
        candidate.lead(term);
        return true;
    }
}
