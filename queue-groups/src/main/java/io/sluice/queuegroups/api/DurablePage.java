package io.sluice.queuegroups.api;

import io.sluice.protocol.SubscriptionSpec;
import java.util.List;

/**
 * Settings of some durable subscriptions of a topic, by name.
 *
 * @param found whether the shard has the queue
 * @param growing whether the queue has the subscription {@link #GROWTH}
 * @param next where the next page begins; empty at the end
 */
public record DurablePage(boolean found, boolean growing, List<Durable> subscriptions, String next) {
    /**
     * Keeps the messages of a partition that was added to a topic, until the topic's subscriptions have entered it. No
     * client can use this name.
     */
    public static final String GROWTH = "~growth";

    public static final DurablePage MISSING = new DurablePage(false, false, List.of(), "");

    /** @param expireAfterMs 0 for never */
    public record Durable(String name, String filter, String where, long expireAfterMs, boolean paused) {

        public SubscriptionSpec spec() {
            return new SubscriptionSpec(name, filter, true).withWhere(where).withExpireAfterMs(expireAfterMs);
        }
    }

    /** @param most how many subscriptions to look at, durable or not */
    public record Query(long groupId, long queueId, String after, int most) {}
}
