package io.sluice.spring;

import io.sluice.client.Confirmation;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Publishes to any queue of the tenant, named as {@code group/queue}. Safe for any thread. */
public final class SluiceTemplate {
    private final SluiceClient client;
    private final Duration timeout;
    private final Map<String, Publisher> publishers = new ConcurrentHashMap<>();

    public SluiceTemplate(SluiceClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** As {@link #send(String, Message)}, for a text without a key. */
    public void send(String queue, String body) {
        send(queue, Message.of(body));
    }

    /**
     * Returns when the message is confirmed.
     *
     * @throws PublishRejectedException if it is not; after {@code UNAVAILABLE} it may still be stored
     * @throws SluiceException if the group cannot be opened
     */
    public void send(String queue, Message message) {
        try {
            sendAsync(queue, message)
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof PublishRejectedException rejected
                    ? rejected
                    : new PublishRejectedException(
                            ErrorCode.UNAVAILABLE,
                            "no confirm within " + timeout.toMillis() + " ms (sluice.send-timeout)",
                            0);
        }
    }

    /** Blocks only to open a group, and while too many messages are unconfirmed. */
    public CompletableFuture<Confirmation> sendAsync(String queue, Message message) {
        QueueAddress address = QueueAddress.of(queue);
        return publishers.computeIfAbsent(address.group(), client::publisher).publish(address.queue(), message);
    }
}
