package io.sluice.log.api.health;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a node reacts to its health problems. The health check passes it the node's own measurements
 * ({@link Observation}) and the other nodes' health reports ({@link Vitals}), and performs the resulting
 * {@link HealthVerdict}. The node can report itself unready, disconnect its clients, transfer its leaderships, mute its
 * replicas so that the others elect a new leader, or exit.
 *
 * <p>A <em>stall</em> is a disk operation or a call of a state machine that hangs. A <em>sign</em> of a problem means
 * that a node has recently come close to the problem's threshold.
 *
 * <p><em>Invariants:</em> a node gives up work only for a problem that has lasted long enough to be confirmed, and only
 * to nodes without a sign of that problem. So nodes that have the same problem change nothing. The exception is a node
 * that reaches no leader at all, which always disconnects its clients. Time in which the process did not run does not
 * count. <em>Confined to:</em> one thread at a time.
 */
public final class HealthRule {
    /** How often {@link #judge} should be called. Vitals should be sent over each port at least once a second. */
    public static final long EVERY_MS = 250;

    private static final long MAX_STEP_MS = 2 * EVERY_MS;
    private static final long HAND_OVER_PAUSE_MS = 3_000;
    /** Nodes detect a shared fault within this time of each other. */
    private static final long SKEW_MS = 2_000;

    private final String self;
    private final long maxStallMs;
    private final PeerLinks links;
    private final OwnHealthProblems own;
    private final DebouncedCondition worseThanOthers = new DebouncedCondition(SKEW_MS, 0);
    private final Map<String, Attempt> attempts = new HashMap<>();
    private Set<String> muted = Set.of();
    private long lastMs;

    /** How often this node has tried to transfer the leadership of a log, and when it last tried. */
    private record Attempt(int count, long atMs) {}

    /** Ranks how unfit a node is to lead: by its slowness, then by a full disk, then by its number of cut links. */
    private record Unfitness(int slowness, boolean full, int cutCount) {
        static final Comparator<Unfitness> ORDER = Comparator.comparingInt(Unfitness::slowness)
                .thenComparing(Unfitness::full)
                .thenComparingInt(Unfitness::cutCount);
    }

    /**
     * @param maxStallMs the time after which a stall is overdue, so that the node may exit; 0 for never
     * @param nowMs the time of a monotonic clock
     */
    public HealthRule(String self, long maxStallMs, long nowMs) {
        this.self = self;
        this.maxStallMs = maxStallMs == 0 ? Long.MAX_VALUE : maxStallMs;
        this.links = new PeerLinks(self);
        this.own = new OwnHealthProblems(links);
        this.lastMs = nowMs;
    }

    /** Records a health report that has arrived from another node. */
    public void heard(Vitals vitals, Vitals.Port port) {
        links.put(vitals, port);
    }

    /** Evaluates the node's current measurements, and returns what the node must do. */
    public HealthVerdict judge(Observation seen, long nowMs) {
        long stepMs = Math.min(nowMs - lastMs, MAX_STEP_MS);
        lastMs = nowMs;
        links.update(stepMs);
        own.update(self, seen, stepMs);
        List<Observation.Log> voting =
                seen.logs().stream().filter(log -> log.voters().contains(self)).toList();
        muted = voting.stream()
                .filter(this::mustBeMuted)
                .map(Observation.Log::name)
                .collect(Collectors.toCollection(TreeSet::new));
        HealthProblem sendAway = sendAway(stepMs);
        HealthProblem overdue = own.stalledFor(maxStallMs);
        List<HealthProblem> unready = own.confirmed().stream()
                .filter(problem -> problem.isGrave() && (problem == overdue || !isSharedStall(problem)))
                .toList();
        boolean probeDisk = own.signs().contains(HealthProblem.DISK_SLOW)
                || links.peers().anyMatch(peer -> peer.signs().contains(HealthProblem.DISK_SLOW));
        boolean ends = overdue != null && sendAway != null && muted.size() == voting.size();
        return new HealthVerdict(vitals(seen), unready, sendAway, handOver(voting), muted, probeDisk, overdue, ends);
    }

    private Vitals vitals(Observation seen) {
        Map<String, String> leaders = new TreeMap<>();
        seen.logs().stream()
                .filter(log -> !log.leader().isEmpty())
                .forEach(log -> leaders.put(log.name(), log.leader()));
        List<String> cut = links.cut(link -> link.isPresent() || link.isConfirmed());
        return new Vitals(self, own.confirmed(), own.signs(), links.heard(), links.heardFully(), cut, leaders);
    }

    /**
     * Returns the problems that justify an action. An action starts only for a problem that is confirmed and present,
     * and continues as long as the problem is confirmed.
     */
    private Stream<HealthProblem> justifyingProblems(boolean hasBegun) {
        return (hasBegun ? own.confirmed() : own.acute()).stream();
    }

    private boolean mustBeMuted(Observation.Log log) {
        return justifyingProblems(muted.contains(log.name()))
                .anyMatch(problem -> problem.isStall() && othersCanElect(log, problem));
    }

    private boolean othersCanElect(Observation.Log log, HealthProblem stall) {
        List<Vitals> fit =
                links.voters(log).filter(peer -> isFreeOf(stall, peer)).toList();
        return fit.stream()
                .anyMatch(candidate -> log.isMajority(fit.stream()
                        .filter(voter -> !candidate.cut().contains(voter.node()))
                        .count()));
    }

    private static boolean isFreeOf(HealthProblem problem, Vitals peer) {
        return !peer.signs().contains(problem) && peer.problems().stream().noneMatch(HealthProblem::isStall);
    }

    /**
     * Returns whether every reachable peer has the stall too. The node then stays ready, because a load balancer would
     * send no traffic at all to a slow cluster whose nodes are all unready.
     */
    private boolean isSharedStall(HealthProblem problem) {
        return problem.isStall()
                && !links.heard().isEmpty()
                && links.peers().noneMatch(peer -> isFreeOf(problem, peer));
    }

    /** Returns the problem for which the node should disconnect its clients, or null. */
    private @Nullable HealthProblem sendAway(long stepMs) {
        Optional<HealthProblem> worst = justifyingProblems(worseThanOthers.isConfirmed() || !muted.isEmpty())
                .filter(HealthProblem::isGrave)
                .filter(problem -> links.peers()
                        .anyMatch(peer -> isFreeOf(problem, peer) && (problem.isStall() || peer.canServe())))
                .findFirst();
        if (worseThanOthers.update(worst.isPresent(), stepMs)) {
            return worst.orElseThrow();
        }
        // A node that is cut off from all others cannot determine whether one of them can serve its clients.
        return own.confirmed().contains(HealthProblem.NO_LEADER) ? HealthProblem.NO_LEADER : null;
    }

    /** Returns, by log, the healthier node to which this node should transfer its leadership now. */
    private Map<String, String> handOver(List<Observation.Log> voting) {
        Map<String, String> moves = new TreeMap<>();
        for (Observation.Log log : voting) {
            Attempt last = attempts.getOrDefault(log.name(), new Attempt(0, lastMs - HAND_OVER_PAUSE_MS));
            boolean due = log.leader().equals(self) && lastMs - last.atMs() >= HAND_OVER_PAUSE_MS;
            List<String> better = due ? betterLeaders(log) : List.of();
            if (!better.isEmpty()) {
                // Rotate through the candidates, because a transfer to a lagging replica fails.
                moves.put(log.name(), better.get(last.count() % better.size()));
                attempts.put(log.name(), new Attempt(last.count() + 1, lastMs));
            }
        }
        return moves;
    }

    private static int slowness(Stream<HealthProblem> problems) {
        return problems.mapToInt(HealthProblem::slowness).max().orElse(0);
    }

    private List<String> betterLeaders(Observation.Log log) {
        List<HealthProblem> acute = own.acute();
        boolean isShort = acute.contains(HealthProblem.DISK_SHORT);
        long withSpaceCount = links.voters(log)
                .filter(peer -> !peer.signs().contains(HealthProblem.DISK_SHORT))
                .count();
        // Unless a majority has free disk space, every leader refuses publishes.
        boolean spaceHelps = log.isMajority(withSpaceCount + (isShort ? 0 : 1));

        Unfitness mine = new Unfitness(
                slowness(acute.stream()),
                spaceHelps && isShort,
                links.cut(DebouncedCondition::isAcute).size());
        Function<Vitals, Unfitness> unfitness = peer -> new Unfitness(
                slowness(Stream.concat(
                        peer.problems().stream(), peer.signs().stream().filter(acute::contains))),
                spaceHelps && peer.signs().contains(HealthProblem.DISK_SHORT),
                peer.cut().size());
        return links.voters(log)
                .filter(peer -> self.equals(peer.leaders().get(log.name())))
                .filter(peer -> Unfitness.ORDER.compare(unfitness.apply(peer), mine) < 0)
                .sorted(Comparator.comparing(unfitness, Unfitness.ORDER))
                .map(Vitals::node)
                .toList();
    }
}
