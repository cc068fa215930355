package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.context.ClientKey;

/**
 * The oldest unacked message of one consumer, or of all pull receives of a subscription. Two of these, taken at
 * different times, show whether the consumer has made progress in between. Immutable.
 *
 * @param client identifies a consumer; meaningless for pull receives
 * @param pulled whether a pull receive has the message, under a lease that expires
 * @param part whether the consumer is a part of a merged consumer
 * @param finishCount changes when the consumer acks or discards any message
 * @param reportCount changes when the gateway of a part reports that its client has made progress in any partition
 */
public record OldestUnacked(
        long subscriptionId,
        ClientKey client,
        boolean pulled,
        boolean part,
        long tag,
        int finishCount,
        int reportCount) {
    public OldestUnacked withTag(long other) {
        return new OldestUnacked(subscriptionId, client, pulled, part, other, finishCount, reportCount);
    }
}
