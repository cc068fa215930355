package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamPage.Unread;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import io.sluice.queuegroups.machine.store.TimeIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the runs and offsets for one {@link StreamRead}, so that the leader can then read the messages from the log.
 * The request has one cursor for each stream; {@link StreamRead.Kind} explains LOOK, READ and SEARCH.
 *
 * <p>The lookup runs in steps, between which entries may be applied. Its work is measured in visited runs. Changes no
 * replicated state, but registers a watcher on the streams if the request may wait.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
public final class StreamLookup {
    /** The maximum number of runs for one request. Each run may need the read of one log entry. */
    private static final int MAX_RUNS = 4_096;
    /** A LOOK request counts this many runs of a stream, and extrapolates the size of the rest. */
    private static final int COUNTED_RUNS = 64;
    /** The work of finding a position in its chunk. */
    private static final int SEEK_WORK = 128;

    private static final int STREAM_WORK = 4;
    /** The work of reading an index page. */
    private static final int PAGE_WORK = 2_048;

    /** Once a SEARCH has found this many bytes, its remaining cursors get no runs. */
    private static final int SEARCH_BYTES = 4 * TimeIndex.BLOCK_BYTES;

    private final StreamRead request;
    private final long ownerId;
    private final LongConsumer watcher;
    private final List<Part> parts = new ArrayList<>();
    private final List<Found> runs = new ArrayList<>();
    private final long[] searchedMs;
    private long foundBytes;
    private int work;

    /** The position at which the current cursor stops: the stream's stable end, unless it reads uncommitted records. */
    private long end;

    /**
     * A run of messages to read for a cursor.
     *
     * @param cursor the index of the cursor in the request
     */
    public record Found(int cursor, Run run) {}

    /**
     * Prepares the lookup.
     *
     * @param watcher receives the id of a stream at its next change, if the request may wait
     */
    public StreamLookup(StreamRead request, LongConsumer watcher) {
        this(request, request.tenantId(), watcher);
    }

    /** Prepares a lookup in the streams of another tenant than the one that pays for it. */
    public StreamLookup(StreamRead request, long ownerId, LongConsumer watcher) {
        this.ownerId = ownerId;
        this.request = request;
        this.watcher = watcher;
        this.searchedMs = new long
                [request.kind() == StreamRead.Kind.SEARCH ? request.cursors().size() : 0];
    }

    public StreamRead request() {
        return request;
    }

    /** Returns the result for each cursor processed so far, in the order of the request and without the messages. */
    public List<Part> parts() {
        return parts;
    }

    /** Returns the runs to read, sorted by cursor and then by offset. */
    public List<Found> runs() {
        return runs;
    }

    /**
     * Returns the timestamp that a SEARCH looks for at a cursor, with {@link StreamRead#GREATEST_TIME} resolved. It is
     * 0 for a cursor without a time or an available stream. Call it only for a SEARCH.
     */
    public long searchedMs(int cursor) {
        return searchedMs[cursor];
    }

    public boolean isDone() {
        return parts.size() == request.cursors().size();
    }

    /**
     * Processes the next cursors.
     *
     * @param maxWork the work budget of this step, which its last stream may exceed
     */
    public void step(ShardMachine machine, int maxWork) {
        work = 0;
        while (!isDone() && work < maxWork) {
            Cursor cursor = request.cursors().get(parts.size());
            TopicMessageList stream = stream(machine, cursor);
            if (stream != null && request.waitMs() > 0) {
                machine.shardContext().changes().watch(cursor.queueId(), watcher);
            }
            work += STREAM_WORK;
            long pageReads = machine.ledgers().pages().readCount();
            parts.add(
                    stream == null
                            ? Part.UNAVAILABLE
                            : lookUp(stream, cursor)
                                    .stableUpTo(stream.ready.stable().end()));
            work += PAGE_WORK * (int) (machine.ledgers().pages().readCount() - pageReads);
        }
    }

    /**
     * Returns the messages of the cursor's stream. Returns null if the queue is missing, is not a stream or is being
     * refilled, or if its group is of another tenant, held, quarantined, deleted or soft-deleted.
     */
    private @Nullable TopicMessageList stream(ShardMachine machine, Cursor cursor) {
        GroupMachine group = machine.mutableGroups().find(cursor.groupId());
        if (group == null
                || group.tenantId() != ownerId
                || group.deleted()
                || group.isStopped()
                || group.isSoftDeleted()
                || group.queues().outboxes().has(cursor.queueId())) {
            return null;
        }
        return group.queues().find(cursor.queueId()) instanceof TopicQueue topic
                        && topic.definition().isStream()
                ? topic.topicSubscriptions().openUnfilteredList()
                : null;
    }

    /**
     * Returns the result for one cursor, and adds the runs to read, except for a LOOK. An offset before the head, or
     * from {@link #end} on, gets no runs. An offset in a gap, such as compaction leaves, continues at the next message.
     * A paused stream ends at the cursor, so its readers wait as they do for new messages.
     */
    private Part lookUp(TopicMessageList stream, Cursor cursor) {
        MessageList list = stream.ready;
        boolean searches = request.kind() == StreamRead.Kind.SEARCH;
        if (searches && cursor.timeMs() == StreamRead.NO_TIME) {
            return Part.at(list.headPosition(), list.end(), list.end(), new Unread(list.messages(), list.bytes(), 0));
        }
        end = cursor.uncommitted() ? list.end() : list.stable().end();
        if (stream.isPaused() && !searches && cursor.timeMs() != StreamRead.DESPITE_PAUSE) {
            end = Math.min(end, cursor.offset());
        }
        Part nothing = Part.at(list.headPosition(), list.end(), searches ? list.end() : end, Unread.NONE);
        long from = searches ? candidate(stream, cursor) : cursor.offset();
        if (from < list.headPosition() || from >= end) {
            return nothing;
        }
        MessageList aborted = cursor.uncommitted() ? stream.extras.aborted() : null;
        work += aborted == null ? SEEK_WORK : 2 * SEEK_WORK;
        Walk walk = new Walk(list, aborted);
        Run first = runFrom(walk, from);
        if (first == null) {
            return nothing;
        }
        Unread unread = Unread.NONE;
        switch (request.kind()) {
            case LOOK -> unread = estimate(walk, first);
            case READ -> collect(walk, first, cursor.maxCount(), cursor.maxBytes());
            case READ_AHEAD ->
                collect(walk, first, first.bytesOf(1) > cursor.maxBytes() ? 0 : cursor.maxCount(), cursor.maxBytes());
            case SEARCH ->
                collect(walk, first, foundBytes < SEARCH_BYTES ? Integer.MAX_VALUE : 0, TimeIndex.BLOCK_BYTES);
        }
        return Part.at(list.headPosition(), list.end(), first.position(), unread);
    }

    /** Returns the first position at which a record with the searched timestamp may be. */
    private long candidate(TopicMessageList stream, Cursor cursor) {
        boolean greatest = cursor.timeMs() == StreamRead.GREATEST_TIME;
        work += (greatest ? 16 : 8) * SEEK_WORK;
        long timeMs = greatest ? stream.extras.greatestTimeMs() : cursor.timeMs();
        searchedMs[parts.size()] = timeMs;
        return stream.extras.firstCandidateOffset(cursor.offset(), timeMs);
    }

    /** Returns the next run, cut to start at or after the position and to stop before {@link #end}; or null. */
    private @Nullable Run runFrom(Walk walk, long position) {
        work++;
        Run run = walk.at(position);
        if (run == null || Math.max(position, run.position()) >= end) {
            return null;
        }
        Run rest = run.position() >= position ? run : run.after((int) (position - run.position()));
        return rest.first((int) Math.min(rest.count(), end - rest.position()));
    }

    private Unread estimate(Walk walk, Run first) {
        long count = 0;
        long bytes = 0;
        Run run = first;
        for (int i = 0; run != null && i < COUNTED_RUNS; i++) {
            count += run.count();
            bytes += run.bytes();
            run = runFrom(walk, run.endPosition());
        }
        long rest = run == null ? 0 : Math.min(end - run.position(), walk.messages - count);
        return new Unread(count + rest, bytes + rest * (bytes / Math.max(1, count)), first.bytesOf(1));
    }

    /**
     * Adds the runs from {@code first} on, up to the limits. The first message may exceed {@code maxBytes}. Adds none
     * if {@code maxCount} is 0, or once the request has {@link #MAX_RUNS}.
     */
    private void collect(Walk walk, Run first, int maxCount, long maxBytes) {
        long countLeft = maxCount;
        long bytesLeft = Math.max(maxBytes, first.bytesOf(1) + 1);
        Run run = first;
        while (run != null && runs.size() < MAX_RUNS) {
            int count = (int)
                    Math.min(Math.min(run.count(), countLeft), bytesLeft * run.count() / Math.max(1, run.bytes()));
            if (count <= 0) {
                return;
            }
            runs.add(new Found(parts.size(), run.first(count)));
            countLeft -= count;
            bytesLeft -= run.bytesOf(count);
            foundBytes += run.bytesOf(count);
            run = count < run.count() ? null : runFrom(walk, run.endPosition());
        }
    }

    /** Finds the runs of a stream by position. For a reader of uncommitted records, it merges the aborted ones in. */
    private static final class Walk {
        final long messages;
        private final RunFinder visible;
        private final @Nullable RunFinder aborted;
        private final long abortedHead;

        Walk(MessageList list, @Nullable MessageList abortedList) {
            messages = list.messages() + (abortedList == null ? 0 : abortedList.messages());
            visible = new RunFinder(list);
            aborted = abortedList == null ? null : new RunFinder(abortedList);
            abortedHead = abortedList == null ? 0 : abortedList.headPosition();
        }

        /** Returns the run that contains the position, or else the next run, or null if there is none. */
        @Nullable
        Run at(long position) {
            Run run = visible.at(position);
            Run other = aborted == null ? null : aborted.at(Math.max(position, abortedHead));
            if (other == null || run != null && run.position() < other.position()) {
                return run;
            }
            return other.position() < abortedHead ? other.after((int) (abortedHead - other.position())) : other;
        }
    }
}
