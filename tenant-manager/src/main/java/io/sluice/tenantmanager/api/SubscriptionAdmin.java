package io.sluice.tenantmanager.api;

import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.tenantmanager.api.QueueAdmin.Caller;
import io.sluice.tenantmanager.api.QueueAdmin.Paged;
import io.vertx.core.Future;
import java.util.List;

/**
 * Lets protocol adapters inspect and change the subscriptions of a stream, under the rules of {@link QueueAdmin}. An
 * address names all partitions, or one.
 */
public interface SubscriptionAdmin {
    /** A survey lists at most so many subscriptions of each partition. */
    int MAX_LISTED = 1_000;

    /** @param backlog the messages that the subscription has not acked, including the unacked deliveries */
    record Subscription(
            String name,
            boolean durable,
            SubscriptionMode mode,
            int consumers,
            long backlog,
            long backlogBytes,
            long unacked) {}

    /**
     * The state of one partition.
     *
     * @param published how many messages it has ever stored
     * @param uncompacted how many messages compaction has not examined yet
     * @param scheduled how many messages are not due yet
     */
    record Partition(long published, long bytes, long uncompacted, long scheduled, List<Subscription> subscriptions) {}

    /** Returns the partitions in their order. The caller checks permissions. */
    Future<Paged<List<Partition>>> survey(Caller caller, QueueAddress stream);

    /** Deletes a subscription, with the default grace period if that is possible. */
    Future<Verdict> delete(Caller caller, QueueAddress stream, String subscription);

    /** Moves a subscription. It then has no unacked messages before that position. */
    Future<Verdict> seek(Caller caller, QueueAddress stream, String subscription, StartPosition to);
}
