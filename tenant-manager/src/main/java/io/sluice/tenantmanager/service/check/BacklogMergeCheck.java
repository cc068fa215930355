package io.sluice.tenantmanager.service.check;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.BacklogMerge;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Refuses a change of a queue's type if its tenant lacks the heap for it. Such a change can merge the queue's separate
 * backlogs in the heap; see {@link BacklogMerge}. The shard does that within one command, so it cannot pause when the
 * tenant reaches its heap limit (docs/adr/0290). {@code --force} does not override the refusal.
 *
 * <p>Safe for any thread.
 *
 * @param storageBytes returns the last reported storage of the tenant with that id
 */
public record BacklogMergeCheck(
        ControlService control, DataShards shards, HeapList heap, LongUnaryOperator storageBytes) {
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
            total = total.compose(sum -> merge.runs(surveys)
                    .map(runs -> sum.plus(merge.address(), merge.heapBytes(runs)))
                    .otherwise(failure -> sum.plusUncounted(
                            merge.address(), merge.maxHeapBytes(storageBytes.applyAsLong(before.id())))));
        }
        return total.compose(load -> load.bytes + load.uncountedBytes == 0
                ? Future.succeededFuture(Optional.empty())
                : heap.backlogRoomBytes(before.id()).map(roomBytes -> refusal(load, roomBytes)));
    }

    /**
     * The heap that all merges of a change need.
     *
     * @param queue the first queue that needs any heap
     * @param uncountedQueue a queue whose shard did not respond, or an empty string
     * @param uncountedBytes the maximum that all such queues may need, estimated from the tenant's storage
     */
    record Load(String queue, long bytes, String uncountedQueue, long uncountedBytes) {
        Load(String queue, long bytes) {
            this(queue, bytes, "", 0);
        }

        Load plus(String next, long moreBytes) {
            return new Load(bytes > 0 ? queue : next, bytes + moreBytes, uncountedQueue, uncountedBytes);
        }

        Load plusUncounted(String next, long maxBytes) {
            return new Load(queue, bytes, next, Math.max(uncountedBytes, maxBytes));
        }
    }

    static Optional<Refused> refusal(Load load, long roomBytes) {
        if (load.bytes + load.uncountedBytes <= Math.max(0, roomBytes)) {
            return Optional.empty();
        }
        if (load.bytes <= Math.max(0, roomBytes)) {
            return Optional.of(new Refused(
                    Reason.UNAVAILABLE,
                    "form",
                    "the shard of queue " + load.uncountedQueue + " does not respond, so it is unknown whether the"
                            + " tenant has the heap for the new queue type: try again when the shard is available"));
        }
        return Optional.of(Refused.quota(
                "form",
                "backlog memory: the new type of queue " + load.queue + " merges the backlogs of its lanes or filters,"
                        + " which takes about " + load.bytes / 1_000 + " kB of heap, but the tenant has capacity for "
                        + Math.max(0, roomBytes) / 1_000
                        + " kB: consume or purge messages, or give the nodes more heap"));
    }
}
