package io.sluice.mixed.clients;

import io.sluice.mixed.run.Login;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Target;
import io.sluice.protocol.SubscriptionMode;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * One connection in one protocol, which publishes or consumes. An exception ends its use.
 *
 * <p><em>Confined to:</em> the test's thread.
 */
public interface Client {
    /** After this time an outcome is unknown. */
    int TIMEOUT_MS = 8_000;

    int PREFETCH = 3;

    /** A leased message outlasts its run. */
    int LEASE_SECONDS = 3_600;

    /** Where a client connects. @param group for protocols whose connections belong to one */
    record Door(Nodes nodes, int node, Login login, String group) {
        URI address(String scheme) {
            return URI.create(scheme + "://" + nodes.node(node).address(scheme));
        }
    }

    enum Settlement {
        ACK,
        REQUEUE,
        DISCARD
    }

    interface Settler {
        void settle(Settlement how) throws Exception;
    }

    /** @param receipt of a leased message that a transaction can ack, or empty */
    record Delivery(String body, String receipt, Settler settler) {}

    /** Returns whether the message was confirmed. */
    boolean publish(Target target, String key, String body) throws Exception;

    /** @param subscription a durable one, for protocols that can name it; or empty */
    void subscribe(Target target, String subscription) throws Exception;

    @Nullable
    Delivery next(int waitMs) throws Exception;

    /** Whether an ack releases the message, which a committed offset does not. */
    default boolean acks() {
        return true;
    }

    /** For pull receives, in place of {@link #LEASE_SECONDS}. Call it before {@link #subscribe}. */
    default void setLeaseSeconds(int seconds) {}

    /** Names the mode of the subscription, in protocols that can. Call it before {@link #subscribe}. */
    default void setMode(SubscriptionMode mode) {}

    /** Sets the consumer's priority, in protocols that have one. Call it before {@link #subscribe}. */
    default void setPriority(int priority) {}

    /** Returns whether the protocol can change it. @param count 0 stops the deliveries */
    default boolean setPrefetch(int count, int bytes) throws Exception {
        return false;
    }

    /** Breaks the connection, and returns whether the consumer may count on its messages on a new one. */
    default boolean resume() throws Exception {
        return false;
    }

    /** @param abruptly without the protocol's goodbye, where the library allows that */
    void close(boolean abruptly) throws Exception;
}
