package io.sluice.log.raft;

import io.sluice.log.api.LogMember;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on the leader whether a learner, which is a replica without a vote, has caught up enough to become a voter.
 * {@link RaftMembership} asks before it promotes the learner. Safe for any thread.
 *
 * <p>JRaft's own check is too late and too weak. It runs only after the learner has been removed to be added again as a
 * voter, and removing the learner aborts its snapshot transfer. JRaft also accepts any replica within 1,000 entries of
 * the end, which in a short log includes an empty replica.
 */
final class LearnerProgress {
    /** The largest lag that is accepted. JRaft replicates this many entries while it changes the members. */
    private static final long NEAR_ENTRIES = 1000;

    private static final long LOG_EVERY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(LearnerProgress.class);

    private final String log;
    private final LongSupplier firstIndex;
    private final LongSupplier lastIndex;
    private final ToLongFunction<LogMember> storedIndex;

    /** For each learner, the index that it must reach: the leader's last index at the first check. */
    private final Map<LogMember, Long> targetIndexes = new ConcurrentHashMap<>();

    private volatile long loggedNs = System.nanoTime() - LOG_EVERY_NS;

    /**
     * @param firstIndex the first index of the leader's log
     * @param storedIndex the last entry that a replica has acknowledged
     */
    LearnerProgress(
            String log, LongSupplier firstIndex, LongSupplier lastIndex, ToLongFunction<LogMember> storedIndex) {
        this.log = log;
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
        this.storedIndex = storedIndex;
    }

    /**
     * Returns whether the learner has every entry that the leader had at the first check, needs no snapshot, and is
     * near the end of the log. After a positive result, the next check counts as the first.
     */
    boolean hasCaughtUp(LogMember learner) {
        long last = lastIndex.getAsLong();
        long target = Math.min(last, targetIndexes.computeIfAbsent(learner, first -> last));
        long stored = storedIndex.applyAsLong(learner);
        boolean caughtUp = stored >= target && stored + 1 >= firstIndex.getAsLong() && stored + NEAR_ENTRIES >= last;
        if (caughtUp) {
            targetIndexes.remove(learner);
        } else if (System.nanoTime() - loggedNs >= LOG_EVERY_NS) {
            loggedNs = System.nanoTime();
            LOG.info(
                    "log {}: {} gets its vote once it has caught up; it has entry {} of {}",
                    log,
                    learner,
                    stored,
                    last);
        }
        return caughtUp;
    }
}
