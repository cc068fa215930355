package io.sluice.tenantmanager.samples;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Stores the recent history of tenants' statistics for the console's charts, in a fixed amount of memory. Time is
 * divided into <em>steps</em> of equal length, and each tenant has a ring buffer with the average of each
 * {@link Column} in each step.
 *
 * <p>Invariants: at most {@code maxTenants} tenants have a history. When that many exist, a new tenant replaces the
 * quietest one, if that one is inactive or was lately less than half as busy. Safe for any thread.
 */
final class History {
    private static final int COLUMNS = Column.ALL.size();
    /** A tenant's peak load shrinks by this factor each second. */
    private static final double FADING = 0.99;

    private final int stepSeconds;
    private final int steps;
    private final int maxTenants;
    private final Map<String, Past> tenants = new HashMap<>();
    private long tick;

    /** One tenant's ring buffer. The values of step {@code n} begin at {@code (n % steps) * COLUMNS}. */
    private static final class Past {
        private final float[] values;
        private long activeAtTick;
        private double peakLoad;

        Past(int steps) {
            values = new float[steps * COLUMNS];
        }
    }

    /** @param steps the number of stored steps, including the current one */
    History(int stepSeconds, int steps, int maxTenants) {
        this.stepSeconds = stepSeconds;
        this.steps = steps;
        this.maxTenants = maxTenants;
    }

    /** Adds the samples to the current step. It is called once a second. */
    synchronized void add(List<TenantSample> samples) {
        int at = (int) (tick / stepSeconds % steps) * COLUMNS;
        if (tick % stepSeconds == 0) {
            tenants.values().forEach(past -> Arrays.fill(past.values, at, at + COLUMNS, 0));
        }
        tick++;
        admit(samples);
        for (TenantSample sample : samples) {
            Past past = tenants.get(sample.tenant());
            if (past != null) {
                past.activeAtTick = tick;
                past.peakLoad = Math.max(load(sample), past.peakLoad * FADING);
                for (int i = 0; i < COLUMNS; i++) {
                    past.values[at + i] += (float) (Column.ALL.get(i).value().applyAsDouble(sample) / stepSeconds);
                }
            }
        }
    }

    /** Creates a history for the tenants that have none, the busiest first. */
    private void admit(List<TenantSample> samples) {
        List<TenantSample> without = samples.stream()
                .filter(sample -> !tenants.containsKey(sample.tenant()))
                .sorted(Comparator.comparingDouble(History::load).reversed())
                .toList();
        if (without.isEmpty()) {
            return;
        }
        Queue<Map.Entry<String, Double>> quietest = new PriorityQueue<>(Map.Entry.comparingByValue());
        tenants.forEach((tenant, past) -> quietest.add(Map.entry(tenant, rank(past))));
        for (TenantSample sample : without) {
            if (tenants.size() == maxTenants) {
                Map.Entry<String, Double> other = quietest.poll();
                if (other == null || 2 * other.getValue() >= load(sample)) {
                    return;
                }
                tenants.remove(other.getKey());
            }
            tenants.put(sample.tenant(), new Past(steps));
        }
    }

    /**
     * Returns the tenant's rank for eviction, where the lowest goes first. An inactive tenant's rank is negative, and
     * falls with time.
     */
    private double rank(Past past) {
        return past.activeAtTick < tick - 1 ? (double) (past.activeAtTick - tick) : past.peakLoad;
    }

    private static double load(TenantSample sample) {
        return 1
                + sample.get(SampledMetric.PUBLISHED)
                + sample.get(SampledMetric.DELIVERED)
                + sample.refusedPerSecond();
    }

    synchronized void forget(String tenant) {
        tenants.remove(tenant);
    }

    /**
     * Returns the completed steps, oldest first, each with a value for every {@link Column}. The list is empty if the
     * tenant has no history.
     */
    synchronized List<float[]> points(String tenant) {
        Past past = tenants.get(tenant);
        long open = tick / stepSeconds;
        List<float[]> points = new ArrayList<>();
        for (long step = Math.max(0, open - steps + 1); past != null && step < open; step++) {
            int at = (int) (step % steps) * COLUMNS;
            points.add(Arrays.copyOfRange(past.values, at, at + COLUMNS));
        }
        return points;
    }

    /** Returns the seconds since the last completed step ended. */
    synchronized int openSeconds() {
        return (int) (tick % stepSeconds);
    }

    int stepSeconds() {
        return stepSeconds;
    }
}
