package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.machine.store.Run;

/**
 * The rules by which one subscription divides and orders its messages. A mode of its own replaces the queue's options
 * {@code consumerMode}, {@code orderByKey}, {@code stickyKeys} and {@code balanceKeys} (ADR 0278). Immutable.
 */
public record DeliveryOrder(QueueDefinition queue, SubscriptionMode mode) {
    private boolean followsQueue() {
        return mode == SubscriptionMode.DEFAULT;
    }

    public ConsumerMode consumerMode() {
        if (followsQueue()) {
            return queue.consumerMode();
        }
        return isStrict() ? ConsumerMode.SINGLE : ConsumerMode.SHARED;
    }

    /**
     * Returns whether a message is delivered only while all earlier unsettled ones are checked out to the same
     * consumer. The queue's option {@code consumerMode} does not promise that.
     */
    public boolean isStrict() {
        return mode == SubscriptionMode.SINGLE;
    }

    public boolean byKey() {
        return followsQueue() ? queue.orderByKey() : mode == SubscriptionMode.KEYED;
    }

    public boolean hasStickyKeys() {
        return followsQueue() ? queue.hasStickyKeys() : mode == SubscriptionMode.KEYED;
    }

    /** Returns whether a new consumer gets a share of the other consumers' sticky keys. */
    public boolean balancesKeys(ShardContext shard) {
        return (followsQueue() ? queue.options().get(QueueOption.BALANCE_KEYS) : mode == SubscriptionMode.KEYED)
                && shard.has(FormatFeature.BALANCED_KEYS);
    }

    /** Returns whether the subscription orders by key, and may have runs that do not record their keys. */
    public boolean orderedLate() {
        return followsQueue() ? queue.orderedLate() : byKey() && (queue.orderedLate() || !queue.orderByKey());
    }

    /** Returns the subscription's mode, or else the mode that the queue's options resemble most. */
    public SubscriptionMode effectiveMode() {
        if (consumerMode() != ConsumerMode.SHARED) {
            return SubscriptionMode.SINGLE;
        }
        return byKey() ? SubscriptionMode.KEYED : SubscriptionMode.SHARED;
    }

    /** See {@link QueueDefinition#applyOrdering}. Only topics and streams have modes, and they have no lanes. */
    public Run apply(Run run, ShardContext shard) {
        if (followsQueue()) {
            return queue.applyOrdering(run, shard);
        }
        return orderedLate() && run.mayHaveUnrecordedKey() ? run.withUnknownKey() : run.withKeyOrdering(byKey());
    }
}
