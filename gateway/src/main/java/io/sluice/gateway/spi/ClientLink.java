package io.sluice.gateway.spi;

import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.GroupPartitions.Divided;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The way to one client, implemented by each protocol: what the core tells it unasked. A link copies or writes messages
 * before the call returns.
 *
 * <p><em>Invariants:</em> after {@link #close} or {@link #abort} every call does nothing. <em>Confined to:</em> the
 * connection's event loop.
 */
public interface ClientLink extends ConsumerListener {
    /**
     * @param features those of the {@link Login} that all nodes know
     * @param session names the connection, for people
     * @param endpoints of all nodes, for the binary protocol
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

    /** @param endpoints of the nodes to try, for the binary protocol */
    record Dismissal(ErrorCode code, String message, List<String> endpoints) {}

    /** A limit holds the client back. @param scope {@code tenant}, or the scope of a rule */
    record Throttling(String limit, String scope, int waitMs, long tokensLeft, long perSecond) {}

    /** The client's {@link Wire}, or what {@link LoopServices#peer} returned for it. */
    Peer peer();

    /** They must not change after the login. */
    LinkTraits traits();

    /** Null except for the connection of a link between tenants. The shards check the link's offer at each read. */
    default @Nullable SharedSource sharedSource() {
        return null;
    }

    default void loggedIn(Welcome welcome) {}

    /** The login has failed, the core ends the connection, or it refuses an operation that has no answer. */
    void refused(Refusal refusal);

    /** The client is to go to another node. */
    default void sentAway(Dismissal dismissal) {}

    /** {@link ClientConnection#logOut} has ended the session. */
    default void loggedOut() {}

    default void heartbeatDue() {}

    default void throttled(Throttling throttling) {}

    /** Told at least once a second while it lasts. It needs {@code Features.HOLDS} in the {@link Login}. */
    default void held(Hold hold) {}

    default void sessionStateLost(String group, Refusal why) {}

    /** @param number behind the address of {@link Operations#openReplies} */
    default void replied(long number, ByteBuffer message) {}

    /** What confirms mean in a group that it uses. This and the next two need their feature in the {@link Login}. */
    default void durability(String group, Durability durability) {}

    /**
     * The queues with partitions in a group that it publishes to.
     *
     * @param maxProducers of its connection; it needs one for each partition that it reaches directly
     */
    default void partitions(String group, List<Divided> queues, int maxProducers) {}

    /** That node leads all shards that it uses. */
    default void betterNode(String endpoint) {}

    /**
     * Refuses the message that is being served, since it makes no sense. Returns false where nothing can be believed
     * after it: then the connection ends.
     */
    default boolean refuse(String problem) {
        return false;
    }

    /** Its token has expired. Returns whether it may stay, and promises that it is served nothing until it renews. */
    default boolean awaitsRenewal() {
        return false;
    }

    /** Whether a client that was sent away has sent messages that are not stored yet, and that it will not repeat. */
    default boolean isStoring() {
        return false;
    }

    /** Writes what gathered, then closes. */
    void close();

    /** The gateway gives a silent client up, and {@link #abort} follows. The protocol can still return its leases. */
    default void aborting() {}

    /** Closes at once; what gathered is lost. */
    void abort();
}
