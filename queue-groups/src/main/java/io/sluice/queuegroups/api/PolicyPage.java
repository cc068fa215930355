package io.sluice.queuegroups.api;

/**
 * Some policies of a home group, for its other partitions.
 *
 * @param found whether the shard has the group
 * @param lastId 0 if the group never had a policy
 * @param firstReachingId policies with a lower id were put before format version 5, and pass over partitions
 */
public record PolicyPage(boolean found, long lastId, long firstReachingId, RoutingPage policies) {

    public record Query(long groupId, long afterId, int most) {}
}
