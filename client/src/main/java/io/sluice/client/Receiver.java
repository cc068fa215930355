package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Pulls messages from a queue when the application requests them. In contrast, the server pushes messages to a
 * {@link Consumer} in advance.
 *
 * <p>A receiver need not be closed. Messages are leased: a message that is not settled or extended in time returns to
 * the queue, and that counts as a failure. Each {@code with} method returns a copy. Safe for any thread.
 */
public final class Receiver {
    private final PullChannel channel;
    private final String queue;
    private final SubscriptionSpec subscription;
    private final int leaseMs;

    Receiver(PullChannel channel, String queue, SubscriptionSpec subscription, int leaseMs) {
        this.channel = channel;
        this.queue = queue;
        this.subscription = subscription;
        this.leaseMs = leaseMs;
    }

    /**
     * Sets the duration of the lease. The default is 30 s, and the maximum is 12 hours. With less than 2 s, you may
     * receive a message whose lease has expired in transit.
     */
    public Receiver withLeaseMs(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("leaseMs: must be at least 1, is " + value);
        }
        return new Receiver(channel, queue, subscription, value);
    }

    /**
     * Names the durable subscription to receive from. The subscription must exist, unless a filter or another option of
     * the subscription is set: then the server creates it.
     */
    public Receiver withSubscription(String name) {
        String problem = new SubscriptionSpec(name, "", true).problem();
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return with(subscription.withName(name));
    }

    /** Receives only messages whose message key matches the filter, for example {@code orders.#}. */
    public Receiver withFilter(String filter) {
        return with(subscription.withFilter(filter));
    }

    /** Receives only messages that match a selector, for example {@code region = 'eu' AND total > 100}. */
    public Receiver withWhere(String selector) {
        return with(subscription.withWhere(selector));
    }

    /** Sets the position at which a new subscription starts. An existing subscription keeps its position. */
    public Receiver withStart(StartPosition start) {
        return with(subscription.withStart(start));
    }

    /** Makes the server delete the durable subscription, with its messages, after it has been unused for this time. */
    public Receiver withExpireAfterMs(long value) {
        return with(subscription.withExpireAfterMs(value));
    }

    /** As {@link ConsumerOptions#withMode}. Pull receives cannot have the mode {@code SINGLE}. */
    public Receiver withMode(SubscriptionMode mode) {
        return with(subscription.withMode(mode));
    }

    /** Replaces all options of the subscription at once. */
    public Receiver with(SubscriptionSpec other) {
        return new Receiver(channel, queue, other, leaseMs);
    }

    /**
     * Receives up to {@code maxMessages} messages. If none is ready, waits for the first one.
     *
     * @param waitMs the longest wait for the first message; with 0, the server responds at once
     * @return the messages, or an empty list if none arrived in time
     * @throws SluiceException if the server refuses, cannot be reached, or responds after the lease has expired
     */
    public List<ReceivedMessage> receive(int maxMessages, long waitMs) {
        if (channel.isLoop()) {
            throw new IllegalStateException("this would block the client's event loop: call receiveAsync");
        }
        CompletableFuture<List<ReceivedMessage>> received = receiveAsync(maxMessages, waitMs);
        try {
            return received.get();
        } catch (InterruptedException e) {
            received.cancel(false);
            Thread.currentThread().interrupt();
            throw new SluiceException(ErrorCode.UNAVAILABLE, "interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SluiceException refusal
                    ? refusal.again()
                    : new SluiceException(ErrorCode.INTERNAL, String.valueOf(e.getCause()));
        }
    }

    /**
     * As {@link #receive}, without blocking. If the future is cancelled, messages in transit return to the queue, which
     * does not count as a failure. Dependent stages run on the client's event loop and must not block.
     */
    public CompletableFuture<List<ReceivedMessage>> receiveAsync(int maxMessages, long waitMs) {
        if (maxMessages < 1 || waitMs < 0) {
            throw new IllegalArgumentException("receive: needs maxMessages of at least 1 and waitMs of at least 0, got "
                    + maxMessages + " and " + waitMs);
        }
        String problem = subscription.pullProblem();
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return channel.receive(queue, subscription, maxMessages, waitMs, leaseMs);
    }
}
