package io.sluice.client;

import java.util.Objects;

/** The options of a {@link DurableAddress}. Start from {@link #DEFAULT}. Each {@code with} method returns a copy. */
public final class AddressOptions {
    public static final AddressOptions DEFAULT = new AddressOptions(
            /* localOnly= */ false,
            /* timeoutMs= */ 30_000,
            /* concurrency= */ 1,
            PublisherOptions.DEFAULT,
            ConsumerOptions.DEFAULT);

    private final boolean localOnly;
    private final long timeoutMs;
    private final int concurrency;
    private final PublisherOptions publisher;
    private final ConsumerOptions consumer;

    private AddressOptions(
            boolean localOnly, long timeoutMs, int concurrency, PublisherOptions publisher, ConsumerOptions consumer) {
        if (timeoutMs < 1 || concurrency < 1) {
            throw new IllegalArgumentException(
                    "timeoutMs and concurrency: must be at least 1, are " + timeoutMs + " and " + concurrency);
        }
        this.localOnly = localOnly;
        this.timeoutMs = timeoutMs;
        this.concurrency = concurrency;
        this.publisher = Objects.requireNonNull(publisher, "publisher");
        this.consumer = Objects.requireNonNull(consumer, "consumer");
    }

    /** Sets whether the address exchanges messages only with this process, if the event bus is clustered. */
    public AddressOptions withLocalOnly(boolean value) {
        return new AddressOptions(value, timeoutMs, concurrency, publisher, consumer);
    }

    /** Sets how long the address's handler may take to reply to a message from a queue. The default is 30 s. */
    public AddressOptions withTimeoutMs(long value) {
        return new AddressOptions(localOnly, value, concurrency, publisher, consumer);
    }

    /**
     * Sets how many messages from a queue may wait for their replies at once. With the default, 1, messages arrive in
     * order, but later messages overtake one that failed or timed out. In a queue with {@code orderByKey}, later
     * messages with the same message key do not overtake it.
     */
    public AddressOptions withConcurrency(int value) {
        return new AddressOptions(localOnly, timeoutMs, value, publisher, consumer);
    }

    /** Sets the options of the publisher that sends the address's messages to a queue. */
    public AddressOptions withPublisher(PublisherOptions value) {
        return new AddressOptions(localOnly, timeoutMs, concurrency, value, consumer);
    }

    /** Sets the options of the consumer that reads the queue: its prefetch, and its subscription of a topic. */
    public AddressOptions withConsumer(ConsumerOptions value) {
        return new AddressOptions(localOnly, timeoutMs, concurrency, publisher, value);
    }

    boolean localOnly() {
        return localOnly;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    int concurrency() {
        return concurrency;
    }

    PublisherOptions publisher() {
        return publisher;
    }

    ConsumerOptions consumer() {
        return consumer;
    }
}
