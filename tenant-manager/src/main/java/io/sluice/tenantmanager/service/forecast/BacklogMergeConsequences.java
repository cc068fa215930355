package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import java.util.List;

/**
 * Warns of a change of a queue's type whose {@link BacklogMerge} would pause the data shard for long. The shard merges
 * the queue's backlogs within one command, and serves none of its queues meanwhile. Such a change needs
 * {@code --force}. Safe for any thread.
 */
record BacklogMergeConsequences(Surveys surveys) {
    static final long MAX_MERGED_RUNS = 15_000_000;

    List<ConsequenceQuery> about(TenantRecord before, TenantRecord after) {
        return BacklogMerge.between(before, after).stream()
                .map(merge -> new ConsequenceQuery(
                        merge.group(),
                        ConsequenceQuery.IfUnavailable.PASS,
                        () -> merge.runs(surveys).map(runs -> of(merge.address(), runs, merge.heapBytes(runs)))))
                .toList();
    }

    /**
     * Returns the risk if the merge is too large.
     *
     * @param runs the number of runs of messages that the merge loads from disk; see {@link BacklogMerge#runs}
     */
    static List<Consequence> of(String queue, long runs, long heapBytes) {
        return runs <= MAX_MERGED_RUNS
                ? List.of()
                : List.of(Consequence.risk(queue + ": merging the backlogs of its filters or lanes takes about "
                        + heapBytes / 1_000_000 + " MB of heap on each node, and pauses its shard;"
                        + " consume or purge its messages, or delete its filtered subscriptions first"));
    }
}
