package io.sluice.client;

import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;

/**
 * The options of a {@link Consumer}. Start from {@link #DEFAULT}. Each {@code with} method returns a copy.
 *
 * @param prefetchCount the maximum number of unacked messages; with 0, the client adapts it between 100 and 10,000 to
 *     the speed of the handler
 * @param prefetchBytes the maximum size of the unacked messages, or 0 for no limit
 * @param autoAck whether a message is acked when its handler returns
 * @param callbacksOnEventLoop whether the handler runs on the event loop; this is cheaper, but the handler must not
 *     block
 * @param subscription the subscription to consume, for a topic, stream or state queue
 */
public record ConsumerOptions(
        int prefetchCount,
        int prefetchBytes,
        boolean autoAck,
        boolean callbacksOnEventLoop,
        SubscriptionSpec subscription) {
    public static final ConsumerOptions DEFAULT = new ConsumerOptions(
            /* prefetchCount= */ 0,
            /* prefetchBytes= */ 4 << 20,
            /* autoAck= */ false,
            /* callbacksOnEventLoop= */ false,
            SubscriptionSpec.NONE);

    public ConsumerOptions {
        if (prefetchCount < 0 || prefetchBytes < 0) {
            throw new IllegalArgumentException("prefetch: must not be negative, is " + prefetchCount + " messages and "
                    + prefetchBytes + " bytes");
        }
    }

    /** @deprecated Start from {@link #DEFAULT}. */
    @Deprecated
    public ConsumerOptions(int prefetchCount, int prefetchBytes, boolean autoAck, boolean callbacksOnEventLoop) {
        this(prefetchCount, prefetchBytes, autoAck, callbacksOnEventLoop, SubscriptionSpec.NONE);
    }

    public ConsumerOptions withPrefetch(int count, int bytes) {
        return new ConsumerOptions(count, bytes, autoAck, callbacksOnEventLoop, subscription);
    }

    public ConsumerOptions withAutoAck(boolean value) {
        return new ConsumerOptions(prefetchCount, prefetchBytes, value, callbacksOnEventLoop, subscription);
    }

    public ConsumerOptions withCallbacksOnEventLoop(boolean value) {
        return new ConsumerOptions(prefetchCount, prefetchBytes, autoAck, value, subscription);
    }

    /**
     * Names the subscription, which all consumers that use this name then share. Without a name, the consumer has its
     * own subscription, which is deleted when the consumer ends.
     */
    public ConsumerOptions withSubscription(String name) {
        return with(subscription.withName(name));
    }

    /**
     * Receives only those messages of a topic whose message key matches the filter, for example
     * {@code orders.*.created} or {@code orders.#}.
     */
    public ConsumerOptions withFilter(String filter) {
        return with(subscription.withFilter(filter));
    }

    /**
     * Sets whether the named subscription retains messages while it has no consumer, within the
     * {@linkplain Consumer#bounds() limits} of the queue.
     */
    public ConsumerOptions withDurable(boolean value) {
        return with(subscription.withDurable(value));
    }

    /** Receives only messages that match a selector, for example {@code region = 'eu' AND total > 100}. */
    public ConsumerOptions withWhere(String selector) {
        return with(subscription.withWhere(selector));
    }

    /** Sets the position at which a new subscription starts. An existing subscription keeps its position. */
    public ConsumerOptions withStart(StartPosition start) {
        return with(subscription.withStart(start));
    }

    /**
     * Moves the subscription of a stream to a position, once, even if the subscription exists. This affects all its
     * consumers.
     */
    public ConsumerOptions withSeek(StartPosition to) {
        return with(subscription.withStart(to).withSeek(true));
    }

    /** Makes the server delete the durable subscription, with its messages, after it has been unused for this time. */
    public ConsumerOptions withExpireAfterMs(long value) {
        return with(subscription.withExpireAfterMs(value));
    }

    /**
     * Subscribes only if the subscription has no other consumer. The server then refuses other consumers until this one
     * ends.
     */
    public ConsumerOptions withExclusive(boolean value) {
        return with(subscription.withExclusive(value));
    }

    /**
     * Sets how the subscription divides its messages among its consumers. A subscription with another mode changes to
     * this mode if it is not in use. Otherwise the consumer is refused. See also {@link Consumer#whenActiveChanges}.
     */
    public ConsumerOptions withMode(SubscriptionMode mode) {
        return with(subscription.withMode(mode));
    }

    /**
     * Sets the consumer's priority, which is 0 by default. The consumer gets a message only while no consumer with a
     * higher priority can take it. Among single active consumers, one with the highest priority is active. A server
     * without consumer priorities refuses any priority but 0 with {@code UNAVAILABLE}.
     */
    public ConsumerOptions withPriority(int priority) {
        return with(subscription.withPriority(priority));
    }

    /** Replaces all options of the subscription at once. */
    public ConsumerOptions with(SubscriptionSpec other) {
        return new ConsumerOptions(prefetchCount, prefetchBytes, autoAck, callbacksOnEventLoop, other);
    }
}
