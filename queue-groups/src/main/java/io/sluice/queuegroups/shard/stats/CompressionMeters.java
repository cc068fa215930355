package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.TenantMeters;
import java.util.concurrent.atomic.AtomicLong;

/** The meters of a tenant that has compression. Safe for any thread. */
final class CompressionMeters {
    private final Counter plain;
    private final Counter stored;
    private final AtomicLong plainSum = new AtomicLong();
    private final AtomicLong storedSum = new AtomicLong();

    CompressionMeters(TenantMeters meters) {
        plain = meters.counter("sluice_compression_plain_bytes_total", "Bytes of commands before compression");
        stored = meters.counter("sluice_compression_stored_bytes_total", "Bytes of commands after compression");
        meters.gauge(
                "sluice_compression_ratio",
                "Plain bytes for each stored byte since the node started",
                () -> Math.max(1, plainSum.get() / (double) Math.max(1, storedSum.get())));
    }

    void add(long plainBytes, long storedBytes) {
        plain.add(plainBytes);
        stored.add(storedBytes);
        storedSum.addAndGet(storedBytes);
        plainSum.addAndGet(plainBytes);
    }
}
