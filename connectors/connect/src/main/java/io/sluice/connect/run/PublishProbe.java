package io.sluice.connect.run;

import io.sluice.client.Consumer;
import io.sluice.client.Delivery;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Tries the permissions and quotas that a publish needs, without storing the message. Its transaction also acks a
 * message for the second time, so Sluice refuses it in any case: as {@code CONFLICT} if nothing else is wrong.
 */
public final class PublishProbe {
    private static final long WAIT_SECONDS = 60;

    private PublishProbe() {}

    /**
     * @param positions a state queue, in which it makes a key and deletes it again
     * @param subject names the message for people
     */
    public static void require(SluiceClient client, String positions, String queue, Message message, String subject) {
        Throwable refusal = refusal(client, positions, queue, message);
        if (refusal != null) {
            throw new ConnectorProblem(subject + " cannot be published: " + refusal.getMessage());
        }
    }

    /** Other refusals do not count. */
    public static boolean isTooLarge(SluiceClient client, String positions, String queue, Message message) {
        Throwable refusal = refusal(client, positions, queue, message);
        return refusal instanceof IllegalArgumentException
                || (refusal instanceof SluiceException e && e.code() == ErrorCode.TOO_LARGE);
    }

    private static @Nullable Throwable refusal(SluiceClient client, String positions, String queue, Message message) {
        String key = "check-" + UUID.randomUUID();
        BlockingQueue<Delivery> arrivals = new LinkedBlockingQueue<>();
        try (Consumer unused = client.consumer(positions, QueueProbes.idle(key).withFilter(key), arrivals::add)) {
            await(
                    client,
                    client.transaction()
                            .publish(positions, Message.of(key).withKey(key))
                            .commit());
            Delivery held = client.pollUnlessHeld(arrivals, WAIT_SECONDS * 1_000);
            if (held == null) {
                throw silent(positions);
            }
            await(
                    client,
                    client.transaction()
                            .ack(held)
                            .publish(positions, Message.of("").withKey(key))
                            .commit());
            await(client, client.transaction().ack(held).publish(queue, message).commit());
            return null;
        } catch (ExecutionException | IllegalArgumentException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof TimeoutException) {
                throw silent(positions);
            }
            return cause instanceof PublishRejectedException rejected && rejected.code() == ErrorCode.CONFLICT
                    ? null
                    : cause;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectorProblem("the check was interrupted");
        }
    }

    private static ConnectorProblem silent(String positions) {
        return new ConnectorProblem(
                positions + " did not respond within " + WAIT_SECONDS + " s: if it is paused, resume it");
    }

    private static void await(SluiceClient client, CompletableFuture<?> outcome)
            throws InterruptedException, ExecutionException {
        client.orTimeoutUnlessHeld(outcome, WAIT_SECONDS * 1_000).get();
    }
}
