package io.sluice.gateway.spi;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.GroupPartitions.Divided;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol's side of one client connection, and the counterpart of {@link ClientConnection}. Each protocol
 * implements it. The gateway calls it with events that are not the response to a request, and the protocol sends them
 * to the client. An implementation must copy or write messages before the call returns.
 *
 * <p><em>Invariants:</em> after {@link #close} or {@link #abort}, every call does nothing. <em>Confined to:</em> the
 * connection's event loop.
 */
public interface ClientLink extends ConsumerListener {
    /**
     * The result of a successful login.
     *
     * @param features the features of the {@link Login} that all nodes support
     * @param session a name of the connection for people to read
     * @param endpoints the addresses of all nodes, for the binary protocol
     */
    record Welcome(
            long features,
            String node,
            String session,
            byte[] resumeToken,
            int maxFrameBytes,
            int maxMessageBytes,
            int heartbeatMs,
            List<String> endpoints) {}

    /**
     * The reason why a client should connect to another node.
     *
     * @param endpoints the addresses of the nodes to try, for the binary protocol
     */
    record Dismissal(ErrorCode code, String message, List<String> endpoints) {}

    /**
     * A notice that a limit throttles the client.
     *
     * @param scope {@code tenant}, or the scope of a limit rule
     */
    record Throttling(String limit, String scope, int waitMs, long tokensLeft, long perSecond) {}

    /** Returns the client's {@link Wire}, or the peer that {@link LoopServices#peer} returned for it. */
    Peer peer();

    /** Returns the properties of the client's protocol. They must not change after the login. */
    LinkTraits traits();

    /**
     * Returns the other tenant whose stream this connection copies, or null for the connection of an ordinary client.
     * At each read, the shard checks that the other tenant still offers the stream.
     */
    default @Nullable SharedSource sharedSource() {
        return null;
    }

    default void loggedIn(Welcome welcome) {}

    /**
     * Called when the login has failed, when the gateway ends the connection, or when it refuses an operation that has
     * no response.
     */
    void refused(Refusal refusal);

    /** Called when the client should connect to another node. */
    default void sentAway(Dismissal dismissal) {}

    /** Called when {@link ClientConnection#logOut} has ended the session. */
    default void loggedOut() {}

    /** Called when the protocol should send the client a heartbeat. */
    default void heartbeatDue() {}

    default void throttled(Throttling throttling) {}

    /**
     * Called at least once a second while the node delays the client's work, with the reason. Requires
     * {@code Features.HOLDS} in the {@link Login}.
     */
    default void held(Hold hold) {}

    /** Called when the connection has lost the session state that it claimed with {@link Operations#claim}. */
    default void sessionStateLost(String group, Refusal why) {}

    /**
     * Called with a reply to one of the client's requests.
     *
     * @param number the number that was appended to the address from {@link Operations#openReplies}
     */
    default void replied(long number, ByteBuffer message) {}

    /**
     * Reports what a confirm guarantees in a queue group that the client uses. This method, {@link #partitions} and
     * {@link #betterNode} each require their feature in the {@link Login}.
     */
    default void durability(String group, Durability durability) {}

    /**
     * Reports the partitioned queues of a queue group to which the client publishes.
     *
     * @param maxProducers the connection's limit; the client needs one producer for each partition that it publishes to
     *     directly
     */
    default void partitions(String group, List<Divided> queues, int maxProducers) {}

    /** Called after {@link ClientConnection#reportIgnored}, so that the protocol can also warn its client. */
    default void warn(IgnoredSetting setting) {}

    /** Reports the address of a node that leads all shards that the client uses. */
    default void betterNode(String endpoint) {}

    /**
     * Refuses the malformed request that is being served. Returns false if the protocol cannot interpret the input that
     * follows such a request. The gateway then ends the connection.
     */
    default boolean refuse(String problem) {
        return false;
    }

    /**
     * Called when the client's token has expired. Returns whether the connection may stay open. The protocol must then
     * serve the client nothing until it renews its token.
     */
    default boolean awaitsRenewal() {
        return false;
    }

    /**
     * Returns whether a client that the node is disconnecting has sent messages that are not stored yet, and that it
     * would not send again.
     */
    default boolean isStoring() {
        return false;
    }

    /** Writes the buffered output, and then closes the connection. */
    void close();

    /**
     * Called before {@link #abort} when the gateway disconnects an unresponsive client. The protocol can still requeue
     * the messages that the client has pulled.
     */
    default void aborting() {}

    /** Closes the connection at once, and drops the buffered output. */
    void abort();
}
