package io.sluice.queuegroups.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's view of the cluster's time. It is a steady clock that converges on the median wall clock of the running
 * nodes, by running at most 5 % faster or slower.
 *
 * <p>A starting node adopts the time of the nodes that already have one. Only if no node has a time does it start from
 * the median of the wall clocks. That time is <em>provisional</em> until the wall clocks of a majority agree. It then
 * steps forward if it is behind them, and is <em>confirmed</em> for as long as any node runs (ADR 0283).
 *
 * <p><em>Invariants:</em> once set, the time never goes back. A confirmed time never jumps. Safe for any thread.
 */
public final class ClusterClock {
    /** The interval at which {@link #adjust} must be called. Each correction is spread over one interval. */
    public static final long ADJUST_EVERY_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);
    private static final long MAX_CORRECTION_MS = ADJUST_EVERY_MS / 20;
    /** The maximum age of a usable reading. The node of an older reading may have stopped. */
    private static final long FRESH_MS = 5_000;

    /** Clocks agree if they differ by at most this, which includes the delay of a reading. */
    private static final long AGREEMENT_MS = 2_000;

    /** The difference from the wall clocks at which a warning is logged. */
    private static final long DRIFT_WARNING_MS = 60_000;

    /** A warning is logged if the time stays provisional for this long. Late readings can cause a shorter period. */
    private static final long PROVISIONAL_WARNING_MS = 10_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier wallMs;
    private final LongSupplier steadyMs;
    private final Map<String, Received> readings = new TreeMap<>();
    private int voterCount;
    private long begunMs;
    private boolean confirmed;
    /** The steady time at which to warn that the time is provisional. */
    private long warnAtMs = NEVER;
    /** Whether the warning about a difference from the wall clocks is in effect. */
    private boolean drifts;
    /** The clocks that the last warning named as wrong. */
    private Set<String> wrongClocks = Set.of();

    private volatile @Nullable Course course;

    /** What a node says about its cluster time. */
    public enum Status {
        /** No majority of the clocks has agreed yet, or the node has no time. */
        PROVISIONAL,
        CONFIRMED,
        /** The node runs a release before format 7, whose time never steps. */
        UNREPORTED
    }

    /**
     * The clocks of a node at one moment.
     *
     * @param timeMs its cluster time, or 0 if it has none yet
     */
    public record Reading(long wallMs, long timeMs, Status status) {}

    /** @param atSteadyMs this node's steady clock when the reading arrived */
    private record Received(Reading reading, long atSteadyMs) {
        boolean isFresh(long steadyMs) {
            return steadyMs - atSteadyMs <= FRESH_MS;
        }

        long wallMs(long steadyMs) {
            return reading.wallMs + steadyMs - atSteadyMs;
        }

        long timeMs(long steadyMs) {
            return reading.timeMs + steadyMs - atSteadyMs;
        }
    }

    /**
     * Defines how the cluster's time advances from the moment {@code atSteadyMs}, at which it was {@code timeMs}.
     *
     * @param correctionMs is added gradually over the next {@link #ADJUST_EVERY_MS}
     */
    private record Course(long timeMs, long atSteadyMs, long correctionMs) {
        long timeMs(long steadyMs) {
            long elapsedMs = Math.max(0, steadyMs - atSteadyMs);
            return timeMs + elapsedMs + Math.min(elapsedMs, ADJUST_EVERY_MS) * correctionMs / ADJUST_EVERY_MS;
        }
    }

    /**
     * Creates a clock whose time is not set yet.
     *
     * @param wallMs this node's wall clock
     * @param steadyMs a clock that never jumps
     */
    public ClusterClock(LongSupplier wallMs, LongSupplier steadyMs) {
        this.wallMs = wallMs;
        this.steadyMs = steadyMs;
    }

    /** Returns the cluster's time in ms since 1970, or 0 until the time is {@linkplain #begin set}. */
    public long nowMs() {
        Course now = course;
        return now == null ? 0 : now.timeMs(steadyMs.getAsLong());
    }

    /** Returns this node's clocks, for its report to the other nodes. */
    public synchronized Reading read() {
        return new Reading(wallMs.getAsLong(), nowMs(), confirmed ? Status.CONFIRMED : Status.PROVISIONAL);
    }

    /** Records the clocks of another node. Each node reports them about once a second. */
    public synchronized void recordReading(String node, Reading reading) {
        readings.put(node, new Received(reading, steadyMs.getAsLong()));
    }

    /**
     * Returns how far another node's wall clock is ahead of the cluster's time; negative if it is behind. Returns null
     * if the time is not set, or if that node has not reported lately.
     */
    public synchronized @Nullable Long offsetMs(String node) {
        long nowMs = steadyMs.getAsLong();
        Received last = readings.get(node);
        Course now = course;
        return now == null || last == null || !last.isFresh(nowMs) ? null : last.wallMs(nowMs) - now.timeMs(nowMs);
    }

    /** Like {@link #offsetMs}, for this node's wall clock. */
    public @Nullable Long ownOffsetMs() {
        return course == null ? null : wallMs.getAsLong() - nowMs();
    }

    /**
     * Sets the time if enough nodes have reported their clocks, and returns whether the time is set.
     *
     * @param others the ids of the other nodes. If no node has a cluster time yet, the wall clocks of all these nodes
     *     are required
     * @param late whether the wall clocks of a majority, including this node, are enough
     */
    public synchronized boolean begin(Collection<String> others, boolean late) {
        if (course != null) {
            return true;
        }
        long nowMs = steadyMs.getAsLong();
        readings.values().removeIf(each -> !each.isFresh(nowMs));
        voterCount = others.size() + 1;
        List<Long> running = times(nowMs, any -> true);
        long heard = 1 + others.stream().filter(readings::containsKey).count();
        if (running.isEmpty() && heard < voterCount && !(late && 2 * heard > voterCount)) {
            return false;
        }
        // Of two middle clocks, take the earlier one: the time can step forward later, but never back.
        long timeMs = lowerMedian(running.isEmpty() ? wallClocks(nowMs) : running);
        begunMs = nowMs;
        warnAtMs = nowMs + PROVISIONAL_WARNING_MS;
        course = new Course(confirm(timeMs, nowMs), nowMs, 0);
        return true;
    }

    /** Steers the time towards the median of the wall clocks. Call it every {@link #ADJUST_EVERY_MS}. */
    public synchronized void adjust() {
        Course last = course;
        if (last == null) {
            return;
        }
        long nowMs = steadyMs.getAsLong();
        readings.values().removeIf(each -> !each.isFresh(nowMs));
        long timeMs = confirmed ? last.timeMs(nowMs) : confirm(last.timeMs(nowMs), nowMs);
        // Of two clocks that disagreed, the one that is left may be the wrong one.
        boolean isolated = !confirmed && readings.isEmpty();
        long errorMs = isolated ? 0 : nearestMedian(timeMs, wallClocks(nowMs)) - timeMs;
        course = new Course(timeMs, nowMs, Math.max(-MAX_CORRECTION_MS, Math.min(errorMs, MAX_CORRECTION_MS)));
        if (!isolated) {
            logDrift(errorMs);
            logWrongClocks(nowMs, timeMs);
        }
    }

    /**
     * Confirms a provisional time if another node has a confirmed one, or if a majority of the wall clocks agrees.
     * Returns the time from which to continue, which is never earlier than {@code timeMs}.
     */
    private long confirm(long timeMs, long nowMs) {
        List<Long> agreed = times(nowMs, reading -> reading.status == Status.CONFIRMED);
        if (agreed.isEmpty()) {
            agreed = wallClocks(nowMs);
            // A node that cannot step would fall behind the shared token buckets, and could not refill them.
            boolean waits = lowerMedian(agreed) - timeMs > AGREEMENT_MS && !allCanStep(nowMs);
            if (waits || !majorityAgrees(agreed)) {
                return timeMs;
            }
        }
        confirmed = true;
        long stepMs = lowerMedian(agreed) - timeMs;
        if (stepMs > AGREEMENT_MS) {
            LOG.info("a majority of the clocks agrees: the cluster's time steps forward by {} s", stepMs / 1_000);
            return timeMs + stepMs;
        }
        if (warnAtMs == NEVER) {
            LOG.info("a majority of the clocks agrees: the cluster's time is no longer provisional");
        }
        return timeMs;
    }

    /** A node that has just started may not have heard all running nodes yet. */
    private boolean allCanStep(long nowMs) {
        boolean hasHeardAll = readings.size() + 1 >= voterCount || nowMs - begunMs >= FRESH_MS;
        return hasHeardAll && readings.values().stream().noneMatch(each -> each.reading.status == Status.UNREPORTED);
    }

    /** A majority is one of the voters, or of the running nodes if those are more. It always includes the median. */
    private boolean majorityAgrees(List<Long> sorted) {
        int majority = Math.max(voterCount, sorted.size()) / 2 + 1;
        return IntStream.rangeClosed(0, sorted.size() - majority)
                .anyMatch(first -> sorted.get(first + majority - 1) - sorted.get(first) <= AGREEMENT_MS);
    }

    private void logDrift(long errorMs) {
        boolean notable = Math.abs(errorMs) >= DRIFT_WARNING_MS;
        if (notable && !drifts) {
            LOG.warn(
                    "the wall clocks are {} s {} the cluster's time, which follows by 3 minutes an hour."
                            + " Check the clocks, and run NTP on every node",
                    Math.abs(errorMs) / 1_000,
                    errorMs > 0 ? "ahead of" : "behind");
        } else if (!notable && drifts) {
            LOG.info("the wall clocks and the cluster's time agree again");
        }
        drifts = notable;
    }

    private void logWrongClocks(long nowMs, long timeMs) {
        Map<String, Long> offsetsSeconds = new TreeMap<>(Map.of("this node", (wallMs.getAsLong() - timeMs) / 1_000));
        readings.forEach((node, each) -> offsetsSeconds.put(node, (each.wallMs(nowMs) - timeMs) / 1_000));
        if (!confirmed && nowMs >= warnAtMs) {
            warnAtMs = NEVER;
            LOG.warn(
                    "the cluster's time is provisional; the wall clocks are ahead of it by these seconds: {}. {}",
                    offsetsSeconds,
                    majorityAgrees(wallClocks(nowMs))
                            ? "Upgrade the nodes of format 6, whose time cannot step forward"
                            : "Correct the wrong clock, or start the missing nodes");
        } else if (confirmed && !drifts) {
            offsetsSeconds.values().removeIf(seconds -> Math.abs(seconds) < DRIFT_WARNING_MS / 1_000);
            if (!wrongClocks.containsAll(offsetsSeconds.keySet())) {
                LOG.warn(
                        "some wall clocks are ahead of the cluster's time by these seconds: {}. Correct them",
                        offsetsSeconds);
            }
            wrongClocks = offsetsSeconds.keySet();
        }
    }

    /** Returns the current cluster times of the other nodes that have one and match, in ascending order. */
    private List<Long> times(long nowMs, Predicate<Reading> matches) {
        return readings.values().stream()
                .filter(each -> each.reading.timeMs > 0 && matches.test(each.reading))
                .map(each -> each.timeMs(nowMs))
                .sorted()
                .toList();
    }

    /** Returns the current wall-clock times of the running nodes, including this one, in ascending order. */
    private List<Long> wallClocks(long nowMs) {
        List<Long> clocks = new ArrayList<>(List.of(wallMs.getAsLong()));
        readings.values().forEach(each -> clocks.add(each.wallMs(nowMs)));
        clocks.sort(null);
        return clocks;
    }

    private static long lowerMedian(List<Long> sorted) {
        return sorted.get((sorted.size() - 1) / 2);
    }

    /**
     * Returns the median that is closest to {@code timeMs}. With an even number of clocks, every time between the
     * middle two counts as a median. So if one of two clocks jumps, the cluster's time does not follow it.
     */
    private static long nearestMedian(long timeMs, List<Long> sorted) {
        return Math.max(lowerMedian(sorted), Math.min(timeMs, sorted.get(sorted.size() / 2)));
    }
}
