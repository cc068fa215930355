package io.sluice.queuegroups.api;

import java.util.List;

/** Some subscriptions of a topic, by name. */
public record SubscriptionList(List<SubscriptionStats> subscriptions) {
    /** @param after name of the last one that was seen, empty to begin */
    public record Query(long groupId, long queueId, String after, int most) {}
}
