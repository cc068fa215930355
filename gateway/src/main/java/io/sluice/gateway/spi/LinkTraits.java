package io.sluice.gateway.spi;

import java.util.Set;

/**
 * What the core must know of a client's protocol. {@code ClientChargesIT} measures the sizes.
 *
 * @param protocol how the client is connected, for people: the name that its {@link LinkMeters} have
 * @param loginSteps how many times {@code gateway.connectTimeoutMs} its client has for the login
 * @param usualPrefetch of a consumer whose client names none; see {@link ClientConnection#firstPrefetch}
 * @param connectionBytes the heap that the protocol takes for each connection. So for each consumer and waiting pull
 *     receive. The core charges and refuses it together with its own
 */
public record LinkTraits(
        String protocol,
        Set<Trait> traits,
        int loginSteps,
        int usualPrefetch,
        int connectionBytes,
        int consumerBytes,
        int receiveBytes) {
    /** What holds for some protocols only. */
    public enum Trait {
        /** A client can take its consumers over on another connection. */
        RESUMABLE,
        /** It checks each MQTT topic against the key's rules. The core then lets it use the whole topic queue. */
        CHECKS_TOPICS,
        /** Being sent away ends the connection. The client then is not, for a node that only waits for an election. */
        CLOSES_WHEN_SENT_AWAY,
        /** The leases of its pull receives are visibility timeouts, with the rules of Amazon SQS. */
        VISIBILITY_TIMEOUTS,
        /** It writes messages as text. The core reserves their memory before it hands them over. */
        ESCAPES_MESSAGES,
        /** Its anonymous producers also commit acks, so a key that only consumes may open one. */
        COMMITS_ANONYMOUSLY,
        /** The node opened it to serve other clients. It is none of the tenant's {@code connections}. */
        INTERNAL,
        /** It only settles messages and ends, so it needs no room in the heap account. */
        ONLY_SETTLES
    }

    public static LinkTraits of(String protocol, Trait... traits) {
        return new LinkTraits(protocol, Set.of(traits), 1, 1, 0, 0, 0);
    }

    public LinkTraits withHeap(int connection, int consumer, int receive) {
        return new LinkTraits(protocol, traits, loginSteps, usualPrefetch, connection, consumer, receive);
    }

    public LinkTraits withLoginSteps(int steps) {
        return new LinkTraits(protocol, traits, steps, usualPrefetch, connectionBytes, consumerBytes, receiveBytes);
    }

    public LinkTraits withUsualPrefetch(int count) {
        return new LinkTraits(protocol, traits, loginSteps, count, connectionBytes, consumerBytes, receiveBytes);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
