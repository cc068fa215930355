package io.sluice.spring;

import io.sluice.client.Confirmation;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.ReplyMessage;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Publishes to any queue of the tenant, named as {@code group/queue}. Safe for any thread. */
public final class SluiceTemplate {
    private final SluiceClient client;
    private final Duration timeout;
    private final BodyConverter bodies;
    private final Map<String, Publisher> publishers = new ConcurrentHashMap<>();

    /** Uses Jackson's default mapper. The starter's own template uses the application's. */
    public SluiceTemplate(SluiceClient client, Duration timeout) {
        this(client, timeout, new BodyConverter());
    }

    SluiceTemplate(SluiceClient client, Duration timeout, BodyConverter bodies) {
        this.bodies = bodies;
        this.client = client;
        this.timeout = timeout;
    }

    /** As {@link #send(String, Message)}, for a text without a key. */
    public void send(String queue, String body) {
        send(queue, Message.of(body));
    }

    /**
     * Returns when the message is confirmed. The wait for a rate does not count for the timeout.
     *
     * @throws PublishRejectedException if it is not; after {@code UNAVAILABLE} it may still be stored
     * @throws SluiceException if the group cannot be opened
     */
    public void send(String queue, Message message) {
        try {
            client.orTimeoutUnlessHeld(sendAsync(queue, message), timeout.toMillis())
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

    /** As {@link #send(String, Message)}, for the message that {@link #convert} makes. */
    public void convertAndSend(String queue, Object body) {
        send(queue, convert(body));
    }

    /** Makes a message, to which you can add a key or headers. All but texts, bytes and messages become JSON. */
    public Message convert(Object body) {
        return bodies.write(body);
    }

    /**
     * Sends a request, and waits for the first reply as long as {@link #send(String, Message)} waits for a confirm.
     *
     * @return null if JSON is expected, and the reply is empty
     * @throws PublishRejectedException if the request is rejected
     * @throws SluiceException {@code UNAVAILABLE} if no reply comes; the request may still be handled.
     *     {@code INTERNAL} if the reply {@linkplain ReplyMessage#isFailure is a failure}
     */
    public <T> @Nullable T request(String queue, Object body, Class<T> replyType) {
        QueueAddress address = QueueAddress.of(queue);
        Message request = convert(body).withHeader(Interchange.OUTCOME_TO, "true");
        List<ReplyMessage> replies;
        try {
            replies = publisher(address)
                    .requestPatiently(address.queue(), request, 1, timeout.toMillis())
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException refusal ? refusal : e;
        }
        if (replies.isEmpty()) {
            throw new SluiceException(
                    ErrorCode.UNAVAILABLE,
                    "no reply from " + queue + " within " + timeout.toMillis()
                            + " ms: start a listener, or raise sluice.send-timeout");
        }
        ReplyMessage reply = replies.get(0);
        if (reply.isFailure()) {
            throw new SluiceException(
                    ErrorCode.INTERNAL,
                    "the request to " + queue + " failed with code "
                            + reply.headers().get(Interchange.FAIL_CODE) + ": "
                            + reply.headers().get(Interchange.FAIL));
        }
        return replyType.cast(bodies.read(reply.body(), replyType));
    }

    /** Blocks only to open a group, and while too many messages are unconfirmed. */
    public CompletableFuture<Confirmation> sendAsync(String queue, Message message) {
        QueueAddress address = QueueAddress.of(queue);
        return publisher(address).publish(address.queue(), message);
    }

    private Publisher publisher(QueueAddress address) {
        return publishers.computeIfAbsent(address.group(), client::publisher);
    }
}
