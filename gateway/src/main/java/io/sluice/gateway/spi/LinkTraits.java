package io.sluice.gateway.spi;

import java.util.Set;

/**
 * Describes a client's protocol to the gateway: its special behaviours, its defaults, and the heap that it uses. Each
 * {@link ClientLink} supplies one. The gateway adds these heap sizes to its own when it counts a connection, consumer
 * or pull request towards the tenant's heap limit. {@code ClientChargesIT} measures them.
 *
 * @param protocol the protocol's name for people to read, as in its {@link LinkMeters}
 * @param loginSteps the time limit of the login, as a multiple of {@code gateway.connectTimeoutMs}
 * @param connectionBytes the heap that the protocol uses for each connection
 * @param consumerBytes the heap that it uses for each consumer
 * @param receiveBytes the heap that it uses for each pending pull request
 */
public record LinkTraits(
        String protocol, Set<Trait> traits, int loginSteps, int connectionBytes, int consumerBytes, int receiveBytes) {
    /** A property that only some protocols have. */
    public enum Trait {
        /** A client can resume its consumers on another connection. */
        RESUMABLE,
        /**
         * The protocol itself checks each MQTT topic against the API key's rules. The gateway therefore lets it use the
         * whole queue that stores the MQTT topics.
         */
        CHECKS_TOPICS,
        /**
         * A redirect to another node ends the connection. So the gateway does not redirect the client while the node
         * only waits for an election.
         */
        CLOSES_WHEN_SENT_AWAY,
        /** The leases of pull receives are visibility timeouts, with the rules of Amazon SQS. */
        VISIBILITY_TIMEOUTS,
        /** A nack cannot name a delay, and requeues its message at once, without the queue's back-off. */
        NACKS_WITHOUT_DELAY,
        /**
         * The adapter extends leases without a request of its client. Such an extension does not show that the client
         * is working, so it ends at the queue's ack timeout.
         */
        RENEWS_LEASES,
        /** The protocol writes messages as escaped text. The gateway reserves that memory before it passes them on. */
        ESCAPES_MESSAGES,
        /** Anonymous producers also commit acks, so an API key that may only consume may open one. */
        COMMITS_ANONYMOUSLY,
        /**
         * The node opened the connection to serve other clients. It does not count towards the tenant's
         * {@code connections}.
         */
        INTERNAL,
        /** The connection only settles messages and then ends, so it is accepted even at the heap limit. */
        ONLY_SETTLES
    }

    public static LinkTraits of(String protocol, Trait... traits) {
        return new LinkTraits(
                protocol,
                Set.of(traits),
                /* loginSteps= */ 1,
                /* connectionBytes= */ 0,
                /* consumerBytes= */ 0,
                /* receiveBytes= */ 0);
    }

    public LinkTraits withHeap(int connection, int consumer, int receive) {
        return new LinkTraits(protocol, traits, loginSteps, connection, consumer, receive);
    }

    public LinkTraits withLoginSteps(int steps) {
        return new LinkTraits(protocol, traits, steps, connectionBytes, consumerBytes, receiveBytes);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
