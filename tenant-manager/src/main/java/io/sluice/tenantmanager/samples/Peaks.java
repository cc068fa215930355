package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Records the greatest use of each active tenant, from which it builds a {@link Peak}. It stores the maxima of
 * <em>steps</em> of 15 minutes in a ring buffer, so a peak covers 60 to 75 minutes. The {@link History} cannot serve
 * for this, since that has only averages, and only those of the busiest tenants. Safe for any thread.
 */
final class Peaks {
    /**
     * The maximum number of recorded tenants, each of which takes about 500 bytes. The use of a further tenant is
     * unknown.
     */
    private static final int MAX_TENANTS = 10_000;

    private static final int STEP_SECONDS = 900;

    /** Four steps for one hour, and the current step. */
    private static final int STEPS = 5;

    private static final int SUSTAINED_SECONDS = 10;

    /** The first {@link #RATES} of these limits are rates. */
    private static final List<Map.Entry<LimitName, ToDoubleFunction<TenantSample>>> SAMPLED = List.of(
            Map.entry(LimitName.PUBLISH_MESSAGES, sample -> sample.get(SampledMetric.PUBLISHED)),
            Map.entry(LimitName.DELIVER_MESSAGES, sample -> sample.get(SampledMetric.DELIVERED)),
            Map.entry(LimitName.PUBLISH_BYTES, sample -> sample.get(SampledMetric.BYTES_IN)),
            Map.entry(LimitName.DELIVER_BYTES, sample -> sample.get(SampledMetric.BYTES_OUT)),
            Map.entry(LimitName.CONNECTIONS, sample -> sample.get(SampledMetric.CONNECTIONS)),
            Map.entry(LimitName.STORAGE_BYTES, sample -> sample.get(SampledMetric.STORAGE_BYTES)),
            Map.entry(LimitName.UNACKED_MESSAGES, sample -> sample.get(SampledMetric.UNACKED)));

    private static final int RATES = 4;

    // A step has the peaks of all sampled limits, the sustained peaks and the totals of the rates, and the throttling.
    private static final int SUSTAINED = SAMPLED.size();
    private static final int TOTALS = SUSTAINED + RATES;
    private static final int THROTTLED = TOTALS + RATES;
    private static final int COLUMNS = THROTTLED + 1;

    private final Map<String, Track> tracks = new HashMap<>();
    private long tick;
    private OptionalLong begunNs = OptionalLong.empty();

    private static final class Track {
        private final float[] steps = new float[STEPS * COLUMNS];
        private final double[] running = new double[RATES];
        private long activeAtTick;
    }

    /**
     * Starts the period that counts as recorded. Before this node serves clients, its samples do not show their use.
     */
    synchronized void begin(long nowNs) {
        begunNs = OptionalLong.of(nowNs);
    }

    /** Adds the samples to the current step. It is called once a second. */
    synchronized void add(List<TenantSample> samples) {
        int at = (int) (tick / STEP_SECONDS % STEPS) * COLUMNS;
        if (tick % STEP_SECONDS == 0) {
            tracks.values().removeIf(track -> tick - track.activeAtTick > STEP_SECONDS * (STEPS - 1));
            tracks.values().forEach(track -> Arrays.fill(track.steps, at, at + COLUMNS, 0));
        }
        for (TenantSample sample : samples) {
            if (isRecorded(sample.tenant())) {
                add(tracks.computeIfAbsent(sample.tenant(), any -> new Track()), at, sample);
            }
        }
        tick++;
    }

    private boolean isRecorded(String tenant) {
        return tracks.size() < MAX_TENANTS || tracks.containsKey(tenant);
    }

    private void add(Track track, int at, TenantSample sample) {
        if (track.activeAtTick / SUSTAINED_SECONDS != tick / SUSTAINED_SECONDS) {
            Arrays.fill(track.running, 0);
        }
        track.activeAtTick = tick;
        for (int i = 0; i < SAMPLED.size(); i++) {
            double value = SAMPLED.get(i).getValue().applyAsDouble(sample);
            raise(track, at + i, value);
            if (i < RATES) {
                track.running[i] += value / SUSTAINED_SECONDS;
                raise(track, at + SUSTAINED + i, track.running[i]);
                track.steps[at + TOTALS + i] += (float) value;
            }
        }
        raise(
                track,
                at + THROTTLED,
                sample.get(SampledMetric.HELD_BY_PUBLISH_MESSAGES) + sample.get(SampledMetric.HELD_BY_PUBLISH_BYTES));
    }

    private static void raise(Track track, int index, double value) {
        track.steps[index] = Math.max(track.steps[index], (float) value);
    }

    /** @param nowNs the time of the clock that {@link #begin} got */
    synchronized Peak of(String tenant, long nowMs, long nowNs) {
        long recordedMs = isRecorded(tenant) ? TimeUnit.NANOSECONDS.toMillis(nowNs - begunNs.orElse(nowNs)) : 0;
        Track track = tracks.getOrDefault(tenant, new Track());
        Map<LimitName, Long> second = new EnumMap<>(LimitName.class);
        Map<LimitName, Long> tenSeconds = new EnumMap<>(LimitName.class);
        for (int i = 0; i < SAMPLED.size(); i++) {
            second.put(SAMPLED.get(i).getKey(), Math.round(column(track, i).getMax()));
            if (i < RATES) {
                tenSeconds.put(
                        SAMPLED.get(i).getKey(),
                        Math.round(column(track, SUSTAINED + i).getMax()));
            }
        }
        double published = column(track, TOTALS).getSum();
        return new Peak(
                nowMs - recordedMs,
                recordedMs,
                second,
                tenSeconds,
                published,
                column(track, TOTALS + 1).getSum(),
                published == 0 ? 0 : Math.round(column(track, TOTALS + 2).getSum() / published),
                column(track, THROTTLED).getMax() > 0);
    }

    private static DoubleSummaryStatistics column(Track track, int column) {
        return IntStream.range(0, STEPS)
                .mapToDouble(step -> track.steps[step * COLUMNS + column])
                .summaryStatistics();
    }

    synchronized void forget(String tenant) {
        tracks.remove(tenant);
    }
}
