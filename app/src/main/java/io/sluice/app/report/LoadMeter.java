package io.sluice.app.report;

import io.sluice.metrics.MicrometerMeters;
import io.sluice.metrics.MicrometerMeters.Durations;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.spi.ClusterView.Load;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Measures how hard this node works, at most every two seconds. Safe for any thread. */
public final class LoadMeter {
    private static final double PERIOD_SECONDS = 2;

    private final MicrometerMeters meters;
    private final LongSupplier clockNs;
    private final Map<String, Double> busySeconds = new HashMap<>();
    private long measuredNs;
    private Load last;

    public LoadMeter(MicrometerMeters meters, LongSupplier clockNs) {
        this.meters = meters;
        this.clockNs = clockNs;
        this.measuredNs = clockNs.getAsLong();
        this.last = measure(PERIOD_SECONDS);
    }

    synchronized Load read() {
        long nowNs = clockNs.getAsLong();
        double seconds = (nowNs - measuredNs) / 1e9;
        if (seconds >= PERIOD_SECONDS) {
            measuredNs = nowNs;
            last = measure(seconds);
        }
        return last;
    }

    private Load measure(double seconds) {
        Map<String, Double> busy = new HashMap<>();
        for (Durations shard : meters.durations("sluice_shard_busy_seconds")) {
            double added = shard.sumSeconds() - busySeconds.getOrDefault(shard.tag(), 0.0);
            busySeconds.put(shard.tag(), shard.sumSeconds());
            busy.put(ClusterMap.log(Integer.parseInt(shard.tag())), Math.min(1, added / seconds));
        }
        double p99Ms = meters.durations("sluice_log_append_seconds").stream()
                .mapToDouble(log -> log.p99Seconds() * 1e3)
                .filter(Double::isFinite)
                .max()
                .orElse(-1);
        Runtime jvm = Runtime.getRuntime();
        return new Load(jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory(), p99Ms, Map.copyOf(busy));
    }
}
