package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.SubscriptionSpec;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which of one event loop's pull requests for one queue are sent to the shard. Each request that is sent is
 * appended to the Raft log, so many long polls of an empty queue would cause many useless writes. While the queue is
 * idle, only a few requests wait in the shard. The others are <em>parked</em>: they wait in the gateway until a sent
 * request ends, or until their own wait time is over.
 *
 * <p><em>Invariants:</em> while a request is parked, at least {@link #SENT_WHILE_IDLE} others wait in the shard, so a
 * new message is noticed at once. <em>Confined to:</em> one event loop.
 */
final class QueueReceives {
    private static final int SENT_WHILE_IDLE = 4;
    /** A queue is idle after this time without a message. Requests with a shorter wait are never parked. */
    private static final long IDLE_NS = 1_000_000_000L;
    /** The waits of parked requests are rounded up to this step, so that the event loop wakes up less often. */
    private static final long STEP_NS = 100_000_000L;

    private final Timers timers;
    private final Set<PullReceive> sent = new HashSet<>();
    private final TreeSet<PullReceive> parked =
            new TreeSet<>(Comparator.comparingLong(PullReceive::untilNs).thenComparingLong(PullReceive::order));
    private long activeNs;
    private long dueNs = Long.MAX_VALUE;

    /**
     * Identifies a queue. Each subscription of a topic counts as a queue, because one may have messages while another
     * is idle.
     */
    record Source(long groupId, long queueId, SubscriptionSpec subscription) {}

    /** @param idle whether the queue was idle when its last request ended a moment ago */
    QueueReceives(Timers timers, boolean idle) {
        this.timers = timers;
        this.activeNs = timers.nowNs() - (idle ? IDLE_NS : 0);
    }

    boolean isIdle() {
        return timers.nowNs() - activeNs >= IDLE_NS;
    }

    static boolean mayPark(long waitNs) {
        return waitNs > IDLE_NS;
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    void start(PullReceive request) {
        if (sent.size() < SENT_WHILE_IDLE || !isIdle() || !mayPark(request.untilNs() - timers.nowNs())) {
            send(request);
        } else {
            request.park();
            parked.add(request);
            planEnd();
        }
    }

    private void send(PullReceive request) {
        sent.add(request);
        request.send();
    }

    /**
     * Removes a request that has ended, and sends parked requests in its place.
     *
     * @param served whether it received messages
     */
    void finished(PullReceive request, boolean served) {
        if (!sent.remove(request)) {
            parked.remove(request);
        } else if (served) {
            activeNs = timers.nowNs();
            // There may be more messages. Each response with messages unparks several requests, so a few rounds reach
            // all parked ones.
            for (int i = 0; i < SENT_WHILE_IDLE && !parked.isEmpty(); i++) {
                send(parked.pollFirst());
            }
        } else if (sent.size() < SENT_WHILE_IDLE && !parked.isEmpty()) {
            // Send the request that can wait in the shard for the longest time.
            send(parked.pollLast());
        }
    }

    private void planEnd() {
        long atNs = parked.isEmpty() ? Long.MAX_VALUE : (parked.first().untilNs() / STEP_NS + 1) * STEP_NS;
        if (atNs < dueNs) {
            dueNs = atNs;
            timers.after(Math.max(0, atNs - timers.nowNs()) / 1_000_000 + 1, () -> endWaits(atNs));
        }
    }

    private void endWaits(long atNs) {
        if (atNs == dueNs) {
            while (!parked.isEmpty() && parked.first().untilNs() <= atNs) {
                parked.pollFirst().completeEmpty();
            }
            dueNs = Long.MAX_VALUE;
            planEnd();
        }
    }
}
