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
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.Paging;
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

/** The lines of a topic, one for each distinct filter and selector, and which of them a message goes to. */
public final class TopicLines {
    private static final int LINE_HEAP_BYTES = 750;

    /** A message for a few sessions costs no more than its bytes pay for. */
    private static final int FREE_SESSION_STEPS = 1_000;

    /** Null unless it is a topic of MQTT. */
    final @Nullable SessionLines sessions;

    private final TopicLine.Shared shared;
    private final Map<LineMatch, TopicLine> byFilter = new TreeMap<>(LineMatch.ORDER);
    private final StateMap<TopicLine> byId = new StateMap<>();
    private final FilterIndex<TopicLine> index;
    private final SelectorIndex selectors = new SelectorIndex();

    /** What {@link #select} found for the command being applied, by the offsets of its messages. Not state. */
    private @Nullable Int2ObjectLinkedOpenHashMap<List<TopicLine>> selected;

    /** Offsets of those among them for which the steps did not suffice. */
    private IntSet tooCostly = IntSets.EMPTY_SET;

    public TopicLines(TopicLine.Shared shared) {
        this.shared = shared;
        this.sessions = shared.sessions();
        this.index = new FilterIndex<>(shared.totals().definition().keySyntax());
    }

    /** Messages that go to the same lines. */
    public record Routed(NewRun newRun, List<TopicLine> lines) {
        /** How many of the rest fit: a message reaches all lines or none. */
        public int fitting(NewRun rest, ByteBuffer entry) {
            int fitting = rest.run().count();
            for (TopicLine line : lines) {
                fitting = Math.min(fitting, line.fitting(rest, entry));
            }
            return Math.max(0, fitting);
        }
    }

    public Collection<TopicLine> all() {
        byId.all();
        return view();
    }

    /** For those who only look. */
    public Collection<TopicLine> view() {
        return byFilter.values();
    }

    @Nullable
    TopicLine find(LineMatch match) {
        TopicLine found = byFilter.get(match);
        return found == null ? null : changing(found);
    }

    /** For those who only look. */
    @Nullable
    TopicLine peek(LineMatch match) {
        return byFilter.get(match);
    }

    /** Must be called before a line changes that was reached through a subscription. */
    public TopicLine changing(TopicLine line) {
        byId.beforeChange(line.id);
        return line;
    }

    public StateHeap heap() {
        long lineBytes = index.heapBytes();
        long backlogBytes = 0;
        for (TopicLine line : view()) {
            lineBytes +=
                    LINE_HEAP_BYTES + line.match.heapBytes() + (line.session == null ? 0 : line.session.heapBytes());
            backlogBytes += line.heapBytes();
        }
        return StateHeap.ofSubscriptions(lineBytes)
                .plus(StateHeap.ofBacklog(backlogBytes))
                .plus(sessions == null ? StateHeap.NONE : sessions.heap());
    }

    /** The lines by id, to look at. Those of sessions share their messages in a pool, and are left out. */
    public Map<Long, Pageable> pageable() {
        Map<Long, Pageable> found = new TreeMap<>();
        view().stream().filter(line -> line.session == null).forEach(line -> found.put(line.id, line.ready));
        return found;
    }

    public void page(long lineId, Paging paging) {
        TopicLine line = byId.find(lineId);
        if (line != null && line.session == null) {
            line.ready.page(paging);
        }
    }

    public long heldMessages() {
        return view().stream().mapToLong(TopicLine::messages).sum() - (sessions == null ? 0 : sessions.savedMessages());
    }

    /** By how much the bytes of all lines exceed those that are stored. */
    public long savedBytes() {
        return sessions == null ? 0 : sessions.savedBytes();
    }

    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        if (sessions != null) {
            sessions.pool().rewrite(rewriter);
        }
        all().forEach(line -> line.rewrite(wanted, wantedRun, rewriter));
    }

    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        if (sessions != null) {
            sessions.pool().forEach(visitor);
        }
        all().forEach(line -> line.forEachRun(wanted, visitor));
    }

    public void forEachAborted(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        TopicLine whole = peek(LineMatch.ALL);
        if (whole != null) {
            whole.annex.withAborted(aborted -> aborted.forEach(wanted, visitor));
        }
    }

    /** Gives up all messages: the ready ones of each line in their order, and the delayed ones. */
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        for (TopicLine line : all()) {
            ordered.accept(line.ready.takeBefore(line.ready.end()));
            line.exchangeDelayed(new DelayedRuns()).drainTo(unordered);
        }
    }

    public void verify() {
        all().forEach(line -> line.verify(shared.readers().apply(line)));
        if (sessions != null) {
            sessions.verify(view());
        }
    }

    boolean hasRoomFor(LineMatch match) {
        return match.selector().isAll() || byFilter.containsKey(match) || selectors.hasRoomFor(match.selector());
    }

    public TopicLine get(long id) {
        return byId.get(id);
    }

    /** @param id of the new one */
    TopicLine open(LineMatch match, long id) {
        LineMatch indexed = new LineMatch(match.filter(), match.selector(), selectors.choose(match.selector()));
        return add(new TopicLine(id, indexed, shared, null));
    }

    /** @param filter that people are shown */
    TopicLine openForSession(String filter, long id) {
        return add(new TopicLine(
                id,
                new LineMatch(filter, Selector.ALL),
                shared,
                new SessionLine(id, Objects.requireNonNull(sessions))));
    }

    private TopicLine add(TopicLine line) {
        byFilter.put(line.match, line);
        byId.put(line.id, line);
        if (!line.match.selector().isAll()) {
            selectors.add(line);
        } else if (line.session == null) {
            index.put(line.filter, line);
        }
        return line;
    }

    public void remove(TopicLine line) {
        byFilter.remove(line.match);
        byId.remove(line.id);
        if (!line.match.selector().isAll()) {
            selectors.remove(line);
        } else if (line.session == null) {
            index.put(line.filter, null);
        }
    }

    /** See {@code Queue.select}. */
    public List<NewRun> select(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        if (!searches()) {
            return newRuns;
        }
        Int2ObjectLinkedOpenHashMap<List<TopicLine>> found =
                selected == null ? new Int2ObjectLinkedOpenHashMap<>() : selected;
        selected = found;
        List<NewRun> allowed = new ArrayList<>(newRuns.size());
        for (NewRun newRun : newRuns) {
            int count = 0;
            int before = -1;
            for (int at = newRun.offset(); count < newRun.run().count() && budget.allowsMore(); count++) {
                found.put(at, count > 0 && goAlike(entry, before, at) ? found.get(before) : search(entry, at, budget));
                before = at;
                at += MessageFormat.sizeBytes(entry, at);
            }
            if (count > 0) {
                allowed.add(newRun.part(entry, count, true));
            }
        }
        return allowed;
    }

    private boolean searches() {
        return !selectors.isEmpty() || sessions != null && sessions.hasFilters();
    }

    /** The lines of selectors and of sessions. @param budget null if nobody pays */
    private List<TopicLine> search(ByteBuffer entry, int at, @Nullable RoutingBudget budget) {
        List<TopicLine> found = new ArrayList<>(2);
        if (!selectors.isEmpty()) {
            SelectorIndex.Matches matches =
                    selectors.match(entry, at, shared.context().nowMs());
            found.addAll(matches.lines);
            if (budget != null) {
                budget.spend(matches.steps(), matches.overrunCount());
            }
            if (budget != null && matches.isIncomplete()) {
                tooCostly = new IntLinkedOpenHashSet(tooCostly);
                tooCostly.add(at);
            }
        }
        if (sessions != null && sessions.hasFilters()) {
            int steps = sessions.match(entry, at, byId::get, found);
            if (budget != null) {
                // With one step at least, the end of the command forgets the result.
                budget.spend(Math.max(1, steps - FREE_SESSION_STEPS));
            }
        }
        return found;
    }

    /** Whether two neighbours go to the same lines, as far as that is known without a search. */
    private boolean goAlike(ByteBuffer entry, int first, int second) {
        return selectors.isEmpty()
                && haveSameKey(entry, first, second)
                && (sessions == null || Retain.hasQos0(entry, first) == Retain.hasQos0(entry, second));
    }

    /** At the end of a command. */
    public void forgetSelected() {
        selected = null;
        tooCostly = IntSets.EMPTY_SET;
    }

    public IntSet tooCostly() {
        return tooCostly;
    }

    /** Divides messages where those that follow go to other lines. */
    public List<Routed> route(List<NewRun> newRuns, ByteBuffer entry) {
        List<Routed> routed = new ArrayList<>(newRuns.size());
        boolean byKey = shared.totals().definition().keySyntax() != KeySyntax.DOTS
                || byFilter.size() > 1
                || !byFilter.isEmpty() && !byFilter.containsKey(LineMatch.ALL);
        for (NewRun newRun : newRuns) {
            if (byKey) {
                route(newRun, entry, routed);
            } else {
                routed.add(new Routed(newRun, subscribed(new ArrayList<>(byFilter.values()))));
            }
        }
        return routed;
    }

    private void route(NewRun newRun, ByteBuffer entry, List<Routed> routed) {
        int at = newRun.offset();
        NewRun rest = newRun;
        List<TopicLine> lines = linesOf(entry, at);
        int same = 1;
        for (int i = 1; i < newRun.run().count(); i++) {
            int before = at;
            at += MessageFormat.sizeBytes(entry, at);
            List<TopicLine> next = goAlike(entry, before, at) ? lines : linesOf(entry, at);
            if (!next.equals(lines)) {
                routed.add(new Routed(rest.part(entry, same, true), lines));
                rest = rest.part(entry, same, false);
                lines = next;
                same = 0;
            }
            same++;
        }
        routed.add(new Routed(rest, lines));
    }

    /** For neighbours. A device sends many messages under one key. */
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

    private List<TopicLine> linesOf(ByteBuffer entry, int message) {
        List<TopicLine> found = new ArrayList<>(2);
        int key = message + MessageFormat.FIXED_BYTES + 2;
        int end = message + MessageFormat.sizeBytes(entry, message);
        boolean hasKey = (MessageFormat.flags(entry, message) & MessageFormat.HAS_KEY) != 0 && key <= end;
        int keyEnd = hasKey ? Math.min(end, key + (entry.getShort(key - 2) & 0xFFFF)) : key;
        index.match(entry, key, keyEnd, found);
        if (searches()) {
            List<TopicLine> known = selected == null ? null : selected.get(message);
            found.addAll(known == null ? search(entry, message, null) : known);
        }
        return subscribed(found);
    }

    /** A line outlives its last subscription while it has delayed messages. It neither takes nor refuses new ones. */
    private List<TopicLine> subscribed(List<TopicLine> lines) {
        lines.forEach(this::changing);
        lines.removeIf(line -> !line.takesMessages());
        return lines;
    }

    public void write(StateWriter out) {
        if (!out.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            out.varint(byFilter.size());
        }
        writeEach(out, TopicLine::write);
        if (sessions != null && out.has(FormatFeature.SESSION_LINES)) {
            sessions.write(out);
        }
    }

    /** From format version 3 on: their number, then each by id, in steps. Before: each by filter, at once. */
    void writeEach(StateWriter out, BiConsumer<TopicLine, StateWriter> encoder) {
        if (out.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            byId.write(out, encoder);
        } else {
            view().forEach(line -> encoder.accept(line, out));
        }
    }

    /** Reads what {@link #writeEach} wrote about lines that exist. */
    void readEach(StateReader in, Consumer<TopicLine> decoder) {
        if (in.has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            Check.same(byId.size(), in.count(), "lines of a topic");
        }
        (in.has(FormatFeature.STEPWISE_TOPIC_LINES) ? byId.all() : view()).forEach(decoder);
    }

    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            add(TopicLine.read(in, shared));
        }
        if (sessions != null && in.has(FormatFeature.SESSION_LINES)) {
            sessions.read(in);
        }
    }
}
