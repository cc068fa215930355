package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reports the progress of a {@link MergedConsumer}'s client to the partitions whose messages it has unacked. Such a
 * message may wait behind the whole prefetch of other partitions, so its shard would take the client for hung.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedProgress {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(SettleCommand.PROGRESS_INTERVAL_MS);

    private final SessionScope scope;
    private final MergedTags tags;
    private final MergedParts parts;
    private long reportedNs;

    MergedProgress(SessionScope scope, MergedTags tags, MergedParts parts) {
        this.scope = scope;
        this.tags = tags;
        this.parts = parts;
        this.reportedNs = scope.loop.timers().nowNs();
    }

    /** Returns the client's oldest unacked tag, or 0 if it has none. */
    long oldestTag() {
        MergedTags.TagRange oldest = tags.oldest();
        return oldest == null ? 0 : oldest.first();
    }

    /**
     * Reports progress if the client has finished its oldest message, and the last report is old enough.
     *
     * @param oldestBefore the result of {@link #oldestTag} before the settlement
     */
    void onSettled(Outcome outcome, long oldestBefore) {
        long nowNs = scope.loop.timers().nowNs();
        if (outcome.requeues()
                || nowNs - reportedNs < INTERVAL_NS
                || oldestTag() == oldestBefore
                || !scope.clusterAllows(FormatFeature.MERGED_CONSUMERS)) {
            return;
        }
        reportedNs = nowNs;
        for (ConsumerPart part : parts.all()) {
            if (part.unackedCount > 0 && part.session.isActive()) {
                part.logClientTags(List.of());
            }
        }
    }
}
