package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.tenantmanager.api.Directory;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the scans of all {@link TopicWatch}es of one event loop after their tenants have changed. Tenants take turns, in
 * short slices with pauses between them. <em>Confined to:</em> the loop, except for the directory's listener.
 */
final class WatchScans {
    /** In the steps of a pattern. That is at most a millisecond. */
    private static final int SLICE_STEPS = 100_000;

    private static final int PAUSE_MS = 4;

    private final LoopServices services;
    private final Directory directory;

    /** By tenant id. The directory's listener reads only the keys. */
    private final Map<Long, SequencedSet<TopicWatch>> watches = new ConcurrentHashMap<>();

    /** The watches that may need a scan, by tenant id, in their turns. */
    private final SequencedMap<Long, SequencedSet<TopicWatch>> due = new LinkedHashMap<>();

    private boolean listens;
    private boolean planned;

    WatchScans(LoopServices services, Directory directory) {
        this.services = services;
        this.directory = directory;
    }

    void add(TopicWatch watch) {
        watches.computeIfAbsent(watch.tenantId(), id -> new LinkedHashSet<>()).add(watch);
        if (!listens) {
            listens = true;
            // The loop lives as long as the directory, so the listener is never removed.
            directory.onChange(change -> {
                if (watches.containsKey(change.tenantId())) {
                    services.execute(() -> changed(change.tenantId()));
                }
            });
        }
        due.computeIfAbsent(watch.tenantId(), id -> new LinkedHashSet<>()).add(watch);
        plan();
    }

    /** The caller ends the watch, so that it needs no further scan. */
    void remove(TopicWatch watch) {
        watches.computeIfPresent(watch.tenantId(), (id, all) -> all.remove(watch) && all.isEmpty() ? null : all);
    }

    private void changed(long tenantId) {
        SequencedSet<TopicWatch> all = watches.get(tenantId);
        if (all != null) {
            due.computeIfAbsent(tenantId, id -> new LinkedHashSet<>()).addAll(all);
            plan();
        }
    }

    private void plan() {
        if (!planned && !due.isEmpty()) {
            planned = true;
            services.timers().after(PAUSE_MS, () -> {
                planned = false;
                slice();
            });
        }
    }

    private void slice() {
        Map.Entry<Long, SequencedSet<TopicWatch>> tenant = due.firstEntry();
        SequencedSet<TopicWatch> waiting = tenant.getValue();
        int steps = 0;
        while (steps < SLICE_STEPS && !waiting.isEmpty()) {
            TopicWatch next = waiting.removeFirst();
            steps += next.isCurrent() ? 1 : next.scan(SLICE_STEPS - steps);
            if (!next.isCurrent()) {
                waiting.addLast(next);
            }
        }
        due.remove(tenant.getKey());
        if (!waiting.isEmpty()) {
            due.putLast(tenant.getKey(), waiting);
        }
        plan();
    }
}
