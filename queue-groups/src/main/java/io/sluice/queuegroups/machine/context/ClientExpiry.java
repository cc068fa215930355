package io.sluice.queuegroups.machine.context;

import io.sluice.queuegroups.api.transaction.TransactionStep;

/**
 * The part of {@link MachineLimits} that says when the state of ended clients expires (docs/adr/0288). All times count
 * on a group's {@link IdleClock}.
 *
 * @param sessionMs the limit for the expiry of session state that is no consumer group; 0 for none
 * @param subscriptionMs the expiry of durable subscriptions without one of their own; 0 for never
 */
public record ClientExpiry(long transactionalIdMs, long consumerGroupMs, long sessionMs, long subscriptionMs) {
    /** Gateways request this expiry for a consumer group with offsets. It stands for {@link #consumerGroupMs}. */
    private static final long REQUESTED_FOR_OFFSETS_MS = 7 * 86_400_000L;

    /** What applied before an operator could choose. */
    public static final ClientExpiry DEFAULT = new ClientExpiry(
            TransactionStep.ID_EXPIRY_MS, REQUESTED_FOR_OFFSETS_MS, /* sessionMs= */ 0, /* subscriptionMs= */ 0);

    /** Returns the expiry of session state whose client requests the given one. */
    public long granted(boolean isConsumerGroup, long requestedMs) {
        return isConsumerGroup && requestedMs == REQUESTED_FOR_OFFSETS_MS
                ? consumerGroupMs
                : limited(isConsumerGroup, requestedMs);
    }

    /** Returns the expiry of existing session state, which earlier settings may have granted. */
    public long regranted(boolean isConsumerGroup, long expiryMs) {
        long grantedMs = granted(isConsumerGroup, expiryMs);
        return isConsumerGroup ? Math.min(grantedMs, consumerGroupMs) : grantedMs;
    }

    private long limited(boolean isConsumerGroup, long expiryMs) {
        if (isConsumerGroup) {
            return consumerGroupMs == REQUESTED_FOR_OFFSETS_MS ? expiryMs : Math.min(expiryMs, consumerGroupMs);
        }
        return sessionMs == 0 ? expiryMs : Math.min(expiryMs, sessionMs);
    }

    boolean isValid() {
        return transactionalIdMs > 0 && consumerGroupMs > 0 && sessionMs >= 0 && subscriptionMs >= 0;
    }
}
