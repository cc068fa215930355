package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.LastFailure;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.shard.dispatch.Bodies.EntryContent;
import io.sluice.queuegroups.shard.seal.SealedBodyException;
import io.vertx.core.AsyncResult;
import it.unimi.dsi.fastutil.longs.Long2ObjectRBTreeMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Queues the deliveries of one group that must wait, in order for each consumer. They wait for bodies from disk, or for
 * capacity in their {@link DeliveryWindow}, and reference no bodies meanwhile. A message with the reason of a failure
 * needs two entries: first that of the reason, and then its own.
 *
 * <p><em>Invariants:</em> a consumer is listed here exactly while one of its deliveries waits. <em>Confined to:</em>
 * the group's context.
 */
final class BlockedDeliveries {
    /**
     * Beyond this the oldest is forgotten; its gateway asks again if it still cares. Pull receives whose leases end
     * could otherwise pile up.
     */
    static final int MAX_CONSUMERS = 32_768;

    /** Entries of a stream that one read takes beside its first. */
    private static final int MAX_FOLLOWING = 63;

    private final QueueGroupVerticle verticle;
    private final Bodies bodies;
    private final Map<Consumer, Blocked> byConsumer = new LinkedHashMap<>();

    private record Consumer(long origin, long sender) {}

    BlockedDeliveries(QueueGroupVerticle verticle, Bodies bodies) {
        this.verticle = verticle;
        this.bodies = bodies;
    }

    boolean holds(long origin, long sender) {
        return !byConsumer.isEmpty() && byConsumer.containsKey(new Consumer(origin, sender));
    }

    void add(long origin, Effect.Deliver deliver, DeliveryWindow window) {
        byConsumer
                .computeIfAbsent(new Consumer(origin, deliver.sender()), consumer -> new Blocked(consumer, window))
                .add(deliver);
        if (byConsumer.size() > MAX_CONSUMERS) {
            byConsumer.values().iterator().next().end();
        }
    }

    /** The consumer is gone: what it was to get returns to its queue. */
    void forget(long origin, long sender) {
        Blocked blocked = byConsumer.isEmpty() ? null : byConsumer.get(new Consumer(origin, sender));
        if (blocked != null) {
            blocked.end();
        }
    }

    void clear() {
        new ArrayList<>(byConsumer.values()).forEach(Blocked::end);
    }

    void entryArrived(long index, @Nullable EntryContent content, @Nullable Exception failure) {
        boolean used = false;
        for (Blocked blocked : new ArrayList<>(byConsumer.values())) {
            Effect.Deliver first = blocked.first();
            if (blocked.neededIndex() != index) {
                continue;
            }
            if (content != null) {
                // The first one is served even if its window is full. Else the entry could be evicted and read again.
                blocked.deliverFrom(content, !used);
                used = true;
            } else if (failure != null) {
                blocked.end();
                verticle.giveUp(blocked.consumer.origin(), first, failure);
            } else {
                blocked.released(first);
            }
        }
    }

    /** The deliveries of one consumer. */
    private final class Blocked implements Runnable {
        private final Consumer consumer;
        private final DeliveryWindow window;

        /**
         * The waiting deliveries, by first tag. A gateway requests late deliveries again, and the repeat replaces the
         * original.
         */
        private final Long2ObjectRBTreeMap<Effect.Deliver> deliveries = new Long2ObjectRBTreeMap<>();

        private boolean locating;
        /** The reason that was read last, and its reference. */
        private @Nullable LastFailure failure;

        private @Nullable FailureRef failureRef;

        Blocked(Consumer consumer, DeliveryWindow window) {
            this.consumer = consumer;
            this.window = window;
        }

        void add(Effect.Deliver deliver) {
            if (!deliveries.isEmpty() && first().epoch() != deliver.epoch()) {
                deliveries.clear();
            }
            deliveries.put(deliver.firstTag(), deliver);
            if (deliveries.firstLongKey() == deliver.firstTag()) {
                run();
            } else if (deliveries.size() <= DeliveryWindow.MAX_READS) {
                readAhead();
            }
        }

        Effect.Deliver first() {
            return deliveries.get(deliveries.firstLongKey());
        }

        /** Returns the entry that the first delivery needs next. */
        long neededIndex() {
            FailureRef unread = unreadFailure();
            return unread == null ? first().index() : unread.index();
        }

        private @Nullable FailureRef unreadFailure() {
            FailureRef ref = first().failure();
            return ref == null || ref.equals(failureRef) ? null : ref;
        }

        /** Delivers from the entry that arrived for the first delivery, and goes on. */
        void deliverFrom(EntryContent content, boolean beyondWindow) {
            long index = neededIndex();
            if (beyondWindow) {
                deliverFirst(content);
            }
            while (!deliveries.isEmpty() && neededIndex() == index && window.maySend()) {
                deliverFirst(content);
            }
            run();
        }

        /** The messages were settled or relocated while their delivery waited. Later deliveries keep waiting. */
        void released(Effect.Deliver stale) {
            if (!locating) {
                locating = true;
                long index = neededIndex();
                bodies.locate(verticle, consumer.origin(), stale)
                        .onComplete(parts -> verticle.onContext(() -> located(stale, index, parts), () -> {}));
            }
        }

        private void located(Effect.Deliver stale, long releasedIndex, AsyncResult<List<Effect.Deliver>> parts) {
            locating = false;
            if (byConsumer.get(consumer) != this) {
                return;
            }
            if (parts.failed() || parts.result().stream().anyMatch(part -> needs(part, releasedIndex))) {
                end();
                IOException lost = new IOException("the log lacks an entry that is in use", parts.cause());
                verticle.giveUp(consumer.origin(), stale, lost);
                return;
            }
            if (deliveries.remove(stale.firstTag(), stale)) {
                parts.result().forEach(part -> deliveries.putIfAbsent(part.firstTag(), part));
            }
            run();
        }

        private static boolean needs(Effect.Deliver deliver, long index) {
            return deliver.index() == index
                    || (deliver.failure() != null && deliver.failure().index() == index);
        }

        /** Delivers what is in memory, then waits for the disk or the window. */
        @Override
        public void run() {
            while (!deliveries.isEmpty() && window.maySend()) {
                EntryContent content = bodies.inMemory(neededIndex());
                if (content == null) {
                    break;
                }
                deliverFirst(content);
            }
            if (deliveries.isEmpty()) {
                end();
            } else if (window.mayRead()) {
                List<Effect.Deliver> following = smallFollowing();
                bodies.read(neededIndex(), first(), following, verticle, window);
                if (following.isEmpty()) {
                    readAhead();
                }
            } else {
                window.await(this);
            }
        }

        /** Uses the entry of {@link #neededIndex}: reads the first delivery's reason, or sends that delivery. */
        private void deliverFirst(EntryContent content) {
            FailureRef unread = unreadFailure();
            if (unread == null) {
                Effect.Deliver deliver = deliveries.remove(deliveries.firstLongKey());
                verticle.deliver(
                        consumer.origin(), deliver, content, deliver.failure() == null ? null : failure, window);
                return;
            }
            try {
                failure = FailureReason.read(content.slice(unread.ordinal(), 1), unread.atMs());
                failureRef = unread;
            } catch (SealedBodyException e) {
                verticle.giveUp(consumer.origin(), deliveries.remove(deliveries.firstLongKey()), e);
            }
        }

        /** A replay of small entries would spend its time on passing reads between threads, so one read takes many. */
        private List<Effect.Deliver> smallFollowing() {
            List<Effect.Deliver> following = new ArrayList<>();
            long index = first().index();
            long bytes = 0;
            for (Effect.Deliver deliver : deliveries.values()) {
                bytes += deliver.bytes();
                if (deliver.firstOffset() == 0
                        || bytes > StoredMessageReader.TURN_BYTES
                        || following.size() == MAX_FOLLOWING) {
                    break;
                }
                if (deliver.index() != index && bodies.inMemory(deliver.index()) == null) {
                    following.add(deliver);
                }
                index = deliver.index();
            }
            return following.size() < DeliveryWindow.MAX_READS ? List.of() : following;
        }

        private void readAhead() {
            long index = first().index();
            int entriesLeft = DeliveryWindow.MAX_READS - 1;
            for (Effect.Deliver deliver : deliveries.values()) {
                if (entriesLeft == 0 || !window.mayRead()) {
                    return;
                }
                if (deliver.index() != index) {
                    index = deliver.index();
                    entriesLeft--;
                    if (bodies.inMemory(index) == null) {
                        bodies.read(index, deliver, List.of(), verticle, window);
                    }
                }
            }
        }

        void end() {
            window.forget(this);
            byConsumer.remove(consumer);
        }
    }
}
