package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.List;

/** Tells a client which topics and partitions there are. <em>Confined to:</em> the connection's event loop. */
final class Lookups {
    /** A client with transactions asks for this topic's partitions first. */
    private static final String COORDINATORS = "pulsar/system/transaction_coordinator_assign";

    private static final int NON_PERSISTENT_ONLY = 1;

    private final PulsarLink link;
    private final Topics topics;

    Lookups(PulsarLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
    }

    /**
     * Serves PARTITIONED_METADATA. The Go client drops the text of its errors. So a topic that the client cannot use
     * has no partitions here, and its producer or consumer is refused.
     */
    Reply partitions(long requestId, Fields request) {
        String text = request.text(1);
        boolean mayBeMissing = request.flag(6, true);
        if (text.endsWith(COORDINATORS)) {
            throw Declined.transactions();
        }
        TopicName name;
        try {
            name = TopicName.parse(text);
            topics.requireAny(name);
        } catch (Declined unusable) {
            if (mayBeMissing) {
                return Reply.partitions(requestId, 0);
            }
            throw unusable;
        }
        QueueView stream = topics.queue(name.address());
        if (stream == null && (!mayBeMissing || !link.loop.node.directory().isCaughtUp())) {
            throw topics.missing("there is no stream " + name.address());
        }
        return Reply.partitions(requestId, stream == null || name.partition() >= 0 ? 0 : Topics.partitionsOf(stream));
    }

    /** Serves GET_TOPICS_OF_NAMESPACE. Clients apply their pattern themselves. */
    Future<Reply> list(long requestId, Fields request) {
        String namespace = TopicName.namespace(request.text(2));
        boolean wantsNone = request.number(3) == NON_PERSISTENT_ONLY;
        return link.gateway
                .requests
                .administer(() -> Future.succeededFuture(link.loop.node.admin().admitList(link.gateway.caller())))
                .map(admitted -> {
                    Reply reply = Reply.topics(requestId, wantsNone ? List.of() : topics.listPartitions(namespace));
                    link.worked(reply.fields().sizeBytes());
                    if (!link.reads(reply.fields().sizeBytes())) {
                        throw tooManyTopics();
                    }
                    return reply;
                });
    }

    static Declined tooManyTopics() {
        return Declined.notAllowed("the list of topics is too large for the client: use several namespaces, or raise"
                + " the tenant's messageBytes (for Java, gateway.maxFrameBytes)");
    }
}
