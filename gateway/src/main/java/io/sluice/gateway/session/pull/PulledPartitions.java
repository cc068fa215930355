package io.sluice.gateway.session.pull;

import io.sluice.config.HeapUse;
import io.sluice.gateway.link.AccountedHeap;
import io.sluice.gateway.session.lookup.PartitionStarts;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionLoop;
import io.sluice.gateway.shards.PullReceive;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The state that the pull receives of one event loop share for one subscription of a partitioned queue: which partition
 * is next in the rotation, and which partitions have the subscription. Each {@link MergedReceive} joins it. It is
 * removed from {@link PulledSubscriptions} within ten seconds after its last receive, or at a refusal; that does not
 * delete the subscription.
 *
 * <p><em>Confined to:</em> the event loop.
 */
final class PulledPartitions implements PartitionPull.Listener {
    private static final int LINGER_MS = 5_000;
    private static final long KEEP_ALIVE_EVERY_NS = 1_000_000_000L;
    private static final int OWN_BYTES = 600;
    private static final int PARTITION_BYTES = 60;

    /** Identifies a subscription. A queue that gets more partitions gets a new key. */
    record Key(long queueId, int partitions, SubscriptionSpec spec) {}

    /** A pending receive from this subscription. */
    interface User {
        /** Continues the receive, since more partitions have the subscription now. */
        void proceed();

        void fail(Refusal refusal);
    }

    final PartitionedQueue queue;
    /** The partition that last had messages; -1 at first, and after a receive has found all partitions empty. */
    int lastWithMessages = -1;

    private final SessionLoop loop;
    private final PulledSubscriptions registry;
    private final long tenantId;
    private final Key key;
    private final HeapCharge heap;
    private final PartitionStarts starts;
    /** The partitions that have the subscription. All count as ready at once if the queue's definition declares it. */
    private final BitSet ready = new BitSet();

    private final Set<User> users = new LinkedHashSet<>();
    private int lastPartition;
    private long lastKeepAliveNs;
    private boolean used;
    private boolean proceedScheduled;

    PulledPartitions(
            SessionLoop loop,
            PulledSubscriptions registry,
            long tenantId,
            PartitionedQueue queue,
            SubscriptionSpec spec) {
        this.loop = loop;
        this.registry = registry;
        this.tenantId = tenantId;
        this.queue = queue;
        this.key = new Key(queue.home().queueId(), queue.size(), spec);
        this.heap = new AccountedHeap(loop.node().admission().heap(), tenantId, HeapUse.CLIENTS);
        this.starts = new PartitionStarts(loop, tenantId, queue, spec);
        this.lastPartition = (int) (loop.node().tokens().randomNumber() % queue.size());
    }

    /**
     * Adds a receive. The first receive registers this state, charges its heap, and opens the subscription in all
     * partitions. Later receives keep an undeclared subscription in use in all partitions, at most once a second.
     */
    void join(User user) {
        users.add(user);
        used = true;
        long nowNs = loop.timers().nowNs();
        boolean declared = queue.declares(key.spec);
        if (heap.bytes() == 0) {
            heap.add(OWN_BYTES + (long) PARTITION_BYTES * queue.size() + TextHeap.bytes(key.spec.where()));
            registry.add(key, this);
            loop.timers().after(LINGER_MS, this::endIfUnused);
            lastKeepAliveNs = nowNs;
            starts.start(0, (partSpec, partition) -> {
                if (declared && !(partition == 0 && starts.checksMatch())) {
                    ready.set(partition);
                } else {
                    sendEmptyReceive(partSpec, partition);
                }
            });
        } else if (!declared && nowNs - lastKeepAliveNs >= KEEP_ALIVE_EVERY_NS) {
            // A receive may end at its first partition, but the subscription must not expire in the others.
            lastKeepAliveNs = nowNs;
            ready.stream()
                    .filter(partition -> !isUnavailable(partition))
                    .forEach(partition -> sendEmptyReceive(key.spec, partition));
        }
    }

    void leave(User user) {
        users.remove(user);
    }

    /**
     * Sends a request for zero messages. That counts as a use of the subscription, and creates it if the spec allows.
     */
    private void sendEmptyReceive(SubscriptionSpec spec, int partition) {
        request(
                partition,
                new PullReceive.ReceiveRequest(
                        /* queueId= */ 0,
                        spec,
                        /* maxMessages= */ 0,
                        /* maxBytes= */ 0,
                        /* waitMs= */ 0,
                        /* leaseMs= */ 0,
                        /* visibility= */ false),
                0,
                this);
    }

    /** Sends a receive to one partition, with this wait in place of the receive's own. */
    PartitionPull request(
            int partition, PullReceive.ReceiveRequest receive, int waitMs, PartitionPull.Listener listener) {
        QueueRef part = queue.partitions().get(partition);

        return new PartitionPull(
                loop, part.route(loop.shards(), tenantId), part, receive.at(part.queueId(), waitMs), listener);
    }

    /** Advances the rotation, and returns the partition that the next receive probes first. */
    int advanceRotation() {
        lastPartition = (lastPartition + 1) % queue.size();
        return lastPartition;
    }

    /**
     * Returns whether a receive may be sent to this partition: it has the subscription, and its shard is available. A
     * subscription that could miss messages in a late partition delivers nothing until it exists in all partitions,
     * since its client would otherwise assume that it misses no message.
     */
    boolean mayRequest(int partition) {
        return ready.get(partition) && cannotMissMessages() && !isUnavailable(partition);
    }

    /** Returns whether the receive is a long poll that would almost certainly find all partitions empty. */
    boolean isIdleFor(PullReceive.ReceiveRequest receive) {
        return queue.partitions().stream()
                .allMatch(part ->
                        loop.pulls().isIdleLongPoll(part.groupId(), receive.at(part.queueId(), receive.waitMs())));
    }

    private boolean cannotMissMessages() {
        return starts.toleratesDelay() || ready.cardinality() == queue.size();
    }

    boolean isUnavailable(int partition) {
        return queue.partitions()
                .get(partition)
                .route(loop.shards(), tenantId)
                .silence
                .lasts(loop.timers().nowNs());
    }

    /** Handles the response to a request for zero messages, which shows that the partition has the subscription. */
    @Override
    public boolean received(QueueRef from, List<Delivered> runs, ShardEvent.Received response) {
        if (!ready.get(from.partition())) {
            ready.set(from.partition());
            starts.onOpened();
            if (!proceedScheduled) {
                proceedScheduled = true;
                loop.turn().atEnd(() -> {
                    proceedScheduled = false;
                    List.copyOf(users).forEach(User::proceed);
                });
            }
        }
        return true;
    }

    /** Unregisters this state. Unless the shard was only unavailable, also fails the pending receives. */
    @Override
    public void refused(QueueRef from, Refusal refusal) {
        // The next receive starts with a new state.
        registry.remove(key, this);
        if (refusal.code != ErrorCode.UNAVAILABLE) {
            starts.stop();
            List.copyOf(users).forEach(user -> user.fail(refusal));
        }
    }

    private void endIfUnused() {
        if (used || !users.isEmpty()) {
            used = false;
            loop.timers().after(LINGER_MS, this::endIfUnused);
        } else {
            registry.remove(key, this);
            starts.stop();
            heap.close();
        }
    }
}
