package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Retain;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.queue.keyed.FilterIndex;
import io.sluice.queuegroups.machine.queue.keyed.StateUpdate;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.work.AvailableMessages;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SessionMarks;
import io.sluice.queuegroups.machine.store.SharedRuns;
import io.sluice.queuegroups.machine.store.Storage;
import io.sluice.queuegroups.machine.store.TenantLedger;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The parts that the message lists of all MQTT sessions of one topic share (ADR 0132):
 * <ul>
 *   <li>the index of their filters, in which {@link TopicMessageLists} finds the sessions of a message;
 *   <li>the <em>pool</em>, which charges a run once to the tenant's storage although many lists have it, if that saves
 *       enough;
 *   <li>the sums over the <em>absent</em> sessions, whose clients are not connected, and the limits for these sums. The
 *       limits apply only if the topic limits absent sessions and drops its oldest messages. A session drops what
 *       exceeds its own limits when it gets a message, and {@link AbsentBacklog} enforces the limits of all together.
 * </ul>
 *
 * <p>A pooled run's <em>weight</em> is its bytes divided by the number of absent sessions that got it when it was
 * published; that number is at least 1, and is rounded down to a power of two. Any other run weighs its full bytes.
 * Weights are scaled so that they are whole numbers. Only {@code allowedBytes} and a part of {@link AbsentBacklog} are
 * stored in snapshots; the rest is derived from the lists.
 */
public final class SessionMessageLists {
    /** The maximum backlog of one absent session, unless the topic's {@code maxMessages} is greater. */
    private static final long MAX_ABSENT_MESSAGES = 100_000;

    /**
     * A stalled client may have this many times the maximum backlog of an absent session. Before
     * {@link FormatFeature#ABSENT_SESSIONS_FIRST}, that is also the limit of all absent sessions together.
     */
    private static final int FULL_SESSIONS = 10;

    /**
     * One session's pooled messages leave this part of {@link #allowedBytes} free. So a long broadcast loses its oldest
     * messages in all sessions alike. At the common limit, most sessions would lose far more before any byte is freed.
     */
    private static final int UNPOOLED_PART = 8;

    /** The value of {@link #allowedBytes} that means no limit. */
    private static final long UNLIMITED_BYTES = 1L << 46;

    /** A run is pooled only if that saves so many bytes of the storage quota, since a pooled run takes more heap. */
    private static final int MIN_POOL_SAVING_BYTES = 4_096;

    static final int POOLED_HEAP_BYTES = 180;

    /** The cost of visiting one filter or index node, in the steps of {@code RoutingBudget}. */
    private static final int VISIT_STEPS = 15;

    /** The cost of adding a message to one list, in the same steps. */
    private static final int LIST_STEPS = 150;

    final AbsentBacklog absent = new AbsentBacklog();

    private final ShardContext shard;
    private final TenantLedger ledger;
    private final QueueTotals totals;
    private final SharedRuns pool;
    private final TreeSet<Route> routes = new TreeSet<>();

    /** The filters with a wildcard. Most filters have none, and are found by their text in {@link #routes} alone. */
    private final FilterIndex<String> wildcards = new FilterIndex<>(KeySyntax.MQTT);

    private long wildcardBytes;
    /**
     * The maximum bytes of all absent sessions together. Gateways set it through an entry of a session state, since the
     * machine has no quotas.
     */
    private long allowedBytes = UNLIMITED_BYTES;

    private int absentCount;
    private long absentMessages;
    private long absentWeight;

    /** The number of pooled messages, counted once for each list that has them. */
    private long pooledMessages;

    private long pooledBytes;

    /**
     * One filter of one session's list.
     *
     * @param qosAbove0 whether the filter's QoS is above 0
     */
    record Route(String filter, long listId, boolean qosAbove0) implements Comparable<Route> {
        @Override
        public int compareTo(Route other) {
            int order = filter.compareTo(other.filter);
            return order == 0 ? Long.compare(listId, other.listId) : order;
        }
    }

    SessionMessageLists(GroupContext context, QueueTotals totals) {
        this.shard = context.shard();
        this.ledger = context.ledger();
        this.totals = totals;
        this.pool = new SharedRuns(ledger);
    }

    /** Returns whether {@link AbsentBacklog} decides which absent sessions lose messages. */
    boolean ranksByAbsence() {
        return shard.has(FormatFeature.ABSENT_SESSIONS_FIRST);
    }

    long nowMs() {
        return shard.nowMs();
    }

    boolean hasFilters() {
        return !routes.isEmpty();
    }

    void add(Route route) {
        if (isUnusedWildcard(route.filter)) {
            wildcards.put(route.filter, route.filter);
            wildcardBytes += TextHeap.bytes(route.filter);
        }
        routes.add(route);
    }

    void remove(Route route) {
        routes.remove(route);
        if (isUnusedWildcard(route.filter)) {
            wildcards.put(route.filter, null);
            wildcardBytes -= TextHeap.bytes(route.filter);
        }
    }

    /** Returns whether the filter has a wildcard, and no session has this filter. */
    private boolean isUnusedWildcard(String filter) {
        if (!KeySyntax.hasWildcard(filter)) {
            return false;
        }
        Route next = routes.ceiling(new Route(filter, 0, false));
        return next == null || !next.filter.equals(filter);
    }

    /**
     * Adds each list that gets the message to {@code found}, once. A message without a key reaches no session. Where
     * absent sessions are limited, they get a message only if both the message and the filter have a QoS above 0.
     *
     * @param messageOffset the byte offset of the message in the entry
     * @param lists returns the list with an id
     * @return the steps for the search and for adding the message to those lists
     */
    int match(ByteBuffer entry, int messageOffset, LongFunction<TopicMessageList> lists, List<TopicMessageList> found) {
        String key = MessageFormat.key(entry, messageOffset);
        if (key.isEmpty()) {
            return 0;
        }
        List<String> filters = new ArrayList<>(2);
        filters.add(key);
        int from = messageOffset + MessageFormat.FIXED_BYTES + 2;
        long visits = -wildcards.visitCount();
        wildcards.match(entry, from, from + StateUpdate.keyBytes(entry, messageOffset), filters);
        visits += wildcards.visitCount();
        boolean keepsAll = !totals.definition().limitsAbsentSessions();
        boolean qosAbove0 = !Retain.hasQos0(entry, messageOffset);
        Set<TopicMessageList> matching = new ObjectLinkedOpenHashSet<>(2);
        for (String filter : filters) {
            for (Route route : routes.tailSet(new Route(filter, 0, false))) {
                if (!route.filter.equals(filter)) {
                    break;
                }
                visits++;
                TopicMessageList list = lists.apply(route.listId);
                if (keepsAll || qosAbove0 && route.qosAbove0 || !list.isAbsent()) {
                    matching.add(list);
                }
            }
        }
        found.addAll(matching);
        return (int) Math.min(Integer.MAX_VALUE, VISIT_STEPS * visits + (long) LIST_STEPS * matching.size());
    }

    /** Returns the run as the given lists are to store it: marked as pooled if that saves enough storage. */
    public static Run pooledIfWorthwhile(Run run, List<TopicMessageList> lists) {
        int count = 0;
        int sharers = 0;
        for (TopicMessageList list : lists) {
            count += list.session == null ? 0 : 1;
            sharers += list.isAbsent() ? 1 : 0;
        }
        return (count - 1) * run.bytes() < MIN_POOL_SAVING_BYTES ? run : SessionMarks.pooled(run, sharers);
    }

    /** Adds one list's reference to the run: in the pool if the run is pooled, and otherwise in the ledger. */
    void acquire(Run run) {
        long before = pool.messages();
        countAndGetStorage(run, 1).acquire(run);
        countPool(run, pool.messages() - before);
    }

    void release(Run run) {
        long before = pool.messages();
        countAndGetStorage(run, -1).release(run);
        countPool(run, pool.messages() - before);
    }

    /** Counts so many messages of the run as having entered the pool, or left it if the number is negative. */
    private void countPool(Run run, long count) {
        if (count != 0 && ranksByAbsence()) {
            absent.countPool(run.bytes() * count / run.count(), pool.messages() == 0);
        }
    }

    /** Adds a pooled run to the sums or subtracts it, and returns the storage that references the run. */
    private Storage countAndGetStorage(Run run, long sign) {
        if (!SessionMarks.isPooled(run)) {
            return ledger;
        }
        pooledMessages += sign * run.count();
        pooledBytes += sign * run.bytes();
        return pool;
    }

    SharedRuns pool() {
        return pool;
    }

    /** Returns by how many the messages of all lists exceed the stored messages, because of the pool. */
    long savedMessages() {
        return pooledMessages - pool.messages();
    }

    long savedBytes() {
        return pooledBytes - pool.bytes();
    }

    /** Sets the maximum bytes of all absent sessions together; 0 means no limit. */
    void setAllowedBytes(long bytes) {
        allowedBytes = bytes <= 0 ? UNLIMITED_BYTES : Math.min(UNLIMITED_BYTES, bytes);
    }

    /** Adds the given amounts, which may be negative, to the sums over the absent sessions. */
    void countAbsent(int sessions, long messages, long weight) {
        absentCount += sessions;
        absentMessages += messages;
        absentWeight += weight;
    }

    /** See {@link AbsentBacklog#nextExcess}. Returns null if the topic drops no messages of absent sessions. */
    AbsentBacklog.@Nullable Excess nextExcess(LongFunction<TopicMessageList> lists) {
        return ranksByAbsence() && totals.definition().dropsForAbsentSessions()
                ? absent.nextExcess(allowedBytes, absentCount, lists)
                : null;
    }

    /**
     * Returns how many messages of its first run an absent session must drop. It may have at most
     * {@link #maxMessages()} and {@link #allowedBytes}. Before {@link FormatFeature#ABSENT_SESSIONS_FIRST}, it may keep
     * only an equal share of a limit that all absent sessions together exceed. See
     * {@link SessionMessageList#excessMessages}.
     *
     * @param messages the ready messages of the session's list, to which the other amounts also refer
     */
    int absentExcess(Run first, long messages, long bytes, long ownPooledBytes, long weight) {
        long max = maxMessages();
        if (ranksByAbsence()) {
            long maxPooledBytes = allowedBytes - allowedBytes / UNPOOLED_PART;
            return dropCount(first, messages - max, Math.max(bytes - allowedBytes, ownPooledBytes - maxPooledBytes));
        }
        long overMessages = Math.max(messages - max, excessOverShare(messages, absentMessages, FULL_SESSIONS * max));
        long overWeight = excessOverShare(weight, absentWeight, allowedBytes << SessionMarks.MAX_SHARERS_LOG2);
        long overBytes = Math.max(
                bytes - allowedBytes, overWeight >> (SessionMarks.MAX_SHARERS_LOG2 - SessionMarks.sharersLog2(first)));
        return dropCount(first, overMessages, overBytes);
    }

    /**
     * As {@link #absentExcess}, for a stalled client. It may have {@link #FULL_SESSIONS} times as many messages as an
     * absent session.
     */
    int stalledExcess(Run first, long messages, long bytes) {
        return dropCount(first, messages - FULL_SESSIONS * maxMessages(), bytes - allowedBytes);
    }

    /**
     * Predicts how many messages a whole list would drop by {@link #absentExcess} or {@link #stalledExcess} under
     * another definition. Assumes that all messages have the average size, and that all absent sessions lose the same
     * fraction for their common limits.
     */
    long predictExcess(QueueDefinition definition, boolean isAbsent, MessageLoad list, long weight) {
        long max = maxMessages(definition);
        long messages = list.messages();
        long count = Math.max(
                messages - (isAbsent ? max : FULL_SESSIONS * max),
                QueueSurvey.countOverLimits(0, allowedBytes, messages, list.bytes()));
        if (isAbsent && ranksByAbsence()) {
            count = Math.max(count, (long) Math.ceil(messages * absent.excessFraction(allowedBytes)));
        } else if (isAbsent) {
            long overWeight = excessOverShare(weight, absentWeight, allowedBytes << SessionMarks.MAX_SHARERS_LOG2);
            count = Math.max(count, excessOverShare(messages, absentMessages, FULL_SESSIONS * max));
            count = Math.max(count, (long) Math.ceil((double) messages * overWeight / weight));
        }
        return count;
    }

    /** Returns the maximum backlog of one absent session. */
    private long maxMessages() {
        return maxMessages(totals.definition());
    }

    private static long maxMessages(QueueDefinition definition) {
        return Math.min(Integer.MAX_VALUE, Math.max(MAX_ABSENT_MESSAGES, definition.maxMessages()));
    }

    private static int dropCount(Run first, long overMessages, long overBytes) {
        return overMessages > 0 || overBytes > 0 ? AvailableMessages.countToFree(first, overMessages, overBytes) : 0;
    }

    /**
     * Returns by how much one session must shrink: not below its equal share, and no more than the sum's excess. The
     * result is 0 or negative if it need not shrink.
     */
    private long excessOverShare(long own, long sum, long allowed) {
        return Math.min(sum - allowed, own - allowed / absentCount);
    }

    StateHeap heap() {
        return StateHeap.ofSubscriptions(wildcards.heapBytes() + wildcardBytes)
                .plus(StateHeap.ofBacklog((long) POOLED_HEAP_BYTES * pool.shareCount() + absent.heapBytes()));
    }

    void verify(Collection<TopicMessageList> lists) {
        List<Run> runs = new ArrayList<>();
        List<Run> ofAbsent = new ArrayList<>();
        List<AbsentBacklog.Load> loads = new ArrayList<>();
        long filterCount = 0;
        for (TopicMessageList list : lists) {
            if (list.session != null) {
                loads.add(list.isAbsent() ? list.session.load(list.ready) : AbsentBacklog.Load.NONE);
                filterCount += list.session.filterCount();
                list.ready.forEach(chunk -> true, (list.isAbsent() ? ofAbsent : runs)::add);
            }
        }
        absent.verify(loads);
        runs.addAll(ofAbsent);
        pool.verify(runs.stream().filter(SessionMarks::isPooled).toList());
        Check.same(filterCount, routes.size(), "filters of sessions");
        Check.same(lists.stream().filter(TopicMessageList::isAbsent).count(), absentCount, "absent sessions");
        Check.same(ofAbsent.stream().mapToLong(Run::count).sum(), absentMessages, "messages of absent sessions");
        Check.same(
                ofAbsent.stream().mapToLong(SessionMessageList::weight).sum(),
                absentWeight,
                "bytes of absent sessions");
    }

    void write(StateWriter out) {
        out.varint(allowedBytes);
        if (out.has(FormatFeature.ABSENT_SESSIONS_FIRST)) {
            absent.write(out);
        }
    }

    void read(StateReader in) {
        setAllowedBytes(in.varint());
        if (in.has(FormatFeature.ABSENT_SESSIONS_FIRST)) {
            absent.read(in);
        }
    }
}
