package io.sluice.queuegroups.api;

import io.sluice.protocol.SubscriptionSpec;
import java.util.List;

/**
 * One page of the settings of a topic's durable subscriptions, ordered by name.
 *
 * @param found whether the shard has the queue
 * @param growing whether the queue has the subscription {@link #GROWTH}
 * @param next the cursor for the next page, or empty at the end
 */
public record DurablePage(boolean found, boolean growing, List<Durable> subscriptions, String next) {
    /**
     * The name of an internal subscription in a partition that was added to a topic. It retains the partition's
     * messages until the topic's own subscriptions exist there too. No client can use this name.
     */
    public static final String GROWTH = "~growth";

    public static final DurablePage MISSING = new DurablePage(/* found= */ false, /* growing= */ false, List.of(), "");

    /**
     * The settings of one durable subscription.
     *
     * @param where its selector, or empty for none
     * @param expireAfterMs how long it may be unused before it expires; 0 for never
     */
    public record Durable(String name, String filter, String where, long expireAfterMs, boolean paused) {

        public SubscriptionSpec spec() {
            return new SubscriptionSpec(name, filter, true).withWhere(where).withExpireAfterMs(expireAfterMs);
        }
    }

    /**
     * Requests one page.
     *
     * @param after the {@code next} of the previous page, or empty for the first page
     * @param most the maximum number of subscriptions to examine, whether they are durable or not
     */
    public record Query(long groupId, long queueId, String after, int most) {}
}
