package io.sluice.queuegroups.machine.context;

import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the groups and queues that have changed, each once, until the collection of statistics {@linkplain #drain
 * drains} them. So the cost of collecting statistics depends on how many queues have changed, not on how many exist.
 *
 * <p>This is not replicated state. After a restore, everything counts as changed.
 */
public final class ChangeTracker {
    private final ArrayDeque<TrackedItem> queues = new ArrayDeque<>();
    private final ArrayDeque<TrackedItem> groups = new ArrayDeque<>();
    private final LongLinkedOpenHashSet watched = new LongLinkedOpenHashSet(0);
    private LongConsumer watcher = queueId -> {};
    private long oldestChangeMs;
    private long evictedCount;

    /** Returns how many items the commands EVICT_PRODUCERS have evicted in this replica. */
    public long evictedCount() {
        return evictedCount;
    }

    public void addEvicted(int count) {
        evictedCount += count;
    }

    /**
     * Returns the machine time of the first change since the tracker was last empty, or {@code otherwise} if it is
     * empty now. A partial {@link #drain} does not advance the time.
     */
    public long oldestChangeMs(long otherwise) {
        return isEmpty() ? otherwise : oldestChangeMs;
    }

    private boolean isEmpty() {
        return queues.isEmpty() && groups.isEmpty();
    }

    /**
     * Passes the queue's id to the listener at the queue's next change, once, while that change is being applied.
     * {@code StreamLookup} uses this to wait for new messages. All watched queues share the listener of the latest
     * call.
     */
    public void watch(long queueId, LongConsumer listener) {
        watched.add(queueId);
        watcher = listener;
    }

    /** Represents one queue, or a group as a whole, in the tracker. Its owner calls it after each change. */
    public static final class TrackedItem {
        private final GroupContext group;
        private long queueId;
        private boolean listed;

        /**
         * @param queueId 0 for the group as a whole
         */
        public TrackedItem(GroupContext group, long queueId) {
            this.group = group;
            this.queueId = queueId;
        }

        public long tenantId() {
            return group.tenantId();
        }

        public long groupId() {
            return group.groupId();
        }

        public long queueId() {
            return queueId;
        }

        /**
         * Lists the queue as changed. A temporary queue gets a new id when a definition takes it over. Its former id is
         * then listed too, so that the visitor of {@link ChangeTracker#drain} finds that it no longer exists.
         */
        public void markChanged(long presentId) {
            if (presentId != queueId) {
                new TrackedItem(group, queueId).markChanged();
                queueId = presentId;
            }
            markChanged();
        }

        /**
         * Lists the item as changed, unless it is listed already. Calls the listener at once if the queue is watched.
         */
        public void markChanged() {
            ChangeTracker changes = group.shard().changes();
            if (!changes.watched.isEmpty() && changes.watched.remove(queueId)) {
                changes.watcher.accept(queueId);
            }
            if (!listed) {
                listed = true;
                changes.oldestChangeMs = changes.oldestChangeMs(group.nowMs());
                (queueId == 0 ? changes.groups : changes.queues).addLast(this);
            }
        }
    }

    /**
     * Removes at most {@code max} changed queues and groups from the tracker, the queues first, and passes each to the
     * visitor.
     *
     * @return whether more changes remain
     */
    public boolean drain(int max, Consumer<TrackedItem> visitor) {
        TrackedItem next = max > 0 ? poll() : null;
        for (int left = max - 1; next != null; left--) {
            next.listed = false;
            visitor.accept(next);
            next = left > 0 ? poll() : null;
        }
        return !isEmpty();
    }

    private @Nullable TrackedItem poll() {
        return queues.isEmpty() ? groups.pollFirst() : queues.pollFirst();
    }
}
