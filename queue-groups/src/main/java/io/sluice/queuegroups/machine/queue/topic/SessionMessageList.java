package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SessionMarks;
import io.sluice.queuegroups.machine.store.Storage;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT part of a {@link TopicMessageList} that belongs to one session, or to one subscription that sessions share.
 * It stores the filters, and whether the session is <em>absent</em>, that is, without a connected client. As the list's
 * {@link Storage}, it also counts the messages that enter and leave the list.
 *
 * <p><em>Invariants:</em> the sums of {@link SessionMessageLists} include this session while it is absent. Before this
 * object changes, its list is looked up or passed to {@link TopicMessageLists#beforeChange}.
 */
final class SessionMessageList implements Storage {
    private static final int HEAP_BYTES = 180;
    private static final int LOAD_HEAP_BYTES = 48;
    private static final int FILTER_HEAP_BYTES = 150;

    /**
     * A connected client counts as stalled if a message has waited this long, and the client has read none meanwhile.
     * Its connection may be dead.
     */
    private static final int STALL_MS = 3_000;

    final long id;

    /** When {@link TopicMessageList#trim} last released messages that the consumers had read; 0 if it never did. */
    long lastReadMs;

    /** The only subscription that reads the list; null once it has ended. */
    @Nullable
    TopicSubscription subscription;

    private final SessionMessageLists shared;
    private final TreeMap<String, SessionMessageLists.Route> filters = new TreeMap<>();
    private boolean absent;
    /** When the session last became absent; 0 if that was before {@link FormatFeature#ABSENT_SESSIONS_FIRST}. */
    private long absentSinceMs;
    /** What the {@link AbsentBacklog} has counted for this session. */
    private AbsentBacklog.Load counted = AbsentBacklog.Load.NONE;

    private long filterBytes;
    /** The number of ready messages in the list; delayed ones are not counted. */
    private long messages;

    private long pooledMessages;
    private long pooledBytes;
    /** As {@link #weight}, for the number of pooled messages. */
    private long pooledCountWeight;

    /**
     * The sum of the {@linkplain SessionMessageLists weights} of the list's ready runs: the session's share of their
     * bytes. The unit is a fraction of a byte, so that sums are exact.
     */
    private long weight;

    SessionMessageList(long id, SessionMessageLists shared) {
        this.id = id;
        this.shared = shared;
    }

    /**
     * Adds or replaces a filter.
     *
     * @param qosAbove0 whether the filter's QoS is above 0
     */
    void putFilter(String filter, boolean qosAbove0) {
        removeFilter(filter);
        SessionMessageLists.Route route = new SessionMessageLists.Route(filter, id, qosAbove0);
        filters.put(filter, route);
        filterBytes += TextHeap.bytes(filter);
        shared.add(route);
    }

    void removeFilter(String filter) {
        SessionMessageLists.Route route = filters.remove(filter);
        if (route != null) {
            filterBytes -= TextHeap.bytes(filter);
            shared.remove(route);
        }
    }

    boolean hasFilter(String filter) {
        return filters.containsKey(filter);
    }

    int filterCount() {
        return filters.size();
    }

    /** Removes the session from the shared index and sums, after its subscription has ended. */
    void close() {
        List.copyOf(filters.keySet()).forEach(this::removeFilter);
        setAbsent(false);
        subscription = null;
    }

    boolean isAbsent() {
        return absent;
    }

    /**
     * Sets whether the session is absent, and adds it to the sums of the absent sessions or subtracts it. The caller
     * must then {@link #recount} an absent session.
     */
    void setAbsent(boolean nowAbsent) {
        if (nowAbsent != absent) {
            countAs(AbsentBacklog.Load.NONE);
            absentSinceMs = nowAbsent && shared.ranksByAbsence() ? shared.nowMs() : 0;
            int sign = nowAbsent ? 1 : -1;
            shared.countAbsent(sign, sign * messages, sign * weight);
            absent = nowAbsent;
        }
    }

    /** Updates the {@link AbsentBacklog}. Must follow every change of the list's ready messages. */
    void recount(MessageList ready) {
        if (absent) {
            countAs(load(ready));
        }
    }

    private void countAs(AbsentBacklog.Load load) {
        shared.absent.change(id, absentSinceMs, counted, load);
        counted = load;
    }

    AbsentBacklog.Load counted() {
        return counted;
    }

    /** Returns what the ready messages take. The heap includes the session's share of the pool's entries. */
    AbsentBacklog.Load load(MessageList ready) {
        if (messages == 0) {
            return AbsentBacklog.Load.NONE;
        }
        double poolShare = (double) pooledCountWeight / (messages << SessionMarks.MAX_SHARERS_LOG2);
        long heapBytes = ready.nominalHeapBytes()
                + (long) (poolShare * SessionMessageLists.POOLED_HEAP_BYTES * Math.min(messages, ready.nominalRuns()));
        return new AbsentBacklog.Load(heapBytes, weight, ready.bytes() - pooledBytes, pooledBytes);
    }

    /**
     * Returns how many messages of the list's first run must be dropped, so that this session does not use up the
     * tenant's storage. That is 0 unless the session is absent or {@linkplain #STALL_MS stalled}, and exceeds the
     * limits that {@link SessionMessageLists} has for such sessions.
     *
     * @param bytes the bytes of the list
     */
    int excessMessages(Run first, long bytes, long nowMs) {
        if (absent) {
            return shared.absentExcess(first, messages, bytes, pooledBytes, weight);
        }
        return nowMs - Math.max(lastReadMs, MessageList.enteredMs(first)) < STALL_MS
                ? 0
                : shared.stalledExcess(first, messages, bytes);
    }

    /**
     * Predicts how many messages the whole list would drop under another definition. A connected client counts as
     * stalled.
     */
    long predictExcess(QueueDefinition definition, long bytes) {
        return messages == 0 ? 0 : shared.predictExcess(definition, absent, new MessageLoad(messages, bytes), weight);
    }

    /** Returns whether a ready run of the list is in the pool of {@link SessionMessageLists}. */
    boolean hasPooled() {
        return pooledMessages > 0;
    }

    @Override
    public void acquire(Run run) {
        count(run, 1);
        shared.acquire(run);
    }

    @Override
    public void release(Run run) {
        count(run, -1);
        shared.release(run);
    }

    /** Always throws: a session's messages leave its list only through its cursor. */
    @Override
    public void transfer(Run run) {
        throw new UnsupportedOperationException("messages leave a line through its reader");
    }

    /** Returns one session's share of the bytes of a run. See {@link SessionMessageLists}. */
    static long weight(Run run) {
        return run.bytes() << (SessionMarks.MAX_SHARERS_LOG2 - SessionMarks.sharersLog2(run));
    }

    private void count(Run run, long sign) {
        messages += sign * run.count();
        if (SessionMarks.isPooled(run)) {
            pooledMessages += sign * run.count();
            pooledBytes += sign * run.bytes();
            pooledCountWeight +=
                    (sign * run.count()) << (SessionMarks.MAX_SHARERS_LOG2 - SessionMarks.sharersLog2(run));
        }
        weight += sign * weight(run);
        if (absent) {
            shared.countAbsent(0, sign * run.count(), sign * weight(run));
        }
    }

    long heapBytes() {
        SessionFeed feed = subscription == null ? null : subscription.feed;
        return HEAP_BYTES
                + (absent && messages > 0 ? LOAD_HEAP_BYTES : 0)
                + (long) FILTER_HEAP_BYTES * filters.size()
                + filterBytes
                + (feed == null ? 0 : feed.heapBytes());
    }

    void write(StateWriter out) {
        out.bool(absent);
        if (out.has(FormatFeature.ABSENT_SESSIONS_FIRST)) {
            out.varint(absentSinceMs);
        }
        out.varint(lastReadMs);
        out.varint(filters.size());
        for (SessionMessageLists.Route route : filters.values()) {
            out.string(route.filter());
            out.bool(route.qosAbove0());
        }
    }

    /** Reads the state from a snapshot into this new object, and adds it to the shared index and sums. */
    SessionMessageList read(StateReader in) {
        setAbsent(in.bool());
        absentSinceMs = in.has(FormatFeature.ABSENT_SESSIONS_FIRST) ? in.varint() : 0;
        lastReadMs = in.varint();
        for (int left = in.count(); left > 0; left--) {
            putFilter(in.string(), in.bool());
        }
        return this;
    }
}
