package io.sluice.tenantmanager.service.check;

import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.BacklogMerge;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Refuses a change of a queue's type if its tenant has no heap for the {@link BacklogMerge}. The merge is one command,
 * so it cannot pause at the limit, as other work does (docs/adr/0290). No force overrides the refusal.
 *
 * <p>Safe for any thread.
 */
public record BacklogMergeCheck(ControlService control, DataShards shards) {
    public Future<Optional<Refused>> check(ControlCommand command) {
        TenantRecord after =
                NamedQueues.of(command).findAny().isPresent() && control.preview(command) instanceof Done done
                        ? done.tenant()
                        : null;
        TenantRecord before = after == null ? null : control.state().tenant(after.name());
        if (after == null || before == null) {
            return Future.succeededFuture(Optional.empty());
        }
        Surveys surveys = new Surveys(control.state(), shards);
        Future<Load> total = Future.succeededFuture(new Load("", 0));
        for (BacklogMerge merge : BacklogMerge.between(before, after)) {
            // Definitions may change while a shard is unavailable.
            total = total.compose(sum ->
                    merge.runs(surveys).otherwise(0L).map(runs -> sum.plus(merge.address(), merge.heapBytes(runs))));
        }
        return total.map(load -> refusal(load, control.heap().roomBytes(before.id(), HeapUse.BACKLOG)));
    }

    /**
     * The heap that all merges of a change take.
     *
     * @param queue the first queue that takes any
     */
    record Load(String queue, long bytes) {
        Load plus(String next, long moreBytes) {
            return new Load(bytes > 0 ? queue : next, bytes + moreBytes);
        }
    }

    static Optional<Refused> refusal(Load load, long roomBytes) {
        if (load.bytes <= Math.max(0, roomBytes)) {
            return Optional.empty();
        }
        return Optional.of(Refused.quota(
                "form",
                "backlog memory: the new form of queue " + load.queue + " merges the backlogs of its lanes or filters,"
                        + " which takes about " + load.bytes / 1_000 + " kB of heap, but the tenant has room for "
                        + Math.max(0, roomBytes) / 1_000
                        + " kB: consume or purge messages, or give the nodes more heap"));
    }
}
