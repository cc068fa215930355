package io.sluice.log.api.health;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives a node's {@link HealthProblem}s from its measurements of itself, for {@link HealthRule}. A problem is
 * <em>confirmed</em> once it has lasted long enough, and <em>acute</em> while it is both confirmed and still present.
 *
 * <p>This class also tracks <em>signs</em>: problems to whose thresholds the node has recently come close. Other nodes
 * do not hand work to a node that has a sign of their own problem. Confined to one thread.
 */
final class OwnHealthProblems {
    private static final long SLOW_MS = 1_000;
    private static final long STALLED_MS = 5_000;
    /**
     * How long a sign lasts. This is longer than a problem stays confirmed after it has gone. So when nodes recover
     * together, none of them appears healthy while another still has the problem.
     */
    private static final long SIGN_MS = 8_000;

    private static final long TIGHT_HEAP_PERCENT = 70;
    private static final long FULL_HEAP_PERCENT = 80;
    private static final long THRASHING_PERCENT = 40;

    private final PeerLinks links;
    private final Map<HealthProblem, DebouncedCondition> symptoms = new EnumMap<>(HealthProblem.class);
    private final Map<HealthProblem, DebouncedCondition> signs = new EnumMap<>(HealthProblem.class);
    /** Keeps the disk marked as slow between two slow operations. */
    private final DebouncedCondition slowDisk = new DebouncedCondition(0, 2 * SLOW_MS);

    private long diskWaitMs;
    private long applyWaitMs;

    OwnHealthProblems(PeerLinks links) {
        this.links = links;
    }

    void update(String self, Observation seen, long stepMs) {
        // An operation ages only while the process runs.
        diskWaitMs = Math.min(seen.diskWaitMs(), diskWaitMs + stepMs);
        applyWaitMs = Math.min(seen.applyWaitMs(), applyWaitMs + stepMs);
        slowDisk.update(diskWaitMs >= SLOW_MS, stepMs);
        for (HealthProblem problem : HealthProblem.values()) {
            // PeerLinks has already confirmed each cut link separately.
            symptoms.computeIfAbsent(
                            problem,
                            of -> of == HealthProblem.LINK_CUT
                                    ? new DebouncedCondition(0, 0)
                                    : new DebouncedCondition(of))
                    .update(isPresent(problem, self, seen), stepMs);
            signs.computeIfAbsent(problem, of -> new DebouncedCondition(0, SIGN_MS))
                    .update(isNear(problem, seen), stepMs);
        }
    }

    private boolean isPresent(HealthProblem problem, String self, Observation seen) {
        return switch (problem) {
            case DISK_STALLED -> diskWaitMs >= STALLED_MS;
            case APPLY_STALLED -> applyWaitMs >= STALLED_MS;
            // A collector that lacks CPU is busy too, but it frees the heap.
            case COLLECTOR_THRASHING ->
                seen.heap().leastUsedPercent() >= FULL_HEAP_PERCENT
                        && seen.heap().collectingPercent() >= THRASHING_PERCENT;
            case NO_LEADER ->
                seen.logs().stream().allMatch(log -> log.leader().isEmpty())
                        && seen.logs().stream().anyMatch(log -> !log.voters().equals(List.of(self)));
            case LEADER_UNREACHABLE -> seen.logs().stream().anyMatch(log -> missesLeader(self, log));
            case CONTROL_STALE -> seen.controlStale();
            case DISK_SLOW -> slowDisk.isConfirmed();
            case DISK_SHORT -> seen.diskShort();
            case LINK_CUT -> !links.cut(DebouncedCondition::isConfirmed).isEmpty();
        };
    }

    private boolean isNear(HealthProblem problem, Observation seen) {
        return switch (problem) {
            case DISK_STALLED -> diskWaitMs >= STALLED_MS / 2;
            case DISK_SLOW -> diskWaitMs >= SLOW_MS / 2;
            case APPLY_STALLED -> applyWaitMs >= STALLED_MS / 2;
            case COLLECTOR_THRASHING -> seen.heap().leastUsedPercent() >= TIGHT_HEAP_PERCENT;
            case DISK_SHORT -> seen.diskShort();
            case NO_LEADER, LEADER_UNREACHABLE, CONTROL_STALE, LINK_CUT -> false;
        };
    }

    private boolean missesLeader(String self, Observation.Log log) {
        List<String> cut = links.cut(DebouncedCondition::isPresent);
        if (!log.leader().isEmpty()) {
            return cut.contains(log.leader());
        }
        return links.peers()
                .filter(Vitals::canServe)
                .map(peer -> peer.leaders().getOrDefault(log.name(), ""))
                .anyMatch(leader -> log.voters().contains(self) ? !leader.isEmpty() : cut.contains(leader));
    }

    List<HealthProblem> confirmed() {
        return select(symptoms, DebouncedCondition::isConfirmed);
    }

    List<HealthProblem> acute() {
        return select(symptoms, DebouncedCondition::isAcute);
    }

    List<HealthProblem> signs() {
        return select(signs, DebouncedCondition::isConfirmed);
    }

    /** Returns the stall of the disk or of a state machine that has lasted {@code ms}, and at least 5 s, or null. */
    @Nullable
    HealthProblem stalledFor(long ms) {
        long minMs = Math.max(ms, STALLED_MS);
        if (diskWaitMs >= minMs) {
            return HealthProblem.DISK_STALLED;
        }
        return applyWaitMs >= minMs ? HealthProblem.APPLY_STALLED : null;
    }

    private static List<HealthProblem> select(
            Map<HealthProblem, DebouncedCondition> all, Predicate<DebouncedCondition> state) {
        return all.entrySet().stream()
                .filter(each -> state.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
