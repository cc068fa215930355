package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the present locations of the messages of an earlier delivery, which may have been relocated since. The leader
 * needs them to read those messages from the log. It changes no state.
 */
public final class DeliveryLocations {
    private DeliveryLocations() {}

    /**
     * Returns the still unacked messages of the delivery, by ascending tag, as one delivery for each lease, with their
     * current locations. The list is empty if all were settled.
     *
     * @param holder the subscriber that got the delivery
     * @param queue the definition of its queue, which determines the offsets that the deliveries carry
     */
    public static List<Effect.Deliver> of(Effect.Deliver deliver, Subscriber holder, QueueDefinition queue) {
        List<Effect.Deliver> parts = new ArrayList<>();
        long lastTag = deliver.firstTag() + deliver.count() - 1;
        long previousTag = deliver.previousTag();
        Lease first = holder.leaseOf(deliver.firstTag());
        for (Lease lease : holder.leases(first == null ? deliver.firstTag() : first.firstTag(), lastTag)) {
            long fromTag = Math.max(lease.firstTag(), deliver.firstTag());
            long toTag = Math.min(lease.lastTag(), lastTag);
            Run run = lease.run().part((int) (fromTag - lease.firstTag()), (int) (toTag - fromTag + 1));
            parts.add(new Effect.Deliver(
                    deliver.sender(),
                    deliver.epoch(),
                    previousTag,
                    fromTag,
                    run.count(),
                    deliver.deliveryCount(),
                    deliver.queueId(),
                    deliver.timestampMs(),
                    run.index(),
                    run.ordinal(),
                    deliver.settledFrames(),
                    run.bytes(),
                    deliver.deadLetter(),
                    queue.offsetOf(run),
                    deliver.failureCount(),
                    run.failure()));
            previousTag = toTag;
        }
        return parts;
    }
}
