package io.sluice.gateway.shards;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the {@link RetransmissionTimer}s of one event loop that wait for a response from a shard. Every
 * {@link #SWEEP_MS}, a <em>sweep</em> advances all of them. When a shard has a new leader, or a queue group has moved,
 * the affected commands are retransmitted without waiting for their timers. <em>Confined to:</em> one event loop.
 */
public final class RetransmissionQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RetransmissionQueue.class);
    /** The time between two sweeps. */
    public static final int SWEEP_MS = 250;

    private final List<RetransmissionTimer> timers = new ArrayList<>();

    void add(RetransmissionTimer timer) {
        timers.add(timer);
    }

    public int size() {
        return timers.size();
    }

    /**
     * Advances all timers. Call it every {@link #SWEEP_MS}. Timers that are added during a sweep wait for the next one.
     */
    void sweep() {
        int size = timers.size();
        int kept = 0;
        for (int i = 0; i < size; i++) {
            RetransmissionTimer timer = timers.get(i);
            if (sweepOne(timer)) {
                timers.set(kept++, timer);
            }
        }
        timers.subList(kept, size).clear();
    }

    /** Advances one timer, and catches its exceptions, so that a bug in one connection does not affect the others. */
    private static boolean sweepOne(RetransmissionTimer timer) {
        try {
            return timer.sweep();
        } catch (RuntimeException e) {
            LOG.error(
                    "a command without a response could not be retransmitted. This is a bug: report it with"
                            + " this log",
                    e);
            return true;
        }
    }

    void leaderChanged(int shard) {
        retransmit(route -> route.shard() == shard);
    }

    /** Retransmits the pending commands of a queue group that has moved to another shard. */
    void moved(long groupId) {
        retransmit(route -> route.groupId == groupId);
    }

    private void retransmit(Predicate<Route> concerned) {
        for (RetransmissionTimer timer : List.copyOf(timers)) {
            RetransmissionTimer.Requester requester = timer.requester();
            if (concerned.test(requester.route()) && requester.awaitsResponse()) {
                retransmit(requester);
            }
        }
    }

    private static void retransmit(RetransmissionTimer.Requester requester) {
        try {
            requester.leaderChanged();
        } catch (RuntimeException e) {
            LOG.error("commands could not be retransmitted to a new leader. This is a bug: report it with this log", e);
        }
    }
}
