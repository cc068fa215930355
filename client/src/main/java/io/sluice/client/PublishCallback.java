package io.sluice.client;

import org.jspecify.annotations.Nullable;

/** Receives the outcome of a published message, exactly once. One callback may be used for any number of messages. */
@FunctionalInterface
public interface PublishCallback {
    /**
     * Called on the client's callback thread, or on its event loop with {@link PublisherOptions#callbacksOnEventLoop}.
     * It must not block.
     *
     * @param sequence the sequence number of the message within its producer
     * @param rejection the reason why the message was rejected, or null if it is on disk on a majority of its replicas
     */
    void onOutcome(long sequence, @Nullable PublishRejectedException rejection);
}
