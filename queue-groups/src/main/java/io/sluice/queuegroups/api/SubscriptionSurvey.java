package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Reports what soft-deleting or undeleting a subscription would affect in one partition.
 *
 * @param named the settings of the active subscription that has the query's name; empty if the name is free
 * @param obstacle a text for users that says why the subscription cannot be soft-deleted or undeleted; empty if it can
 * @param messages the messages that the subscription has not acked, including those that only its stream retains. For a
 *     soft-deleted subscription, the messages that it would lose when it is undeleted; a node of release 0.5 reports 0
 * @param bytes the size of the messages that the subscription itself retains
 * @param runs about how many runs the shard would visit in one step to soft-delete or undelete the subscription
 * @param nextId the lowest id that a subscription created from now on can have
 */
public record SubscriptionSurvey(
        List<DurablePage.Durable> named,
        String obstacle,
        long messages,
        long bytes,
        long heapBytes,
        long runs,
        long nextId) {
    /** Visiting this many {@link #runs} blocks the other tenants of the shard for about 20 ms. */
    public static final long MAX_RUNS = 100_000;

    public static final SubscriptionSurvey NOTHING = new SubscriptionSurvey(
            List.of(), "", /* messages= */ 0, /* bytes= */ 0, /* heapBytes= */ 0, /* runs= */ 0, /* nextId= */ 0);

    /**
     * Requests the survey of one subscription.
     *
     * @param deletionId identifies the soft-deleted subscription that would be undeleted under the name; 0 for the
     *     active subscription of that name
     */
    public record Query(long groupId, long queueId, String name, long deletionId) {}
}
