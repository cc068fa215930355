package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.SharedRuns;

/**
 * Computes the statistics that only a stream has, such as its offsets and gaps, for the details of a
 * {@code TopicQueue}.
 */
public final class StreamDetails {
    private StreamDetails() {}

    /**
     * Returns the details with the statistics of the stream added.
     *
     * @param list the stream's unfiltered list
     * @param inLists the number of messages in all its lists
     * @param unsettled the messages that its subscriptions have read and not settled
     */
    public static QueueDetails describe(
            TopicMessageList list, QueueDetails details, long inLists, SharedRuns unsettled) {
        MessageList ready = list.ready;
        Compaction compaction = list.extras.compaction();
        long gaps = ready.end() - ready.headPosition() - ready.messages();
        QueueDetails all = details.with("firstOffset", ready.headPosition()).with("nextOffset", ready.end());
        all = gaps == 0 ? all : all.with("gaps", gaps);
        if (list.extras.abortedCount() > 0) {
            all = all.with("aborted", list.extras.abortedCount()).with("abortedBytes", list.extras.abortedBytes());
        }
        long stableOffset = ready.stable().end();
        all = stableOffset < ready.end() ? all.with("stableOffset", stableOffset) : all;
        long older = unsettled.messagesBefore(ready.headPosition());
        long newer = unsettled.messages() - older;
        // Without compaction, evictions and aborts, a gap is a message that was delivered out of order under an earlier
        // queue type.
        boolean leavesGaps = compaction != null || list.extras.acked() != null;
        long inGaps = !leavesGaps && newer > 0 ? Math.min(gaps - abortedOffsets(list), newer) : 0;
        long unretained = inLists - ready.messages() + older + inGaps;
        all = unretained == 0 ? all : all.with("unretained", unretained);
        return compaction == null ? all : compaction.describe(all);
    }

    /** Returns the number of offsets without a message in the part where only aborted Kafka transactions left gaps. */
    private static long abortedOffsets(TopicMessageList list) {
        long from = list.extras.intactFrom();
        return list.ready.end() - from - list.ready.countFrom(from);
    }
}
