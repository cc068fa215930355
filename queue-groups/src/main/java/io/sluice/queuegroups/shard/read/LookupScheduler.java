package io.sluice.queuegroups.shard.read;

import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.machine.StreamLookup;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Runs stream lookups on the machine in batches of limited work, serving the tenants in rotation. So even many readers
 * cost the shard only one thread, and one short pause between two entries.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class LookupScheduler {
    private static final int BATCH_LOOKUPS = 32;
    /** In runs, of which one takes well under 100 ns. */
    private static final int BATCH_WORK = 4_096;

    private final ReadHost host;
    /** The waiting lookups of each tenant. The tenants are in the order in which they will be served. */
    private final Map<Long, ArrayDeque<Job>> byTenant = new LinkedHashMap<>();

    private boolean busy;

    private record Job(StreamLookup lookup, Promise<Void> done) {}

    LookupScheduler(ReadHost host) {
        this.host = host;
    }

    Future<Void> run(StreamLookup lookup) {
        Job job = new Job(lookup, Promise.promise());
        add(job);
        pump();
        return job.done.future();
    }

    private void add(Job job) {
        byTenant.computeIfAbsent(job.lookup.request().tenantId(), any -> new ArrayDeque<>())
                .add(job);
    }

    private void pump() {
        if (busy || byTenant.isEmpty()) {
            return;
        }
        busy = true;
        List<Job> batch = new ArrayList<>();
        int weight = 0;
        while (weight < BATCH_LOOKUPS && !byTenant.isEmpty()) {
            Job job = next();
            batch.add(job);
            weight += job.lookup.request().kind() == StreamRead.Kind.LOOK ? 1 : BATCH_LOOKUPS / 4;
        }
        host.withMachine(machine -> batch.forEach(job -> job.lookup.step(machine, BATCH_WORK / batch.size())))
                .onComplete(result -> stepped(batch, result));
    }

    private Job next() {
        Long tenantId = byTenant.keySet().iterator().next();
        ArrayDeque<Job> line = Objects.requireNonNull(byTenant.remove(tenantId));
        Job job = line.removeFirst();
        if (!line.isEmpty()) {
            byTenant.put(tenantId, line);
        }
        return job;
    }

    private void stepped(List<Job> batch, AsyncResult<Void> result) {
        try {
            for (Job job : batch) {
                if (result.failed() || job.lookup.isDone()) {
                    job.done.handle(result);
                } else {
                    add(job);
                }
            }
        } finally {
            busy = false;
            pump();
        }
    }
}
