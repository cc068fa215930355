package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Lets the client of a {@link MergedConsumer} find its unnamed subscription again after a reconnect. Before
 * {@link FormatFeature#MERGED_CONSUMERS}, such a consumer cannot be resumed.
 *
 * <p>The gateway names that subscription after the consumer's id. The client presents the id in RESUME_CONSUMER, is
 * refused, and subscribes as before. The low bits of the id are a hash of the subscription, which matches the id to the
 * right SUBSCRIBE.
 *
 * <p>In any format version, this class also refuses a repeated SUBSCRIBE that would silently miss messages because its
 * queue has got partitions. Each session has one instance.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class ReturningConsumers {
    private static final int ID_BYTES = 32;
    private static final int HASH_MASK = (1 << 20) - 1;

    private final SessionScope scope;
    /** The consumer ids of the refused resumes that no SUBSCRIBE has matched yet. */
    private final List<Long> refusedIds = new ArrayList<>();
    /** The queue id of each consumer whose client was asked to subscribe again, and has not done so. */
    private final List<Long> expectedQueueIds = new ArrayList<>();

    public ReturningConsumers(SessionScope scope) {
        this.scope = scope;
    }

    /**
     * Records that the client was asked to subscribe to the queue again, for the check in {@link #admit}. Ignores
     * further queues at the connection's limit on consumers.
     */
    public void expectResubscribe(QueueRef queue) {
        if (expectedQueueIds.size() < scope.loop.settings().maxConsumersPerConnection()) {
            expectedQueueIds.add(queue.queueId());
            scope.heap.clients.add(ID_BYTES);
        }
    }

    /** Records a resume that the format version does not allow, and returns its refusal. */
    public Refusal refuse(long consumerId, QueueRef queue) {
        expectResubscribe(queue);
        recordRefused(consumerId);
        return Refusal.of(ErrorCode.NOT_FOUND, "a consumer of several partitions cannot be resumed; subscribe again");
    }

    /**
     * Records the id of a consumer that was not resumed. Ignores further ids at the connection's limit on consumers.
     */
    void recordRefused(long consumerId) {
        if (refusedIds.size() < scope.loop.settings().maxConsumersPerConnection()) {
            refusedIds.add(consumerId);
            scope.heap.clients.add(ID_BYTES);
        }
    }

    /**
     * Returns the id for a new merged consumer, and removes the records that this SUBSCRIBE matches. The id is that of
     * a refused resume with the same subscription, if there is one. Otherwise it is 0 from
     * {@link FormatFeature#MERGED_CONSUMERS} on, and a new id before.
     *
     * @throws Refusal if the client subscribes again, and would miss messages without noticing
     */
    public long admit(PartitionedQueue partitioned, SubscriptionSpec spec) {
        QueueRef queue = partitioned.home();
        boolean resubscribes = expectedQueueIds.remove(Long.valueOf(queue.queueId()));
        scope.heap.clients.add(resubscribes ? -ID_BYTES : 0);
        int hash = Objects.hash(
                        queue.queueId(),
                        spec.name(),
                        spec.filter(),
                        spec.withSeek(false).options())
                & HASH_MASK;
        for (int i = 0; i < refusedIds.size(); i++) {
            if ((refusedIds.get(i) & HASH_MASK) == hash) {
                scope.heap.clients.add(-ID_BYTES);
                return refusedIds.remove(i);
            }
        }
        if (resubscribes && wouldMissMessages(partitioned, spec)) {
            throw Refusal.of(
                    ErrorCode.CONFLICT,
                    queue.address() + " has partitions now, and a subscription without a name loses its position:"
                            + " subscribe again, in a stream from the time of your last message,"
                            + " or use a durable subscription");
        }
        return scope.clusterAllows(FormatFeature.MERGED_CONSUMERS)
                ? 0
                : (scope.loop.node().tokens().randomNumber() & ~(long) HASH_MASK) | hash;
    }

    /** Returns whether a subscription from before the queue had partitions would miss messages if it began again. */
    private static boolean wouldMissMessages(PartitionedQueue queue, SubscriptionSpec spec) {
        StartPosition.Kind start = spec.start().kind();
        return (queue.type() == GroupForm.STREAM || queue.type() == GroupForm.TOPIC)
                && spec.name().isEmpty()
                && !queue.declares(spec)
                && start != StartPosition.Kind.EARLIEST
                && start != StartPosition.Kind.TIME;
    }

    /** Returns the subscription with a name derived from the id, unless it has a name already. */
    static SubscriptionSpec named(SubscriptionSpec spec, long id) {
        return spec.name().isEmpty() ? spec.withName(Partitions.unnamed(id)) : spec;
    }
}
