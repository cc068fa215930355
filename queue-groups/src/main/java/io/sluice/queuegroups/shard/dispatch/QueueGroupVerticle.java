package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.LastFailure;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.shard.dispatch.Bodies.EntryContent;
import io.sluice.queuegroups.shard.seal.SealedBodyException;
import io.sluice.queuegroups.shard.stats.GroupStats;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Represents one queue group on its shard's leader. It performs the group's effects, fetches the bodies of its
 * deliveries, and updates its statistics.
 *
 * <p><em>Invariants:</em> the events of one sender (a producer or consumer) keep the machine's order, even if some
 * bodies come from disk and later ones from memory. Other senders do not wait for those bodies. The consumers' prefetch
 * limits the number of queued deliveries, and {@link LoopDispatchers} limits the other effects.
 *
 * <p>{@link #post} and {@link #onContext} are safe for any thread; everything else is <em>confined to</em> its context.
 */
public final class QueueGroupVerticle extends VerticleBase {
    private static final int BYTES_PER_COST = 8 * 1024;

    private final long groupId;
    private final long tenantId;
    private final LoopDispatchers dispatchers;
    private final GroupStats stats;
    private final ConcurrentLinkedQueue<AddressedEffect> mail = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean ready = new AtomicBoolean();
    private volatile @Nullable Place place;
    private volatile boolean finishes;
    private @Nullable BlockedDeliveries blocked;

    /** Where the verticle runs, once it does. */
    private record Place(LoopDispatcher dispatcher, Context context) {}

    public QueueGroupVerticle(long groupId, long tenantId, LoopDispatchers dispatchers, GroupStats stats) {
        this.groupId = groupId;
        this.tenantId = tenantId;
        this.dispatchers = dispatchers;
        this.stats = stats;
    }

    long groupId() {
        return groupId;
    }

    GroupStats stats() {
        return stats;
    }

    long tenantId() {
        return tenantId;
    }

    @Override
    public Future<?> start() {
        LoopDispatcher dispatcher = dispatchers.ofCurrentThread();
        blocked = new BlockedDeliveries(this, dispatcher.bodies());
        place = new Place(dispatcher, context);
        signal();
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        if (finishes) {
            perform(Integer.MAX_VALUE);
            dispatchers.ofCurrentThread().flush();
        }
        for (AddressedEffect dropped = mail.poll(); dropped != null; dropped = mail.poll()) {
            dispatchers.countWaiting(dropped.effect(), -1);
        }
        blocked().clear();
        return Future.succeededFuture();
    }

    /** Its group is deleted: what was said to its clients before that still goes out. */
    void finish() {
        finishes = true;
    }

    /** Queues an effect, which is performed after the next {@link #signal}. Before the verticle runs, effects wait. */
    void post(AddressedEffect addressed) {
        dispatchers.countWaiting(addressed.effect(), 1);
        mail.add(addressed);
    }

    /** Schedules the verticle with its dispatcher if it has pending effects. */
    void signal() {
        Place here = place;
        if (here != null && !mail.isEmpty() && ready.compareAndSet(false, true)) {
            here.dispatcher().signal(this, here.context());
        }
    }

    /**
     * Runs something on the verticle's context and sends what came of it.
     *
     * @param done called after that, or if the verticle does not run
     */
    void onContext(Runnable task, Runnable done) {
        Place here = place;
        if (here == null) {
            done.run();
            return;
        }
        here.context().runOnContext(now -> {
            try {
                task.run();
                here.dispatcher().flush();
            } finally {
                done.run();
            }
        });
    }

    /** Performs effects until they have cost {@code budget}, at least one: each costs 1, and more for large bodies. */
    void perform(int budget) {
        int performed = 0;
        while (performed < budget) {
            AddressedEffect addressed = mail.poll();
            if (addressed == null) {
                break;
            }
            dispatchers.countWaiting(addressed.effect(), -1);
            perform(addressed);
            performed += cost(addressed.effect());
        }
    }

    private static int cost(Effect effect) {
        return effect instanceof Effect.Deliver deliver ? 1 + (int) (deliver.bytes() / BYTES_PER_COST) : 1;
    }

    /** Returns whether the verticle must be served again. If not, the next {@link #signal} schedules it. */
    boolean staysReady() {
        if (!mail.isEmpty()) {
            return true;
        }
        ready.set(false);
        return !mail.isEmpty() && ready.compareAndSet(false, true);
    }

    /** An entry that was asked for is here, or could not be read. With neither content nor failure, it is released. */
    void entryArrived(long index, @Nullable EntryContent content, @Nullable Exception failure) {
        blocked().entryArrived(index, content, failure);
    }

    /**
     * Tells a consumer its messages.
     *
     * @param failure what the delivery's {@link Effect.Deliver#failure} refers to
     */
    void deliver(
            long origin,
            Effect.Deliver deliver,
            EntryContent content,
            @Nullable LastFailure failure,
            DeliveryWindow window) {
        ByteBuffer messages;
        try {
            messages = content.slice(deliver.firstOrdinal(), deliver.count());
        } catch (SealedBodyException e) {
            giveUp(origin, deliver, e);
            return;
        }
        messages = failure == null ? messages : FailureHeaders.add(messages, failure);
        stats.delivered(deliver);
        window.sent(messages.remaining());
        tell(
                origin,
                new ShardEvent.Delivered(
                        deliver.sender(),
                        deliver.epoch(),
                        deliver.previousTag(),
                        deliver.firstTag(),
                        deliver.count(),
                        deliver.deliveryCount(),
                        deliver.queueId(),
                        deliver.timestampMs(),
                        deliver.settledFrames(),
                        deliver.deadLetter(),
                        messages,
                        deliver.firstOffset(),
                        deliver.failureCount()));
    }

    /** Bodies cannot be had: the consumer is closed here and in the log. */
    void giveUp(long origin, Effect.Deliver deliver, Exception failure) {
        tell(origin, dispatchers.failures().bodiesLost(this, origin, deliver, failure));
    }

    private void perform(AddressedEffect addressed) {
        Effect effect = addressed.effect();
        if (effect instanceof Effect.Deliver deliver) {
            perform(addressed, deliver);
            return;
        }
        if (effect instanceof ShardEvent.ConsumerClosed
                || (effect instanceof ShardEvent.Received received
                        && received.parts().isEmpty())) {
            blocked().forget(addressed.origin(), effect.sender());
        }
        stats.performed(effect);
        if (effect instanceof Effect.Settled settled) {
            tell(
                    addressed.origin(),
                    new ShardEvent.Settled(settled.sender(), settled.epoch(), settled.settledFrames()));
        } else if (effect instanceof ShardEvent event) {
            tell(addressed.origin(), event);
        }
    }

    private void perform(AddressedEffect addressed, Effect.Deliver deliver) {
        BlockedDeliveries waiting = blocked();
        DeliveryWindow window = dispatcher().window(addressed.origin(), tenantId);
        if (deliver.failure() == null && window.maySend() && !waiting.holds(addressed.origin(), deliver.sender())) {
            EntryContent content = dispatcher().bodies().inMemory(deliver.index());
            if (content != null) {
                deliver(addressed.origin(), deliver, content, null, window);
                return;
            }
        }
        waiting.add(addressed.origin(), deliver, window);
    }

    private void tell(long origin, ShardEvent event) {
        dispatcher().outbox().add(origin, event);
    }

    private LoopDispatcher dispatcher() {
        Place here = place;
        if (here == null) {
            throw new IllegalStateException("group " + groupId + " is not running");
        }
        return here.dispatcher();
    }

    private BlockedDeliveries blocked() {
        BlockedDeliveries here = blocked;
        if (here == null) {
            throw new IllegalStateException("group " + groupId + " is not running");
        }
        return here;
    }
}
