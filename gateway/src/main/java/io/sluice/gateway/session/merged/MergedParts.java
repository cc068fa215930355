package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.consumer.ConsumerEvents;
import io.sluice.gateway.session.consumer.ConsumerSession;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ConsumerRole;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The parts of one {@link MergedConsumer}, one for each partition that it reads, and the heap that is charged for them.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedParts {
    private final SessionScope scope;
    private final MergedPrefetch prefetch;
    private final Function<ConsumerPart, ConsumerEvents> newListener;
    private final HeapCharge heap;
    private final Set<ConsumerPart> all = new LinkedHashSet<>();
    private PartitionedQueue queue;
    private SubscriptionSpec spec;
    /** The sender number of the part in partition 0; see {@link PartNumbers}. */
    private long firstNumber;

    /** @param newListener creates the listener that receives the events of a part in place of the client */
    MergedParts(
            SessionScope scope,
            PartitionedQueue queue,
            SubscriptionSpec spec,
            MergedPrefetch prefetch,
            Function<ConsumerPart, ConsumerEvents> newListener) {
        this.scope = scope;
        this.queue = queue;
        this.spec = spec;
        prefetch.setPriority(spec.rank().priority());
        this.prefetch = prefetch;
        this.newListener = newListener;
        this.heap = scope.heap.clients.part(0);
        this.firstNumber = PartNumbers.first(scope.loop.node().tokens().randomNumber(), queue.size());
    }

    /** Returns the set itself. Callers remove a part from it when that part has ended. */
    Set<ConsumerPart> all() {
        return all;
    }

    PartitionedQueue queue() {
        return queue;
    }

    SubscriptionSpec spec() {
        return spec;
    }

    /** Returns {@code ACTIVE} if any part is active, {@code NONE} if no part has a role, and else {@code STANDBY}. */
    ConsumerRole role() {
        ConsumerRole merged = ConsumerRole.NONE;
        for (ConsumerPart part : all) {
            ConsumerRole role = part.session.deliveries().role();
            if (role == ConsumerRole.ACTIVE) {
                return role;
            }
            merged = role == ConsumerRole.NONE ? merged : ConsumerRole.STANDBY;
        }
        return merged;
    }

    long firstNumber() {
        return firstNumber;
    }

    /**
     * Creates the part for a partition, and charges the tenant's rate of operations for it. The caller then subscribes
     * the part, or lets it take a consumer over.
     */
    ConsumerPart create(int partition) {
        scope.flow.operations.settled(SessionScope.OPERATIONS_EACH);
        ConsumerPart part = add(new ConsumerSession(
                scope, null, queue.partitions().get(partition), prefetch.forShares(1), 0, firstNumber + partition));
        part.knownAsPart = scope.clusterAllows(FormatFeature.MERGED_CONSUMERS);
        return part;
    }

    /** Makes a running consumer the part in partition 0. */
    ConsumerPart adopt(ConsumerSession first) {
        firstNumber = first.sender();
        return add(first);
    }

    private ConsumerPart add(ConsumerSession session) {
        ConsumerPart part = new ConsumerPart(session);
        all.add(part);
        session.deliveries().redirectTo(newListener.apply(part));
        return part;
    }

    /**
     * Informs the shard that its consumer is a part, if that is still necessary. It is necessary for a consumer that
     * began before the queue had partitions, or before the cluster's format version allowed merged consumers.
     */
    void markAsPart(ConsumerPart part) {
        if (!part.knownAsPart && part.session.isActive() && scope.clusterAllows(FormatFeature.MERGED_CONSUMERS)) {
            part.logClientTags(List.of());
        }
    }

    /** Switches to the queue's new partition count. The caller then subscribes to the added partitions. */
    void grow(PartitionedQueue grown) {
        queue = grown;
        prefetch.divideBy(grown.size());
    }

    /** Stores the subscription of a resumed consumer, which is unknown until the first shard responds. */
    void setSpec(SubscriptionSpec reported) {
        spec = reported;
        prefetch.setPriority(spec.rank().priority());
        chargeHeap();
    }

    /** Returns whether the tenant's heap has capacity for a part in every partition. */
    boolean fitsHeap() {
        return heap.hasRoomFor(heapBytes() - heap.bytes());
    }

    /** Charges the heap for a part in every partition. */
    void chargeHeap() {
        heap.set(heapBytes());
    }

    private long heapBytes() {
        return scope.heap.consumerBytes(queue.home().address(), spec, queue.size());
    }

    /** Lets all parts send their waiting deliveries, since the socket accepts data again. */
    void onWritable() {
        List<ConsumerPart> ordered = List.copyOf(all);
        if (!ordered.isEmpty() && all.remove(ordered.get(0))) {
            // A different part goes first each time. Otherwise the first part would always fill the socket's buffer.
            all.add(ordered.get(0));
        }
        ordered.forEach(part -> part.session.onWritable());
    }

    void releaseHeap() {
        heap.close();
    }
}
