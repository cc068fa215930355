package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.shard.stats.QueueHistories.Change;
import io.sluice.queuegroups.shard.stats.QueueHistories.Key;
import io.sluice.queuegroups.shard.stats.QueueTrack.Level;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the changes of one replica's queues in the node's {@link QueueHistories}, in machine time. Followers record
 * them too, so that a new leader has the history.
 *
 * <p><em>Confined to:</em> the reader of the machine.
 */
final class HistoryRecorder {
    private static final Level EMPTY = new Level(0, 0, 0);

    private final int shard;
    private final QueueHistories histories;

    /** Of the queues that are not empty. */
    private final Long2ObjectOpenHashMap<Level> levels = new Long2ObjectOpenHashMap<>();

    /** Whether the present look only finds out where the history begins. */
    private boolean beginning = true;

    private long sinceMs;
    private long nowMs;

    HistoryRecorder(int shard, QueueHistories histories) {
        this.shard = shard;
        this.histories = histories;
    }

    /**
     * Changes follow. A replica that catches up cannot tell in which step they happened, so its history begins anew.
     *
     * @param firstChangeMs the time of the oldest of them
     */
    void looking(long firstChangeMs, long machineMs) {
        nowMs = machineMs;
        if (machineMs - firstChangeMs > QueuePast.STEP_MS) {
            begin();
        }
    }

    /** All changes were told. */
    void looked() {
        if (beginning) {
            beginning = false;
            sinceMs = nowMs;
        }
    }

    /** The machine was replaced, or is gone. */
    void forget() {
        levels.clear();
        begin();
    }

    private void begin() {
        if (!beginning) {
            beginning = true;
            histories.forget(shard);
        }
    }

    /** @param before null for a new queue @param now null if it is gone */
    void changed(long tenantId, long queueId, @Nullable QueueStats before, @Nullable QueueStats now) {
        Level level = now == null ? EMPTY : level(now);
        Level levelBefore = level.equals(EMPTY) ? levels.remove(queueId) : levels.put(queueId, level);
        if (beginning) {
            return;
        }
        Key key = new Key(shard, tenantId, queueId);
        if (now == null) {
            histories.remove(key);
        } else if (before == null || now.accepted() < before.accepted() || now.left() < before.left()) {
            // A recreated temporary queue has the same id as before. A queue that has moved to this shard arrives with
            // its counts.
            histories.remove(key);
            histories.changed(key, nowMs, new Change(level, /* in= */ 0, /* out= */ 0, nowMs));
        } else {
            Change change = new Change(
                    levelBefore == null ? EMPTY : levelBefore,
                    now.accepted() - before.accepted(),
                    now.left() - before.left(),
                    nowMs);
            if (change.in() > 0 || change.out() > 0 || !change.before().equals(level)) {
                histories.changed(key, sinceMs, change);
            }
        }
    }

    private Level level(QueueStats stats) {
        boolean hasOldest = stats.ready() + stats.unacked() > 0 || stats.oldestAgeMs() > 0;
        return new Level(stats.ready() + stats.delayed(), stats.unacked(), hasOldest ? nowMs - stats.oldestAgeMs() : 0);
    }

    /** @param atMs not before the machine's time */
    QueuePast past(long tenantId, long queueId, long atMs) {
        return histories.past(
                new Key(shard, tenantId, queueId),
                beginning ? atMs : sinceMs,
                levels.getOrDefault(queueId, EMPTY),
                atMs);
    }
}
