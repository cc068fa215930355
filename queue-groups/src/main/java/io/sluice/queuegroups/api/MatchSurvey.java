package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Reports what a change of a subscription's filter or selector would affect in one partition.
 *
 * @param named the settings of the subscription; empty if it does not exist
 * @param obstacle a text for users with the cause and the remedy if the change is impossible now; otherwise empty
 * @param unread the ready and delayed messages that have not been delivered to the subscription
 * @param scans whether the filter and the selector are applied when messages are read, and so also to the unread ones
 * @param copiedRuns about how many runs the shard would copy in one step, because other subscriptions need them too.
 *     The admin API limits them to {@link SubscriptionSurvey#MAX_RUNS}
 * @param copiedBytes at most so many bytes would count twice as stored, for the same reason
 */
public record MatchSurvey(
        List<DurablePage.Durable> named,
        String obstacle,
        long unread,
        boolean scans,
        long copiedRuns,
        long copiedBytes) {

    public static final MatchSurvey NOTHING = new MatchSurvey(
            List.of(), "", /* unread= */ 0, /* scans= */ false, /* copiedRuns= */ 0, /* copiedBytes= */ 0);

    /** Requests the survey of one subscription. */
    public record Query(long groupId, long queueId, String name) {}
}
