package io.sluice.log.raft;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.segment.PoolOwner;
import io.sluice.log.segment.PoolOwner.FileEvent;
import io.sluice.log.segment.SpareFiles;
import io.sluice.metrics.Meters;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Registers the metrics of one log. */
final class LogMeters {
    private LogMeters() {}

    static Meters.Timer appends(Meters meters, String log) {
        return meters.timer("sluice.log.append", "write and fsync of a batch of entries", "log", log);
    }

    /** Counts what happens to a log's segment files. */
    static PoolOwner poolOwner(Meters meters, String log, SnapshotReads reads) {
        Map<FileEvent, Meters.Counter> counters = new EnumMap<>(FileEvent.class);
        for (FileEvent event : FileEvent.values()) {
            String tag = event.name().toLowerCase(Locale.ROOT);
            String description = "segment files created, recycled and deleted";
            counters.put(event, meters.counter("sluice.log.segment.files", description, "log", log, "event", tag));
        }
        return new PoolOwner() {
            @Override
            public void count(FileEvent event) {
                Objects.requireNonNull(counters.get(event)).add(1);
            }

            @Override
            public void awaitSnapshotReads() {
                reads.await();
            }
        };
    }

    static void register(Meters meters, ReplicatedLog log, SpareFiles spares) {
        String name = log.name();
        meters.gauge("sluice.log.spare.bytes", "spare segment files", spares::bytes, "log", name);
        meters.gauge(
                "sluice.log.last.index",
                "last entry written",
                () -> log.status().lastIndex(),
                "log",
                name);
        meters.gauge(
                "sluice.log.applied.index",
                "last entry applied",
                () -> log.status().appliedIndex(),
                "log",
                name);
        meters.gauge(
                "sluice.log.snapshot.index",
                "newest snapshot",
                () -> log.status().snapshotIndex(),
                "log",
                name);
        meters.gauge(
                "sluice.log.disk.bytes",
                "segment files, with spare files",
                () -> log.status().diskBytes(),
                "log",
                name);
        meters.gauge("sluice.log.leading", "1 if this node leads", () -> log.isLeader() ? 1 : 0, "log", name);
    }
}
