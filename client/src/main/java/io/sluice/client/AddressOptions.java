package io.sluice.client;

import java.util.Objects;

/**
 * How a {@link DurableAddress} works; start from {@link #DEFAULT}.
 */
public final class AddressOptions {
    public static final AddressOptions DEFAULT =
            new AddressOptions(false, 30_000, 1, PublisherOptions.DEFAULT, ConsumerOptions.DEFAULT);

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

    /** On a clustered event bus, takes messages only from this process, or sends them only to it. */
    public AddressOptions withLocalOnly(boolean value) {
        return new AddressOptions(value, timeoutMs, concurrency, publisher, consumer);
    }

    /** From a queue: how long the handler of the address may take to reply, 30 s by default. */
    public AddressOptions withTimeoutMs(long value) {
        return new AddressOptions(localOnly, value, concurrency, publisher, consumer);
    }

    /**
     * From a queue: most requests without a reply. With the default, 1, messages come in their order, but later ones
     * overtake one that failed or timed out. In a queue with {@code orderByKey}, those of its key do not.
     */
    public AddressOptions withConcurrency(int value) {
        return new AddressOptions(localOnly, timeoutMs, value, publisher, consumer);
    }

    /** To a queue: the options of the publisher. */
    public AddressOptions withPublisher(PublisherOptions value) {
        return new AddressOptions(localOnly, timeoutMs, concurrency, value, consumer);
    }

    /** From a queue: the prefetch, and the subscription of a topic. */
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
