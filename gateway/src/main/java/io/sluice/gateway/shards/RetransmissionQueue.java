package io.sluice.gateway.shards;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The timers of all commands of one event loop that have no answer yet. <em>Confined to:</em> the loop. */
public final class RetransmissionQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RetransmissionQueue.class);
    /** Pause between two sweeps. */
    public static final int SWEEP_MS = 250;

    private final List<RetransmissionTimer> timers = new ArrayList<>();

    void add(RetransmissionTimer timer) {
        timers.add(timer);
    }

    public int size() {
        return timers.size();
    }

    /** Call it every {@link #SWEEP_MS}. Timers that are added meanwhile have their turn next time. */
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

    /** A bug in the service of one connection must not reach the others. */
    private static boolean sweepOne(RetransmissionTimer timer) {
        try {
            return timer.sweep();
        } catch (RuntimeException e) {
            LOG.error("a command without a response could not be retransmitted", e);
            return true;
        }
    }

    void leaderChanged(int shard) {
        retransmit(route -> route.shard() == shard);
    }

    /** The group is in another shard now. */
    void moved(long groupId) {
        retransmit(route -> route.groupId == groupId);
    }

    private void retransmit(Predicate<Route> concerned) {
        for (RetransmissionTimer timer : List.copyOf(timers)) {
            RetransmissionTimer.Requester requester = timer.requester();
            if (concerned.test(requester.route()) && requester.awaitsAnswer()) {
                retransmit(requester);
            }
        }
    }

    private static void retransmit(RetransmissionTimer.Requester requester) {
        try {
            requester.leaderChanged();
        } catch (RuntimeException e) {
            LOG.error("commands could not be retransmitted to a new leader", e);
        }
    }
}
