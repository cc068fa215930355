package io.sluice.tenantmanager.service;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges a deleted queue into its successor, the queue that has taken its name. It is undeleted under
 * {@link QueueSurvey#mergeName}, its shards redrive it, and it is deleted when it is empty. That queue is all the state
 * of a merge, so any node can continue one. Safe for any thread.
 */
public record QueueMerges(Vertx vertx, ControlState state, DataShards shards, ChangeRequests changes) {
    private static final long LOOK_MS = 100;
    private static final int MOST_LOOKS = 20;

    /**
     * How far a merge is.
     *
     * @param left the messages that have yet to go
     * @param delayed those of them that are not due
     * @param finished whether its source is gone
     */
    public record Progress(long left, long delayed, boolean finished) {}

    /** Why the deleted queue cannot be merged into a queue with these options, or null. */
    public static @Nullable Refused refuse(String address, QueueOptions deleted, QueueOptions successor) {
        GroupForm form = deleted.get(QueueOption.FORM) == GroupForm.WORK
                ? successor.get(QueueOption.FORM)
                : deleted.get(QueueOption.FORM);
        long partitions = deleted.get(QueueOption.PARTITIONS);
        if (form != GroupForm.WORK) {
            return Refused.conflict(
                    "merge",
                    "only work queues can be merged, and the "
                            + (form == deleted.get(QueueOption.FORM) ? "deleted " : "new ")
                            + address + " has the form " + form.label()
                            + ": undelete it with --as NAME and consume it there, or delete the new queue first");
        }
        return partitions <= successor.get(QueueOption.PARTITIONS)
                ? null
                : Refused.conflict(
                        "merge",
                        "the deleted " + address + " has " + partitions
                                + " partitions: give the new queue as many with `sluice queue put`, or use --as NAME");
    }

    /**
     * Waits a moment for the source to run empty, and then deletes it.
     *
     * @param requester whose {@link Redrives#merge} was made
     */
    public Future<Progress> finish(TenantRecord tenant, String group, String successor, Requester requester) {
        String source = QueueSurvey.mergeName(successor);
        var delete = ChangeOrder.of(new ControlCommand.DeleteQueue(tenant.name(), group, source));
        var onlyIfEmpty = new ChangeTerms(false, true, true, ChangeRequests.CONFIRM_WAIT_MS, Safety.NONE);
        return await(tenant.parts(group, source), MOST_LOOKS)
                .compose(progress -> progress.left > 0
                        ? Future.succeededFuture(progress)
                        : changes.perform(delete, requester.allowed(), onlyIfEmpty)
                                .map(outcome -> new Progress(0, 0, outcome.result() instanceof Done)));
    }

    private Future<Progress> await(List<QueuePart> parts, int looks) {
        return count(parts)
                .compose(progress -> looks == 0 || progress.left <= progress.delayed
                        ? Future.succeededFuture(progress)
                        : vertx.timer(LOOK_MS).compose(later -> await(parts, looks - 1)));
    }

    /** A survey also counts the messages that are still on their way to the source. */
    private Future<Progress> count(List<QueuePart> parts) {
        Surveys surveys = new Surveys(state, shards);
        return PartitionCalls.each(
                        parts, part -> surveys.one(part.group(), part.queue().id()))
                .map(found -> found.stream()
                        .flatMap(survey -> survey.queues().stream())
                        .mapToLong(QueueSurvey.Surveyed::messages)
                        .sum())
                .compose(left -> new PartitionFigures(shards)
                        .all(parts)
                        .map(reports -> new Progress(
                                left,
                                Math.min(
                                        left,
                                        PartitionSums.of(reports)
                                                .details()
                                                .stats()
                                                .delayed()),
                                false)));
    }
}
