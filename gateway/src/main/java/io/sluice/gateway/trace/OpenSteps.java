package io.sluice.gateway.trace;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Steps that wait for their outcome, by sequence or tag. <em>Confined to:</em> one event loop. */
final class OpenSteps {
    private final TenantTrace tenant;
    private final TreeMap<Long, List<TraceHistory.Entry>> open = new TreeMap<>();

    OpenSteps(TenantTrace tenant) {
        this.tenant = tenant;
    }

    /**
     * Adds a step. Without capacity, the oldest step is evicted instead, because a delivery whose ack timeout has
     * passed is never settled.
     */
    void add(long number, TraceHistory.Entry step) {
        if (tenant.reserve()) {
            open.computeIfAbsent(number, any -> new ArrayList<>(1)).add(step);
        } else if (!open.isEmpty()) {
            tenant.release(open.pollFirstEntry().getValue().size());
        }
    }

    boolean hasUpTo(long last) {
        return !open.isEmpty() && open.firstKey() <= last;
    }

    void close(long first, long last, Consumer<TraceHistory.Entry> each) {
        Collection<List<TraceHistory.Entry>> closed =
                open.subMap(first, true, Math.max(first, last), true).values();
        for (List<TraceHistory.Entry> steps : closed) {
            tenant.release(steps.size());
            steps.forEach(each);
        }
        closed.clear();
    }
}
