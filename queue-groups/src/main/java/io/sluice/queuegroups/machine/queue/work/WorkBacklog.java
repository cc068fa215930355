package io.sluice.queuegroups.machine.queue.work;

import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.store.Relocation;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import java.util.List;

/**
 * The operations that only a work queue has, because its messages belong to a single subscription. For example, only a
 * work queue can be a dead-letter queue, be the source of a redrive, or have lanes. Commands get it from
 * {@code Queue.backlog}.
 */
public interface WorkBacklog {
    WorkQueueLimits limits();

    BackgroundWork backgroundWork();

    /**
     * Frees capacity for the messages of an atomic or routed publish, by removing expired messages. Before format
     * version 2, it removes none of those, and instead dead-letters the oldest messages if the overflow policy says so.
     */
    void freeCapacityBeforeCheck(List<NewRun> newRuns);

    /**
     * Takes over pinned dead letters, and refuses none. It removes expired messages for them, and drops the oldest ones
     * if that is its overflow policy. The caller checks {@link WorkQueueLimits#acceptableCount}; otherwise the queue
     * may exceed its limits.
     */
    void adopt(Run run);

    /** Starts a redrive, and returns how many messages it will move at most. */
    long redrive(RedriveCommand command);

    /**
     * Starts a merge: a redrive that also moves each message that becomes ready later. Returns how many messages the
     * queue stores.
     */
    long mergeInto(long toQueueId);

    /** Returns the name of the successor if the last redrive was a merge, or else an empty string. */
    String mergeTarget();

    void stopRedrive();

    /**
     * Drops the messages at these positions without dead-lettering them, unless they are checked out. Returns how many
     * it dropped. Messages in their initial delay have no position yet.
     */
    int discard(LongSortedSet positions);

    /**
     * Redrives the messages at these positions at once, except those that are checked out, have no target or do not fit
     * there. Returns how many it moved.
     *
     * @param toQueueId 0 to return each message to the queue from which it was dead-lettered
     */
    int redriveSelected(LongSortedSet positions, long toQueueId);

    ArchiveRestore archiveRestore();

    /** Moves ready messages into the lanes that the leader has read from their headers or message keys. */
    void sort(SortLanesCommand response);

    /** Applies a relocation to the ready messages of one lane. Does nothing if there is no such lane. */
    void relocateLane(int laneId, Relocation relocation);

    /** Returns the number of lanes, or 0 if the messages are in a single list. */
    int laneCount();

    /** Returns the statistics together with details that take longer to compute. */
    QueueDetails details();
}
