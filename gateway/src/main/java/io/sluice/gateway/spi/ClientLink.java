package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import org.jspecify.annotations.Nullable;

/**
 * The way to one client, implemented by each protocol: frames of the common vocabulary go out in the protocol's own
 * form.
 *
 * <p><em>Invariants:</em> after {@link #close} or {@link #abort} every call does nothing. <em>Confined to:</em> the
 * connection's event loop.
 */
public interface ClientLink {
    /** The client's {@link Wire}, or what {@link LoopServices#peer} returned for it. */
    Peer peer();

    /** How the client is connected, for people: the name that its {@link LinkMeters} have. */
    default String protocol() {
        return "other";
    }

    /** Whether this protocol lets a client take its consumers over on another connection. */
    default boolean resumable() {
        return false;
    }

    /**
     * Whether the protocol checks each MQTT topic against the key's {@link io.sluice.tenantmanager.api.TopicRules}. The
     * core then lets it use the whole topic queue. In any other protocol, those rules permit nothing.
     */
    default boolean checksTopics() {
        return false;
    }

    /** How many times {@code gateway.connectTimeoutMs} its client has for the login. */
    default int loginSteps() {
        return 1;
    }

    /** Whether a GOAWAY ends the connection. The client then gets none for a node that only waits for an election. */
    default boolean closesOnGoAway() {
        return false;
    }

    /** Whether the leases of its pull receives are visibility timeouts, with the rules of Amazon SQS. */
    default boolean hasVisibilityTimeouts() {
        return false;
    }

    /** Whether {@link #send} writes messages as text. The gateway then reserves their memory before it calls. */
    default boolean escapesMessages() {
        return false;
    }

    /**
     * Queues a frame; what gathered in a turn of the loop is written in one piece at its end. Messages in it are copied
     * before this returns.
     */
    void send(Frame frame);

    /**
     * Refuses the message that is being served, since it makes no sense. Returns false where nothing can be believed
     * after it: then the connection ends.
     */
    default boolean refuse(String problem) {
        return false;
    }

    /**
     * The outcome of a REPLY that was not refused at once, for protocols that confirm replies.
     *
     * @param failure null if the asking connection has the reply, or is gone
     */
    default void replyEnded(int requestId, @Nullable Failure failure) {}

    /** Writes what gathered, then closes. */
    void close();

    /** The gateway gives a silent client up, and {@link #abort} follows. The protocol can still return its leases. */
    default void aborting() {}

    /** Closes at once; what gathered is lost. */
    void abort();

    /** Whether its anonymous producers also commit acks, so that a key which only consumes may open one. */
    default boolean commitsAnonymously() {
        return false;
    }

    default Footprint footprint() {
        return Footprint.NONE;
    }

    /** Whether the node opened it to serve other clients. It is none of the tenant's {@code connections} then. */
    default boolean isInternal() {
        return false;
    }

    /** Whether it only settles messages and ends. It needs no room in the heap account then. */
    default boolean onlySettles() {
        return false;
    }

    /** The prefetch of a consumer whose client names none; see {@link ClientConnection#firstPrefetch}. */
    default int usualPrefetch() {
        return 1;
    }
}
