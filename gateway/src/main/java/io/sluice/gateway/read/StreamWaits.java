package io.sluice.gateway.read;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Timers;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The readers of one event loop that wait for streams. Those at the same offset share a {@link StreamWatch}, and only
 * the watch asks the shard. So a waiter causes no work between its start and its end.
 *
 * <p>The new watches of one waiter share a request for each shard, and are renewed together. So a message costs no more
 * cursors than one poll has, however many other streams are watched.
 *
 * <p><em>Invariants:</em> each listed watch has one current request or timer. It is dropped when that ends without
 * waiters, so a client's next poll can still join it. <em>Confined to:</em> the event loop.
 */
public final class StreamWaits {
    /** A new waiter repeats a request whose response is this late, because its shard may have another leader by now. */
    private static final int OVERDUE_MS = 250;

    /** The heap of a watch with its key, its entries and its last response. A waiter is charged with its poll. */
    private static final int WATCH_HEAP_BYTES = 400;

    private final Timers timers;
    private final HeapAccount heap;
    private final Map<StreamWatch.Key, StreamWatch> watches = new HashMap<>();
    private final Map<Long, WakeQueue> wakeQueues = new HashMap<>();
    private final TreeSet<Waiter> byDueTime = new TreeSet<>(
            Comparator.<Waiter>comparingLong(waiter -> waiter.dueMs).thenComparingLong(waiter -> waiter.number));
    private long timerMs = Long.MAX_VALUE;
    private long lastNumber;

    /** Receives the events of one {@link Waiter}. */
    interface Listener {
        /** A stream has changed, or the time is over. Called at most once, and never after a cancel. */
        void woken(Waiter waiter);

        /** A shard could not respond, and is asked again after {@link ReadScope#RETRY_MS}. Must not end the wait. */
        default void unavailable() {}
    }

    /** One wait of one reader. */
    final class Waiter {
        final ReadScope scope;
        private final Listener listener;
        private final long dueMs;
        private final long number = ++lastNumber;
        private final List<StreamWatch> joined;
        private boolean queued;
        private boolean ended;

        private Waiter(ReadScope scope, int streamCount, long dueMs, Listener listener) {
            this.scope = scope;
            this.joined = new ArrayList<>(streamCount);
            this.dueMs = dueMs;
            this.listener = listener;
        }

        /**
         * Returns the shard's last response for a key, or null.
         *
         * @param onlyNew whether to leave out a response that is older than this waiter
         */
        @Nullable
        Part part(int keyIndex, boolean onlyNew) {
            StreamWatch watch = joined.get(keyIndex);
            return onlyNew && watch.partNumber < number ? null : watch.part;
        }

        void cancel() {
            if (!ended) {
                ended = true;
                byDueTime.remove(this);
                joined.forEach(watch -> watch.waiters.remove(this));
            }
        }

        private void wake() {
            if (!ended) {
                cancel();
                listener.woken(this);
            }
        }
    }

    public StreamWaits(Timers timers, HeapAccount heap) {
        this.timers = timers;
        this.heap = heap;
    }

    /** Waits until one of the streams changes, or until {@code dueMs}. The listener is called in a later task. */
    Waiter await(ReadScope scope, List<StreamWatch.Key> keys, long dueMs, Listener listener) {
        Waiter waiter = new Waiter(scope, keys.size(), dueMs, listener);
        long nowMs = timers.nowMs();
        Map<Integer, List<StreamWatch>> unasked = new LinkedHashMap<>();
        for (StreamWatch.Key key : keys) {
            StreamWatch watch = watches.computeIfAbsent(key, this::newWatch);
            waiter.joined.add(watch);
            if (watch.waiters.add(waiter) && (watch.lookNumber == 0 || nowMs - OVERDUE_MS > watch.responseDueMs)) {
                watch.part = null;
                QueueRef queue = key.queue();
                unasked.computeIfAbsent(queue == null ? -1 : queue.shard(), any -> new ArrayList<>())
                        .add(watch);
            }
        }
        byDueTime.add(waiter);
        setTimer();
        // The first response comes before the waiter's timeout, since even an empty poll reports the stream's offsets.
        long waitMs = Math.max(0, Math.min((dueMs - nowMs) / 2, StreamRead.MAX_WAIT_MS));
        unasked.values().forEach(ofShard -> look(ofShard, (int) waitMs));
        return waiter;
    }

    private StreamWatch newWatch(StreamWatch.Key key) {
        heap.charge(key.tenantId(), HeapUse.CLIENTS, WATCH_HEAP_BYTES);
        return new StreamWatch(key);
    }

    /**
     * Sends one request for these watches.
     *
     * @param asked watches of the same shard, each of which has a waiter
     */
    private void look(List<StreamWatch> asked, int waitMs) {
        long number = ++lastNumber;
        asked.forEach(watch -> watch.lookNumber = number);
        QueueRef queue = asked.get(0).key.queue();
        if (queue == null) {
            timers.after(StreamRead.MAX_WAIT_MS, () -> renew(asked, 0));
            return;
        }
        long dueMs = timers.nowMs() + waitMs;
        asked.forEach(watch -> watch.responseDueMs = dueMs);
        ReadScope scope = asked.get(0).scope();
        List<StreamRead.Cursor> cursors =
                asked.stream().map(StreamWatch::cursor).toList();
        scope.ask(
                queue.shard(),
                new StreamRead(
                        StreamRead.Kind.LOOK,
                        scope.tenantId(),
                        scope.origin(),
                        number,
                        /* minBytes= */ 1,
                        waitMs,
                        cursors),
                parts -> looked(asked, number, parts));
    }

    private void looked(List<StreamWatch> asked, long number, List<Part> parts) {
        List<StreamWatch> idle = new ArrayList<>();
        List<StreamWatch> unavailable = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            StreamWatch watch = asked.get(i);
            Part part = parts.get(i);
            if (watch.lookNumber != number) {
                continue;
            }
            watch.part = part;
            watch.partNumber = ++lastNumber;
            watch.responseDueMs = Long.MAX_VALUE;
            if (part.isUnavailable()) {
                unavailable.add(watch);
                watch.waiters.forEach(waiter -> waiter.listener.unavailable());
            } else if (part.unread().count() > 0 || part.requiresCursorMove(watch.key.offset())) {
                end(watch);
            } else {
                idle.add(watch);
            }
        }
        if (!unavailable.isEmpty()) {
            timers.after(ReadScope.RETRY_MS, () -> renew(unavailable, 0));
        }
        // The woken readers leave their other watches first, so most of those need no renewal.
        startWaking(asked.get(0).key.tenantId());
        renew(idle, StreamRead.MAX_WAIT_MS);
    }

    /**
     * Repeats the request for the watches that still have waiters, and ends those whose streams were created, deleted
     * or moved.
     */
    private void renew(List<StreamWatch> answered, int waitMs) {
        List<StreamWatch> needed = new ArrayList<>();
        for (StreamWatch watch : answered) {
            if (watch.waiters.stream().allMatch(waiter -> waiter.queued) || watch.isOutdated()) {
                end(watch);
            } else {
                needed.add(watch);
            }
        }
        if (!needed.isEmpty()) {
            look(needed, waitMs);
        }
        if (!answered.isEmpty()) {
            startWaking(answered.get(0).key.tenantId());
        }
    }

    private void end(StreamWatch watch) {
        watches.remove(watch.key);
        heap.charge(watch.key.tenantId(), HeapUse.CLIENTS, -WATCH_HEAP_BYTES);
        watch.waiters.forEach(this::enqueue);
    }

    private void enqueue(Waiter waiter) {
        if (!waiter.queued) {
            waiter.queued = true;
            ReadScope scope = waiter.scope;
            wakeQueues
                    .computeIfAbsent(
                            scope.tenantId(),
                            id -> new WakeQueue(
                                    scope.loop()
                                            .inputScheduler()
                                            .share(scope.peer().memory()),
                                    () -> wakeQueues.remove(id)))
                    .add(waiter::wake);
        }
    }

    private void startWaking(long tenantId) {
        WakeQueue queue = wakeQueues.get(tenantId);
        if (queue != null) {
            queue.start();
        }
    }

    /** All waiters share one timer, since the loop's timers cannot be cancelled and most waits end early. */
    private void setTimer() {
        long dueMs = byDueTime.isEmpty() ? Long.MAX_VALUE : byDueTime.first().dueMs;
        if (dueMs < timerMs) {
            timerMs = dueMs;
            timers.after(Math.max(0, dueMs - timers.nowMs()), () -> expire(dueMs));
        }
    }

    private void expire(long dueMs) {
        if (dueMs != timerMs) {
            return;
        }
        long nowMs = timers.nowMs();
        while (!byDueTime.isEmpty() && byDueTime.first().dueMs <= nowMs) {
            enqueue(Objects.requireNonNull(byDueTime.pollFirst()));
        }
        timerMs = Long.MAX_VALUE;
        setTimer();
        List.copyOf(wakeQueues.values()).forEach(WakeQueue::start);
    }
}
