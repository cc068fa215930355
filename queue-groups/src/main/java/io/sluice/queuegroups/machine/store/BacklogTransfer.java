package io.sluice.queuegroups.machine.store;

import java.util.List;

/**
 * Moves the backlog of one subscription out of a shared {@link MessageList}, and back into it.
 * {@code SoftDeletedSubscriptions} does so when a subscription of a topic is soft-deleted or undeleted, and
 * {@code SubscriptionMatches} when its filter or selector changes.
 *
 * <p>Both operations decode the runs that the subscription shares with other cursors. The {@code runsTo…} methods
 * estimate that work beforehand. They count whole chunks, and decode none.
 */
public final class BacklogTransfer {
    private BacklogTransfer() {}

    /**
     * Returns the messages from a cursor's position on, which the caller must release later. Messages that
     * no other cursor needs leave the list. The others stay in the list, and are acquired a second time.
     */
    static RunDeque takeUnread(MessageList list, long cursorPosition) {
        long start = Math.max(cursorPosition, list.headPosition());
        RunDeque taken =
                list.hasOnlySlowestCursorAt(start) ? list.takeBefore(list.nextCursorAfter(start)) : new RunDeque();
        // The list may not have released yet the messages that all cursors have read.
        for (Run run = taken.loadNext(); run != null && run.position() < start; run = taken.loadNext()) {
            list.storage().release(taken.take((int) Math.min(run.count(), start - run.position())));
        }
        list.visit(start, run -> {
            int readCount = (int) Math.max(0, start - run.position());
            Run unread = run.part(readCount, run.count() - readCount);
            list.storage().acquire(unread);
            taken.add(unread);
            return true;
        });
        return taken;
    }

    /**
     * Merges a backlog into the list by position. Its runs must already be acquired, and a message that the list has
     * too is released once. A cursor reads only those of the merged messages that are at or after its position.
     *
     * @param cursors all cursors of the list
     */
    public static void merge(MessageList list, RunDeque backlog, List<ListCursor> cursors) {
        cursors.forEach(ListCursor::catchUp);
        list.runs().lowerMinExpiry(backlog.minExpiryMs());
        list.rebuild(own -> RunMerge.union(own, backlog, list.storage()::release));
        cursors.forEach(ListCursor::recount);
    }

    /** Estimates how many runs {@link ListCursor#takeUnread} visits: those that other cursors need too. */
    public static long runsToTake(MessageList list, long cursorPosition) {
        long start = Math.max(cursorPosition, list.headPosition());
        long sharedStart = list.hasOnlySlowestCursorAt(start) ? list.nextCursorAfter(start) : start;
        return runsToVisit(list, sharedStart, list.end());
    }

    /** Estimates how many runs {@link #merge} visits: none, unless the backlog overlaps the list. */
    public static long runsToMerge(MessageList list, RunDeque backlog) {
        long overlapping = backlog.isEmpty() ? 0 : runsToVisit(list, list.headPosition(), backlog.endPosition());
        return overlapping == 0 ? 0 : overlapping + backlog.runCount();
    }

    /** Estimates how many runs the list has from position {@code from} to before {@code to}. */
    public static long runsToVisit(MessageList list, long from, long to) {
        long count = 0;
        long next = Math.max(from, list.headPosition());
        for (Chunk chunk = list.chunkAt(next); chunk != null && next < to; chunk = list.chunkAt(next)) {
            count += chunk.startPosition() < to ? chunk.runs() : 0;
            next = chunk.endPosition();
        }
        for (Run run = list.findInTail(next);
                run != null && Math.max(next, run.position()) < to;
                run = list.findInTail(next)) {
            count++;
            next = run.endPosition();
        }
        return count;
    }
}
