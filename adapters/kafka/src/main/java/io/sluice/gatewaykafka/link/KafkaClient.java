package io.sluice.gatewaykafka.link;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.ClientSoftware;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One connection whose client has logged in. <em>Confined to:</em> its event loop. */
public interface KafkaClient {
    KafkaNode node();

    LoopServices services();

    /**
     * Returns the session through which requests and publishes are sent. Its futures never complete once the connection
     * has ended.
     */
    AdapterSession gateway();

    /** Returns the client's host, its memory account, and whether it uses TLS. */
    Peer peer();

    Principal principal();

    /** Returns this node's current view of the tenant. A deleted tenant has no groups. */
    TenantView tenant();

    /** The queue group whose streams are the client's topics. It need not exist. */
    String group();

    /** The topics of that group as they are now, with the permissions of the client. */
    default TopicLookup topics() {
        return new TopicLookup(tenant(), group(), principal().permissions());
    }

    /** The {@code client.id} of the latest request; may be empty. */
    String clientId();

    /**
     * Returns the client's library, as {@link ClientSoftware} names it. It is empty if the client gave no name, and
     * null if the client has not sent ApiVersions.
     */
    @Nullable
    String software();

    /** Returns whether all nodes support the feature. */
    default boolean clusterHas(FormatFeature feature) {
        return feature.isIn(node().directory().version());
    }

    /** Returns the heap charge for state that outlives a request. It is released when the connection ends. */
    default HeapCharge heap() {
        return gateway().core.heap();
    }

    /** Returns the connection's only object of that class, which the first call creates. */
    <T> T state(Class<T> type, Function<KafkaClient, T> make);

    /** Runs the task once when the connection ends. It stays until then, so do not add one for each request. */
    void onClose(Runnable task);

    /** Pauses or resumes the start of further requests. Each {@code pause(true)} needs its own {@code pause(false)}. */
    void pause(boolean on);

    /**
     * Returns the hold state of this connection, for a member of a consumer group. The first call starts the sampling.
     */
    ConnectionHold hold();

    /** Registers the client's state as a producer. A connection has only one. */
    void sendsRecords(RecordSender sender);

    /**
     * Reads the request's body in pieces. The handler of Produce must call this instead of reading the fields, and no
     * other handler may.
     */
    void readBody(BodyPieces pieces);

    /** The size of the largest request that is read as a whole, and so of the largest batch. */
    int maxFrameBytes();

    /**
     * Charges the tenant in fair queuing for work that the size of a request does not show, such as decompressed bytes.
     */
    void worked(int bytes);

    /**
     * Records an event for a refusal that no response can explain.
     *
     * @param text equal for equal causes, so that repeats merge
     */
    void report(String text);

    /**
     * Records an event for a wait that ended with the client's own timeout.
     *
     * @param text one of a few fixed texts, with the remedy
     */
    default void reportTimeout(String text) {
        String subject = RefusalEventLimiter.printable(clientId().isEmpty() ? peer().remoteHost() : clientId());
        services().reportTimeout(principal().tenant(), subject, "Kafka client: " + text + ".");
    }

    /**
     * Reports that the node held the client between these times. That period does not count for the transaction
     * timeouts of its queue group.
     */
    default void heldBack(long fromNs, long untilNs) {}

    /** Reports that a batch of the producer's transaction has arrived. */
    default void transacts(String transactionalId, Writer writer) {}

    /** Whether the socket is closed. Its last requests may still be served. */
    default boolean hasHungUp() {
        return false;
    }

    /**
     * Reports the reason, begins no further request, and closes the connection after the responses to the open
     * requests.
     */
    void disconnect(String reason);
}
