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

    /** Asks and publishes for the client. Its futures never complete once the connection has ended. */
    AdapterSession gateway();

    /** Has the client's host and its memory, and knows whether it came with TLS. */
    Peer peer();

    Principal principal();

    /** The tenant as this node knows it now. A deleted one has no groups. */
    TenantView tenant();

    /** The queue group whose streams are the client's topics. It need not exist. */
    String group();

    /** The topics of that group as they are now, with the permissions of the client. */
    default TopicLookup topics() {
        return new TopicLookup(tenant(), group(), principal().permissions());
    }

    /** The {@code client.id} of the latest request; may be empty. */
    String clientId();

    /** Its library, as {@link ClientSoftware} names it; empty if it gave no name, and null if it has not asked. */
    @Nullable
    String software();

    /** Whether all nodes know the feature. */
    default boolean clusterHas(FormatFeature feature) {
        return feature.isIn(node().directory().version());
    }

    /** For what is kept beyond a request. It is given back when the connection ends. */
    default HeapCharge heap() {
        return gateway().core.heap();
    }

    /** The connection's one object of that class, which is made at the first call. */
    <T> T state(Class<T> type, Function<KafkaClient, T> make);

    /** Runs the task once when the connection ends. It stays until then, so do not add one for each request. */
    void onClose(Runnable task);

    /** Begins no further request. Each pause needs its own {@code pause(false)}. */
    void pause(boolean on);

    /** For a member of a consumer group. The connection is watched from the first call on. */
    ConnectionHold hold();

    /** There is one for each connection. */
    void sendsRecords(RecordSender sender);

    /** Only the handler of Produce calls it, and must, in place of reading the body by its fields. */
    void readBody(BodyPieces pieces);

    /** The size of the largest request that is read as a whole, and so of the largest batch. */
    int maxFrameBytes();

    /** Counts work in the tenant's turn that the size of a request does not show, such as inflated bytes. */
    void worked(int bytes);

    /** Leaves an event for a refusal that no answer can explain. @param text the same for the same thing */
    void report(String text);

    /** Leaves an event for a wait that the client's own timeout has ended. @param text one of a few, with the remedy */
    default void reportTimeout(String text) {
        String subject = RefusalEventLimiter.printable(clientId().isEmpty() ? peer().remoteHost() : clientId());
        services().reportTimeout(principal().tenant(), subject, "Kafka client: " + text + ".");
    }

    /** The node holds the client back between these times. They do not count for transactions of its queue group. */
    default void heldBack(long fromNs, long untilNs) {}

    /** A batch of that producer's transaction has arrived. */
    default void transacts(String transactionalId, Writer writer) {}

    /** Whether the socket is closed. Its last requests may still be served. */
    default boolean hasHungUp() {
        return false;
    }

    /** Reports why, begins no further request, and closes once the open ones are answered. */
    void disconnect(String reason);
}
