package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.SubscriptionStats;
import org.jspecify.annotations.Nullable;

/**
 * What waits for the consumers of one queue, or of one named subscription. Immutable.
 *
 * @param subscription null for a queue
 * @param ready messages that a consumer could get now
 * @param consumed messages that clients have finished
 * @param parked whether its messages are meant to wait
 */
public record ConsumerBacklog(
        @Nullable SubscriptionStats subscription,
        long ready,
        int consumers,
        long unacked,
        long consumed,
        boolean parked) {
    /** Empty for a queue. */
    public String name() {
        return subscription == null ? "" : subscription.name();
    }
}
