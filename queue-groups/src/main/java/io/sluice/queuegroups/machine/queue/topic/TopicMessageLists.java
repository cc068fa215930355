package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Retain;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.machine.queue.keyed.FilterIndex;
import io.sluice.queuegroups.machine.queue.keyed.StateUpdate;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.PageReplacement;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import it.unimi.dsi.fastutil.ints.IntLinkedOpenHashSet;
import it.unimi.dsi.fastutil.ints.IntSet;
import it.unimi.dsi.fastutil.ints.IntSets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the message lists of one {@code TopicQueue}, and finds the lists that each new message matches.
 * {@code TopicIntake} then adds the message to them.
 *
 * <p>Each list has a distinct {@link ListMatch}. Three indexes find the lists of a message: a {@link FilterIndex} for
 * plain filters, a {@link SelectorIndex} for selectors, and {@link SessionMessageLists} for MQTT sessions.
 * {@link #select} charges the search of the last two to the command's {@link RoutingBudget}.
 */
public final class TopicMessageLists {
    private static final int LIST_HEAP_BYTES = 750;

    /**
     * So many steps of each message's search for sessions are not charged. The tenant already pays for the message's
     * bytes, which covers the delivery to a few sessions.
     */
    private static final int FREE_SESSION_STEPS = 1_000;

    /** Null unless it is an MQTT topic. */
    final @Nullable SessionMessageLists sessions;

    private final TopicMessageList.Shared shared;
    private final Map<ListMatch, TopicMessageList> byMatch = new TreeMap<>(ListMatch.ORDER);
    private final StateMap<TopicMessageList> byId = new StateMap<>();
    private final FilterIndex<TopicMessageList> filterIndex;
    private final SelectorIndex selectors = new SelectorIndex();

    /** The private lists without a selector; null while there is none. */
    private @Nullable PrivateListIndex privateLists;

    /**
     * The lists that {@link #select} found for the command being applied, by the byte offset of each message in the
     * entry; null if it has not searched. Not replicated state.
     */
    private @Nullable Int2ObjectLinkedOpenHashMap<List<TopicMessageList>> selected;

    /** The byte offsets of the messages whose search ran out of steps before it had evaluated all selectors. */
    private IntSet tooCostlyOffsets = IntSets.EMPTY_SET;

    public TopicMessageLists(TopicMessageList.Shared shared) {
        this.shared = shared;
        this.sessions = shared.sessions();
        this.filterIndex = new FilterIndex<>(shared.totals().definition().keySyntax());
    }

    /** Adjacent messages that go to the same lists. */
    public record Routed(NewRun newRun, List<TopicMessageList> lists) {
        /**
         * Frees capacity in each list as {@link ListCapacity#freeCapacityForRun} does, which changes replicated state.
         * Returns how many messages from the start of {@code rest} then fit into every list. A message reaches all of
         * its lists or none.
         */
        public int freeCapacityFor(NewRun rest, ByteBuffer entry) {
            int fitting = rest.run().count();
            for (TopicMessageList list : lists) {
                fitting = Math.min(fitting, ListCapacity.freeCapacityForRun(list, rest, entry));
            }
            return Math.max(0, fitting);
        }
    }

    /** Returns all lists for a caller that may change them. A running snapshot capture encodes them first. */
    public Collection<TopicMessageList> allForChange() {
        byId.all();
        return readOnly();
    }

    /** Returns all lists for a caller that does not change them. */
    public Collection<TopicMessageList> readOnly() {
        return byMatch.values();
    }

    /** Returns the list with this match, or null, after {@link #beforeChange}. */
    @Nullable
    TopicMessageList findForChange(ListMatch match) {
        TopicMessageList found = byMatch.get(match);
        return found == null ? null : beforeChange(found);
    }

    /** Returns the list with this match, or null, for a caller that does not change it. */
    @Nullable
    TopicMessageList findReadOnly(ListMatch match) {
        return byMatch.get(match);
    }

    /** Returns the range of a stream with {@code evictAcked}, or null. The caller must not change it. */
    public @Nullable AckedRange ackedRange() {
        TopicMessageList unfiltered = findReadOnly(ListMatch.ALL);
        return unfiltered == null ? null : unfiltered.extras.acked();
    }

    /**
     * Lets a running snapshot capture encode the list before it changes, and returns the list. Must be called before
     * changing a list that was reached through a subscription.
     */
    public TopicMessageList beforeChange(TopicMessageList list) {
        byId.beforeChange(list.id);
        return list;
    }

    public StateHeap heap() {
        long listBytes = filterIndex.heapBytes() + (privateLists == null ? 0 : privateLists.heapBytes());
        long backlogBytes = 0;
        for (TopicMessageList list : readOnly()) {
            listBytes +=
                    LIST_HEAP_BYTES + list.match.heapBytes() + (list.session == null ? 0 : list.session.heapBytes());
            backlogBytes += list.heapBytes();
        }
        return StateHeap.ofSubscriptions(listBytes)
                .plus(StateHeap.ofBacklog(backlogBytes))
                .plus(sessions == null ? StateHeap.NONE : sessions.heap());
    }

    /**
     * Returns the lists whose old runs can move into index pages, by id, for reading only. The lists of sessions are
     * left out, since they share their messages in a pool.
     */
    public Map<Long, Pageable> pageable() {
        Map<Long, Pageable> found = new TreeMap<>();
        readOnly().stream().filter(list -> list.session == null).forEach(list -> found.put(list.id, list.ready));
        return found;
    }

    /** Moves old runs of a list into an index page. Does nothing if the list is gone or belongs to a session. */
    public void applyPage(long listId, PageReplacement replacement) {
        TopicMessageList list = byId.find(listId);
        if (list != null && list.session == null) {
            list.ready.applyPage(replacement);
        }
    }

    /** Returns the number of messages in all lists. A message in the pool of the sessions counts once. */
    public long storedMessages() {
        return readOnly().stream().mapToLong(TopicMessageList::messages).sum()
                - (sessions == null ? 0 : sessions.savedMessages());
    }

    /** Returns by how much the bytes of all lists exceed the stored bytes, because sessions share pooled messages. */
    public long savedBytes() {
        return sessions == null ? 0 : sessions.savedBytes();
    }

    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        if (sessions != null) {
            sessions.pool().rewrite(rewriter);
        }
        allForChange().forEach(list -> list.rewrite(wanted, wantedRun, rewriter));
    }

    /**
     * Visits the ready and delayed runs of all lists, and each pooled run once. Aborted records are not visited.
     *
     * @param wanted selects the chunks to decode
     */
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        if (sessions != null) {
            sessions.pool().forEach(visitor);
        }
        allForChange().forEach(list -> list.forEachRun(wanted, visitor));
    }

    /** Visits the stream's {@link AbortedRecords}, in the chunks that {@code wanted} selects. */
    public void forEachAborted(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        TopicMessageList unfiltered = findReadOnly(ListMatch.ALL);
        if (unfiltered != null) {
            unfiltered.extras.withAborted(aborted -> aborted.forEach(wanted, visitor));
        }
    }

    /**
     * Removes all ready and delayed messages, for a change of the queue type. {@code ordered} receives the ready runs
     * of each list, {@code unordered} the delayed ones. The receivers take over their storage references.
     */
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        for (TopicMessageList list : allForChange()) {
            ordered.accept(list.ready.takeBefore(list.ready.end()));
            list.swapDelayed(new DelayedRuns()).drainTo(unordered);
        }
    }

    public void verify() {
        allForChange().forEach(list -> list.verify(shared.cursors().apply(list)));
        if (sessions != null) {
            sessions.verify(readOnly());
        }
    }

    /**
     * Returns whether a list with this match exists or may be opened. Only the number of lists with unindexed selectors
     * is limited; see {@link SelectorIndex}.
     */
    boolean hasCapacityFor(ListMatch match) {
        return match.selector().isAll() || byMatch.containsKey(match) || selectors.hasCapacityFor(match.selector());
    }

    public boolean contains(long id) {
        return byId.find(id) != null;
    }

    /** Returns the list with this id, which must exist, for a caller that may change it. */
    public TopicMessageList get(long id) {
        return byId.get(id);
    }

    /**
     * Opens a list with the given id, without checking {@link #hasCapacityFor}. No list with this match may exist yet.
     */
    TopicMessageList open(ListMatch match, long id) {
        ListMatch indexed = match.withIndexedBy(selectors.chooseEquality(match.selector()));
        return add(new TopicMessageList(id, indexed, shared, null));
    }

    /**
     * Opens the list of an MQTT session.
     *
     * @param filter only shown to operators; the session's own filters decide which messages the list gets
     */
    TopicMessageList openForSession(String filter, long id) {
        return add(new TopicMessageList(
                id,
                new ListMatch(filter, Selector.ALL),
                shared,
                new SessionMessageList(id, Objects.requireNonNull(sessions))));
    }

    private TopicMessageList add(TopicMessageList list) {
        byMatch.put(list.match, list);
        byId.put(list.id, list);
        if (!list.match.selector().isAll()) {
            selectors.add(list);
        } else if (list.match.isPrivate()) {
            privateLists = privateLists == null
                    ? new PrivateListIndex(list.definition().keySyntax())
                    : privateLists;
            privateLists.add(list);
        } else if (list.session == null) {
            filterIndex.put(list.filter, list);
        }
        return list;
    }

    public void remove(TopicMessageList list) {
        byMatch.remove(list.match);
        byId.remove(list.id);
        if (!list.match.selector().isAll()) {
            selectors.remove(list);
        } else if (privateLists != null && list.match.isPrivate()) {
            privateLists.remove(list);
            privateLists = privateLists.isEmpty() ? null : privateLists;
        } else if (list.session == null) {
            filterIndex.put(list.filter, null);
        }
    }

    /**
     * Searches the lists of selectors and sessions for each message while the budget lasts, and caches the results for
     * {@link #route}. Returns the messages that were searched before the budget ran out. If the topic has no such
     * lists, it returns all messages and charges nothing. See {@code Queue.prepareRouting}.
     */
    public List<NewRun> select(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        if (!needsSearch()) {
            return newRuns;
        }
        Int2ObjectLinkedOpenHashMap<List<TopicMessageList>> found =
                selected == null ? new Int2ObjectLinkedOpenHashMap<>() : selected;
        selected = found;
        List<NewRun> allowed = new ArrayList<>(newRuns.size());
        for (NewRun newRun : newRuns) {
            int count = 0;
            int before = -1;
            for (int at = newRun.offset(); count < newRun.run().count() && budget.tryContinue(); count++) {
                found.put(
                        at,
                        count > 0 && haveSameLists(entry, before, at) ? found.get(before) : search(entry, at, budget));
                before = at;
                at += MessageFormat.sizeBytes(entry, at);
            }
            if (count > 0) {
                allowed.add(newRun.part(entry, count, true));
            }
        }
        return allowed;
    }

    /** Returns whether routing needs a search that is charged to the {@link RoutingBudget}. */
    public boolean needsSearch() {
        return !selectors.isEmpty() || sessions != null && sessions.hasFilters();
    }

    /**
     * Returns the lists of selectors and of sessions that match the message at this byte offset. A charged search that
     * runs out of steps adds the offset to {@link #tooCostlyOffsets()}.
     *
     * @param budget null if the search is not charged
     */
    private List<TopicMessageList> search(ByteBuffer entry, int at, @Nullable RoutingBudget budget) {
        List<TopicMessageList> found = new ArrayList<>(2);
        if (!selectors.isEmpty()) {
            SelectorIndex.Matches matches =
                    selectors.match(entry, at, shared.context().nowMs());
            found.addAll(matches.lists);
            if (budget != null) {
                budget.spend(matches.steps(), matches.overrunCount());
            }
            if (budget != null && matches.isIncomplete()) {
                tooCostlyOffsets = new IntLinkedOpenHashSet(tooCostlyOffsets);
                tooCostlyOffsets.add(at);
            }
        }
        if (sessions != null && sessions.hasFilters()) {
            int steps = sessions.match(entry, at, byId::get, found);
            if (budget != null) {
                // At least one step is charged, since only then does the end of the command clear the cached result.
                budget.spend(Math.max(1, steps - FREE_SESSION_STEPS));
            }
        }
        return found;
    }

    /** Returns true if two adjacent messages are known to go to the same lists without a search. */
    private boolean haveSameLists(ByteBuffer entry, int first, int second) {
        return selectors.isEmpty()
                && haveSameKey(entry, first, second)
                && (sessions == null || Retain.hasQos0(entry, first) == Retain.hasQos0(entry, second));
    }

    /** Clears the results of {@link #select}, at the end of a command. */
    public void clearSelected() {
        selected = null;
        tooCostlyOffsets = IntSets.EMPTY_SET;
    }

    /**
     * Returns the byte offsets of the messages for which {@link #select} could not evaluate all selectors. The topic
     * rejects these messages.
     */
    public IntSet tooCostlyOffsets() {
        return tooCostlyOffsets;
    }

    /**
     * Returns the messages with their lists, which the caller may change. Splits a run wherever the next message goes
     * to other lists. A message that matches no list is returned with none. Messages that {@link #select} has not
     * covered are searched without a charge.
     */
    public List<Routed> route(List<NewRun> newRuns, ByteBuffer entry) {
        List<Routed> routed = new ArrayList<>(newRuns.size());
        boolean byKey = shared.totals().definition().keySyntax() != KeySyntax.DOTS
                || byMatch.size() > 1
                || !byMatch.isEmpty() && !byMatch.containsKey(ListMatch.ALL);
        for (NewRun newRun : newRuns) {
            if (byKey) {
                route(newRun, entry, routed);
            } else {
                routed.add(new Routed(newRun, retainAccepting(new ArrayList<>(byMatch.values()))));
            }
        }
        return routed;
    }

    private void route(NewRun newRun, ByteBuffer entry, List<Routed> routed) {
        int at = newRun.offset();
        NewRun rest = newRun;
        List<TopicMessageList> lists = listsOf(entry, at);
        int same = 1;
        for (int i = 1; i < newRun.run().count(); i++) {
            int before = at;
            at += MessageFormat.sizeBytes(entry, at);
            List<TopicMessageList> next = haveSameLists(entry, before, at) ? lists : listsOf(entry, at);
            if (!next.equals(lists)) {
                routed.add(new Routed(rest.part(entry, same, true), lists));
                rest = rest.part(entry, same, false);
                lists = next;
                same = 0;
            }
            same++;
        }
        routed.add(new Routed(rest, lists));
    }

    /**
     * Returns whether two adjacent messages have the same key. That is common, since a device publishes under one key.
     * Returns false if either has no key.
     */
    private static boolean haveSameKey(ByteBuffer entry, int first, int second) {
        if ((MessageFormat.flags(entry, first) & MessageFormat.flags(entry, second) & MessageFormat.HAS_KEY) == 0) {
            return false;
        }
        int size = Math.min(second - first, MessageFormat.sizeBytes(entry, second));
        int at = MessageFormat.FIXED_BYTES;
        int end = at + 2 + (at + 2 <= size ? StateUpdate.keyBytes(entry, first) : 0);
        while (at < Math.min(end, size) && entry.get(first + at) == entry.get(second + at)) {
            at++;
        }
        return at == end;
    }

    /** Returns the lists that match and accept the message at this byte offset. */
    private List<TopicMessageList> listsOf(ByteBuffer entry, int messageOffset) {
        List<TopicMessageList> found = new ArrayList<>(2);
        int key = messageOffset + MessageFormat.FIXED_BYTES + 2;
        int end = messageOffset + MessageFormat.sizeBytes(entry, messageOffset);
        boolean hasKey = (MessageFormat.flags(entry, messageOffset) & MessageFormat.HAS_KEY) != 0 && key <= end;
        int keyEnd = hasKey ? Math.min(end, key + (entry.getShort(key - 2) & 0xFFFF)) : key;
        filterIndex.match(entry, key, keyEnd, found);
        if (privateLists != null) {
            privateLists.match(entry, key, keyEnd, found);
        }
        if (needsSearch()) {
            List<TopicMessageList> cached = selected == null ? null : selected.get(messageOffset);
            found.addAll(cached == null ? search(entry, messageOffset, null) : cached);
        }
        return retainAccepting(found);
    }

    /**
     * Removes from {@code lists} those that accept no messages, and prepares the others for a change. A list outlives
     * its last subscription while it has delayed messages, but then it neither accepts nor refuses new ones.
     */
    private List<TopicMessageList> retainAccepting(List<TopicMessageList> lists) {
        lists.forEach(this::beforeChange);
        lists.removeIf(list -> !list.acceptsMessages());
        return lists;
    }

    public void write(StateWriter out) {
        if (!out.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            out.varint(byMatch.size());
        }
        writeEach(out, TopicMessageList::write);
        if (sessions != null && out.has(FormatFeature.SESSION_LINES)) {
            sessions.write(out);
        }
    }

    /**
     * Encodes each list. From format version 3 on, it writes their number and then the lists by id, in steps. Earlier
     * versions have the lists in the order of their filters, all written at once.
     */
    void writeEach(StateWriter out, BiConsumer<TopicMessageList, StateWriter> encoder) {
        if (out.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            byId.write(out, encoder);
        } else {
            readOnly().forEach(list -> encoder.accept(list, out));
        }
    }

    /** Reads what {@link #writeEach} wrote about lists that already exist. */
    void readEach(StateReader in, Consumer<TopicMessageList> decoder) {
        if (in.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            Check.same(byId.size(), in.count(), "message lists of a topic");
        }
        (in.has(FormatFeature.STEPWISE_TOPIC_LINES) ? byId.all() : readOnly()).forEach(decoder);
    }

    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            add(TopicMessageList.read(in, shared));
        }
        if (sessions != null && in.has(FormatFeature.SESSION_LINES)) {
            sessions.read(in);
        }
    }
}
