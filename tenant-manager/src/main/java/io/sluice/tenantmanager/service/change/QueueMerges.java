package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.Consequences;
import io.sluice.tenantmanager.service.forecast.MergeConsequences;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code queue undelete --merge}, which moves the messages of a soft-deleted queue into its
 * <em>successor</em>, the queue that has taken its name. The old queue is undeleted under an internal name as the
 * merge's <em>source</em>. Its shards then move (redrive) its messages, and it is deleted when it is empty. The source
 * queue is the only state of a merge, so any node can continue one. Safe for any thread.
 */
public record QueueMerges(Vertx vertx, ControlState state, DataShards shards, ChangeRequests changes) {
    private static final long POLL_MS = 100;
    private static final int MAX_POLLS = 20;

    /**
     * The progress of a merge.
     *
     * @param remaining the number of messages that are still in the source
     * @param delayed the number of those that are not due yet, or still wait for a commit
     * @param finished whether the source has been deleted
     */
    public record Progress(long remaining, long delayed, boolean finished) {}

    /**
     * Returns the internal name for the source of a new merge. Once the cluster has format version 6, it avoids the
     * names of existing queues.
     */
    public String freeName(GroupRecord group, String successor) {
        String free = QueueSurvey.mergeName(successor);
        for (int number = 2;
                state.has(FormatFeature.QUEUE_ROLES) && group.queues().containsKey(free);
                number++) {
            free = QueueSurvey.mergeName(successor + "." + number);
        }
        return free;
    }

    /**
     * Finds the source of the merge that is in progress. Format version 5 does not mark a source in its definition. A
     * queue with the internal name then counts as the source only if the audit log shows the merge, or its last redrive
     * went to the successor. Otherwise it may be a client's queue.
     *
     * @param begunIds the ids of the deletions whose merges the audit log shows
     */
    public Future<Optional<QueueRecord>> source(
            TenantRecord tenant, GroupRecord group, String successor, List<Long> begunIds) {
        Optional<QueueRecord> byRole = group.queues().values().stream()
                .filter(queue -> queue.role().mergesInto(successor))
                .findFirst();
        QueueRecord named = group.queues().get(QueueSurvey.mergeName(successor));
        if (byRole.isPresent() || named == null || named.mergesInto() != null) {
            return Future.succeededFuture(byRole);
        } else if (begunIds.stream().anyMatch(id -> id > ControlState.indexOf(named.id()))) {
            return Future.succeededFuture(Optional.of(named));
        }
        return new Redrives(shards)
                .progress(new Redrives.Source(tenant, tenant.parts(group.name(), named.name())))
                .map(last -> Optional.of(named)
                        .filter(any -> last != null && last.to().equals(successor)));
    }

    /**
     * Returns the order that begins or resumes the redrive of a source.
     *
     * @param counts whether the order must still count the messages that the merge drops
     */
    public ChangeOrder redrive(Redrives.Source source, String successor, boolean counts) {
        ChangeOrder.Direct order = new Redrives(shards).merge(source, successor);
        var questions =
                new MergeConsequences(new Surveys(state, shards), source.parts(), successor, /* begins= */ false);
        return counts ? order.forecasting(requester -> Consequences.runQueries(questions.all(), requester)) : order;
    }

    /**
     * Waits about two seconds for the source to become empty, and deletes it if it does.
     *
     * @param requester the requester that has passed the permission check of {@link #redrive}; it is not checked again
     */
    public Future<Progress> finish(TenantRecord tenant, String group, String source, Requester requester) {
        var delete = ChangeOrder.of(new ControlCommand.DeleteQueue(tenant.name(), group, source));
        var onlyIfEmpty = new PerformOptions(
                /* dryRun= */ false,
                /* keepMessages= */ true,
                /* reportsLosses= */ true,
                ChangeRequests.CONFIRM_WAIT_MS,
                SafetyOptions.NONE);
        return await(tenant.parts(group, source), MAX_POLLS)
                .compose(progress -> progress.remaining > 0
                        ? Future.succeededFuture(progress)
                        : changes.perform(delete, requester.preauthorized(), onlyIfEmpty)
                                .map(outcome -> new Progress(
                                        /* remaining= */ 0, /* delayed= */ 0, outcome.result() instanceof Done)));
    }

    private Future<Progress> await(List<QueuePart> parts, int pollsLeft) {
        return count(parts)
                .compose(progress -> pollsLeft == 0 || progress.remaining <= progress.delayed
                        ? Future.succeededFuture(progress)
                        : vertx.timer(POLL_MS).compose(later -> await(parts, pollsLeft - 1)));
    }

    /** Counts the source's messages. It uses a survey, which also includes messages that are still in outboxes. */
    private Future<Progress> count(List<QueuePart> parts) {
        Surveys surveys = new Surveys(state, shards);
        return PartitionCalls.each(
                        parts, part -> surveys.one(part.group(), part.queue().id()))
                .map(found -> found.stream()
                        .flatMap(survey -> survey.queues().stream())
                        .mapToLong(QueueSurvey.Surveyed::messages)
                        .sum())
                .compose(left -> new PartitionStats(shards)
                        .all(parts)
                        .map(reports -> PartitionSums.of(reports).details())
                        .map(all -> new Progress(
                                left, Math.min(left, all.stats().delayed() + all.deferredMessages()), false)));
    }
}
