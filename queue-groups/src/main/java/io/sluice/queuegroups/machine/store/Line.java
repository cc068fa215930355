package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import it.unimi.dsi.fastutil.longs.Long2IntAVLTreeMap;
import it.unimi.dsi.fastutil.longs.Long2IntSortedMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Messages that several readers get in the same order. Each is held once, whatever the number of readers.
 *
 * <p>A reader is a place: the position of the first message that it has not read. What lies before all places is
 * released in steps, see {@link #trim}.
 *
 * <p><em>Invariants:</em> exactly the messages from {@code front} on are held. No place lies before it: readers from
 * which messages were dropped stand at the front, even if they do not know it yet.
 */
public final class Line {
    private static final RunDeque.Rewriter UNCHANGED = (run, kept) -> kept.accept(run);

    private final Storage storage;
    /** By end position. The first one may begin before the front. */
    private final TreeMap<Long, Chunk> sealed = new TreeMap<>();

    private final ArrayList<Run> tail = new ArrayList<>(2);
    /** Position to number of readers. */
    private final Long2IntAVLTreeMap places = new Long2IntAVLTreeMap();

    private final LineCursor first = new LineCursor(this);
    private long front;
    private long end;
    private long added;
    private long released;
    private long bytes;
    private int edits;

    /** At most the earliest fixed expiry in a chunk or the tail. It only saves searches, so it is not stored. */
    private long minExpiryMs;

    private int chunkRuns = RunDeque.CHUNK_RUNS;

    /** Readers get nothing from here on. It follows from the open transactions, so it is not stored. */
    long unstableFrom = Long.MAX_VALUE;

    /** @param position from which on it gets messages */
    public Line(Storage storage, long position) {
        this.storage = storage;
        this.front = position;
        this.end = position;
    }

    /** For one in which runs are looked up in any order: fewer of them are decoded to find one. */
    public void sealEvery(int runs) {
        chunkRuns = runs;
    }

    /** Messages held. */
    public long messages() {
        return added - released;
    }

    /** Bytes of the messages held. */
    public long bytes() {
        return bytes;
    }

    /** Messages that it got since it exists. */
    long added() {
        return added;
    }

    /** Messages that it released since it exists. */
    long released() {
        return released;
    }

    /** No message before this position is held. */
    public long front() {
        return front;
    }

    /** Position behind the last message. */
    public long end() {
        return end;
    }

    public StableView stable() {
        return new StableView(this);
    }

    /** Changes when runs were replaced by others. */
    int edits() {
        return edits;
    }

    public boolean hasReaders() {
        return !places.isEmpty();
    }

    /** Adds messages behind all others. */
    public void add(Run run) {
        hold(run);
        end = run.endPosition();
        tail.add(run);
        if (tail.size() >= chunkRuns) {
            sealed.put(end, Chunk.seal(tail));
            tail.clear();
        }
    }

    private void hold(Run run) {
        storage.hold(run);
        added += run.count();
        bytes += run.bytes();
        minExpiryMs = Math.min(minExpiryMs, run.expiryMs());
    }

    /** Adds runs that lie before all that it holds. It must have no readers. */
    void prepend(List<Run> runs) {
        edits++;
        // The front moves back, so what was released must go from the first part.
        if (sealed.isEmpty()) {
            tail.replaceAll(this::live);
        } else {
            sealed.put(
                    sealed.firstKey(),
                    Chunk.seal(rewritten(sealed.firstEntry().getValue().runList(), UNCHANGED)));
        }
        runs.forEach(this::hold);
        Chunk chunk = Chunk.seal(runs);
        sealed.put(chunk.endPosition(), chunk);
        front = chunk.startPosition();
        end = Math.max(end, chunk.endPosition());
    }

    void enter(long position) {
        places.addTo(Math.max(position, front), 1);
    }

    void leave(long position) {
        long place = Math.max(position, front);
        if (places.addTo(place, -1) == 1) {
            places.remove(place);
        }
    }

    void move(long from, long to) {
        enter(to);
        leave(from);
    }

    /** Up to where no reader needs anything. */
    private long needed() {
        return places.isEmpty() ? end : places.firstLongKey();
    }

    /** Whether {@link #trim} has something to do. */
    public boolean hasRead() {
        return front < needed();
    }

    /** Releases what all readers have read, as far as the budget goes. */
    public void trim(WorkBudget budget) {
        while (hasRead() && budget.take(1)) {
            release(needed(), Integer.MAX_VALUE);
        }
    }

    /** The oldest messages, null where there are none. */
    public @Nullable Run first() {
        Run stored = first.at(front);
        return stored == null ? null : live(stored);
    }

    /** Releases some of the oldest messages whether or not they were read. @return how many a reader had not read */
    public int drop(int most) {
        boolean unread = !hasRead();
        int count = release(unread ? end : needed(), most);
        raisePlaces();
        return unread ? count : 0;
    }

    private void raisePlaces() {
        while (!places.isEmpty() && places.firstLongKey() < front) {
            places.addTo(front, places.remove(places.firstLongKey()));
        }
    }

    /** An empty line without readers takes over runs that its storage holds already, and that lie before its end. */
    public void inherit(RunDeque runs) {
        runs.forEachChunk(chunk -> {
            front = Math.min(front, chunk.startPosition());
            sealed.put(chunk.endPosition(), chunk);
        });
        added += runs.messages();
        bytes += runs.bytes();
    }

    /** Removes the messages before the position, which its storage goes on holding. Decodes two chunks at most. */
    public RunDeque takeBefore(long position) {
        RunDeque taken = new RunDeque();
        Consumer<Run> cut = run -> {
            long from = Math.max(front, run.position());
            long count = Math.min(position, run.endPosition()) - from;
            if (count > 0) {
                taken.add(run.part((int) (from - run.position()), (int) count));
            }
        };
        for (Chunk chunk : sealed.values()) {
            if (chunk.startPosition() >= front && chunk.endPosition() <= position) {
                taken.add(chunk);
            } else if (chunk.startPosition() < position) {
                chunk.forEach(cut);
            }
        }
        tail.forEach(cut);
        front = Math.max(front, position);
        released += taken.messages();
        bytes -= taken.bytes();
        sealed.headMap(front, true).clear();
        tail.removeIf(run -> run.endPosition() <= front);
        raisePlaces();
        return taken;
    }

    /** The messages from a reader's place on, held once more. Those that no other reader needs leave the line. */
    RunDeque takeUnread(long position) {
        long place = Math.max(position, front);
        boolean isLast = place == needed() && places.get(place) == 1;
        Long2IntSortedMap ahead = places.tailMap(place + 1);
        long othersPlace = ahead.isEmpty() ? end : ahead.firstLongKey();
        RunDeque taken = isLast ? takeBefore(othersPlace) : new RunDeque();
        // The line may not have released yet what all have read.
        for (Run run = taken.peek(); run != null && run.position() < place; run = taken.peek()) {
            storage.release(taken.take((int) Math.min(run.count(), place - run.position())));
        }
        visit(place, run -> {
            int read = (int) Math.max(0, place - run.position());
            Run unread = run.part(read, run.count() - read);
            storage.hold(unread);
            taken.add(unread);
            return true;
        });
        return taken;
    }

    /** From where on {@link #takeUnread} visits runs, since other readers need them too. */
    long sharedFrom(long position) {
        long place = Math.max(position, front);
        Long2IntSortedMap ahead = places.tailMap(place + 1);
        long othersPlace = ahead.isEmpty() ? end : ahead.firstLongKey();
        return place == needed() && places.get(place) == 1 ? othersPlace : place;
    }

    /** Adds runs that its storage holds already, by position. A reader gets only those behind its place. */
    public void merge(RunDeque runs, List<LineReader> readers) {
        readers.forEach(LineReader::catchUp);
        Long2IntAVLTreeMap formerPlaces = places.clone();
        long formerFront = front;
        RunDeque own = takeBefore(end);
        released -= own.messages();
        added = released;
        front = formerFront;
        places.clear();
        places.putAll(formerPlaces);
        edits++;
        minExpiryMs = Math.min(minExpiryMs, runs.minExpiryMs());
        inherit(RunDeque.union(own, runs, storage::release));
        readers.forEach(LineReader::recount);
    }

    /** Messages from a position on that is not before the front. */
    public long countFrom(long position) {
        if (end - front == messages()) {
            return end - position;
        }
        ToLongFunction<Run> counted = run -> Math.max(0, run.endPosition() - Math.max(position, run.position()));
        long count = tail.stream().mapToLong(counted).sum();
        for (Chunk chunk : sealed.tailMap(position, false).values()) {
            count += chunk.startPosition() >= position
                    ? chunk.messages()
                    : chunk.runList().stream().mapToLong(counted).sum();
        }
        return count;
    }

    /** About the bytes of the messages from a position on. Decodes nothing. */
    public long bytesFrom(long position) {
        long sum = 0;
        for (Chunk chunk : sealed.tailMap(position, false).values()) {
            double part = (double) (chunk.endPosition() - position) / (chunk.endPosition() - chunk.startPosition());
            sum += (long) (chunk.bytes() * Math.min(1, part));
        }
        return sum
                + tail.stream()
                        .filter(run -> run.endPosition() > position)
                        .mapToLong(Run::bytes)
                        .sum();
    }

    /** Messages that some reader has yet to read. */
    public long unreadCount() {
        return countFrom(needed());
    }

    /** Position of the first message that entered at that time or later, else the end. */
    public long positionAt(long timeMs) {
        long low = front;
        long high = end;
        LineCursor cursor = new LineCursor(this);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Run run = cursor.at(middle);
            if (run != null && enteredMs(run) < timeMs) {
                low = run.endPosition();
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** When the messages got their positions. */
    public static long enteredMs(Run run) {
        return Math.max(run.publishedMs(), run.readyMs());
    }

    /** Releases messages of the first run, those before {@code limit} only. */
    private int release(long limit, int most) {
        Run stored = first.at(front);
        if (stored == null || stored.position() >= limit) {
            front = limit;
            return 0;
        }
        Run rest = live(stored);
        int count = (int) Math.min(Math.min(most, rest.count()), limit - rest.position());
        Run part = stored.part(rest.ordinal() - stored.ordinal(), count);
        storage.release(part);
        released += count;
        bytes -= part.bytes();
        front = part.endPosition();
        while (!sealed.isEmpty() && sealed.firstKey() <= front) {
            sealed.pollFirstEntry();
        }
        while (!tail.isEmpty() && tail.get(0).endPosition() <= front) {
            tail.remove(0);
        }
        return count;
    }

    /**
     * Removes expired messages from the first chunk in which an own TTL is over, or else from the tail. They count as
     * never added.
     *
     * @param readers all of the line, asked for only if there is something to tell them
     * @return how many these were, which may be none; -1 where no such part is left
     */
    public long expireSome(Ttl ttl, long nowMs, Supplier<List<LineReader>> readers) {
        if (ttl.ownEndMs(minExpiryMs) > nowMs) {
            return -1;
        }
        long before = added;
        Chunk chunk = sealed.values().stream()
                .filter(each -> ttl.ownEndMs(each.minExpiryMs()) <= nowMs)
                .findFirst()
                .orElse(null);
        if (chunk != null) {
            sealed.remove(chunk.endPosition());
            List<Run> kept = withoutExpired(chunk.runList(), ttl, nowMs, readers);
            if (!kept.isEmpty()) {
                Chunk rest = Chunk.seal(kept);
                sealed.put(rest.endPosition(), rest);
            }
            return before - added;
        }
        minExpiryMs = LongStream.concat(
                        sealed.values().stream().mapToLong(Chunk::minExpiryMs),
                        tail.stream().mapToLong(Run::expiryMs))
                .min()
                .orElse(Run.NEVER);
        if (ttl.ownEndMs(minExpiryMs) > nowMs) {
            return -1;
        }
        List<Run> kept = withoutExpired(tail, ttl, nowMs, readers);
        tail.clear();
        tail.addAll(kept);
        return before - added;
    }

    private List<Run> withoutExpired(List<Run> runs, Ttl ttl, long nowMs, Supplier<List<LineReader>> readers) {
        edits++;
        RemovedRuns removed = new RemovedRuns();
        List<Run> kept = rewritten(runs, (run, stays) -> {
            if (ttl.expired(run, nowMs)) {
                removed.add(run.position(), run.endPosition());
                storage.release(run);
                added -= run.count();
                bytes -= run.bytes();
            } else {
                stays.accept(ttl.convert(run));
            }
        });
        removed.tell(removed.count() == 0 ? List.of() : readers.get(), true);
        return kept;
    }

    /** Removes messages anywhere, and leaves the front. They count as never added; unstable ones are not missed. */
    public void remove(DropCommand drop, List<LineReader> readers) {
        edits++;
        RunThinning thinning = new RunThinning(drop, storage);
        seal(rewritten(takeAround(drop.start(), drop.end()), thinning));
        added -= thinning.removed.count();
        bytes -= thinning.removedBytes();
        thinning.removed.tell(readers, drop.start() < unstableFrom);
    }

    /** Fills gaps with those of these ordered runs that are not before the front. It must have no readers. */
    void insert(List<Run> runs) {
        List<Run> all = rewritten(runs, UNCHANGED);
        if (all.isEmpty()) {
            return;
        }
        edits++;
        all.forEach(this::hold);
        long to = all.get(all.size() - 1).endPosition();
        all.addAll(rewritten(takeAround(all.get(0).position(), to), UNCHANGED));
        all.sort(Comparator.comparingLong(Run::position));
        end = Math.max(end, to);
        seal(all);
    }

    private void seal(List<Run> runs) {
        int chunkCount = (runs.size() + chunkRuns - 1) / chunkRuns;
        for (int i = 0; i < chunkCount; i++) {
            Chunk chunk = Chunk.seal(runs.subList(runs.size() * i / chunkCount, runs.size() * (i + 1) / chunkCount));
            sealed.put(chunk.endPosition(), chunk);
        }
    }

    /** Takes out the parts that have these positions, and a small chunk before them, so that small ones merge. */
    private List<Run> takeAround(long from, long to) {
        Map.Entry<Long, Chunk> before = sealed.floorEntry(from);
        Chunk next = before != null && before.getValue().runs() < chunkRuns / 2 ? before.getValue() : chunk(from);
        List<Run> runs = new ArrayList<>();
        for (; next != null && next.startPosition() < to; next = chunk(from)) {
            sealed.remove(next.endPosition());
            next.forEach(runs::add);
        }
        if (next == null) {
            runs.addAll(tail);
            tail.clear();
        }
        return runs;
    }

    /** The part of the run that is held. */
    private Run live(Run run) {
        int gone = (int) Math.max(0, front - run.position());
        return gone == 0 ? run : run.part(gone, run.count() - gone);
    }

    /** The chunk that has the first message from the position on; null where that is in the tail. */
    @Nullable
    Chunk chunk(long position) {
        Map.Entry<Long, Chunk> entry = sealed.higherEntry(position);
        return entry == null ? null : entry.getValue();
    }

    @Nullable
    Run inTail(long position) {
        int low = 0;
        int high = tail.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (tail.get(middle).endPosition() <= position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == tail.size() ? null : tail.get(low);
    }

    /**
     * Sees the runs held from the position on, until the visitor wants no more.
     *
     * @param visitor answers whether it does
     */
    public void visit(long position, Predicate<Run> visitor) {
        LineCursor cursor = new LineCursor(this);
        Run run = cursor.at(Math.max(position, front));
        while (run != null && visitor.test(live(run))) {
            run = cursor.at(run.endPosition());
        }
    }

    /** Sees the runs held, those of unwanted chunks excepted. */
    public void forEach(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        for (Chunk chunk : sealed.values()) {
            if (wanted.test(chunk)) {
                chunk.iterator().forEachRemaining(run -> visit(run, visitor));
            }
        }
        tail.forEach(run -> visit(run, visitor));
    }

    private void visit(Run run, Consumer<Run> visitor) {
        if (run.endPosition() > front) {
            visitor.accept(live(run));
        }
    }

    /** Rewrites the parts that hold a run wanted; the replacements have the same positions. */
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        edits++;
        for (Map.Entry<Long, Chunk> entry : sealed.entrySet()) {
            if (wanted.test(entry.getValue())) {
                entry.setValue(Chunk.seal(rewritten(entry.getValue().runList(), rewriter)));
            }
        }
        if (tail.stream().anyMatch(wantedRun)) {
            List<Run> runs = rewritten(tail, rewriter);
            tail.clear();
            tail.addAll(runs);
        }
    }

    private List<Run> rewritten(List<Run> runs, RunDeque.Rewriter rewriter) {
        List<Run> result = new ArrayList<>(runs.size() + 1);
        runs.forEach(run -> visit(run, live -> rewriter.rewrite(live, result::add)));
        return result;
    }

    /** Hands over everything, to be released in steps. */
    public void releaseLater(PendingReleases releases) {
        RunDeque runs = new RunDeque();
        forEach(chunk -> true, runs::add);
        releases.releaseLater(runs);
    }

    /** @throws IllegalStateException when a sum is wrong, or the readers are others */
    public void verify(List<LineReader> readers) {
        long[] sums = new long[2];
        forEach(chunk -> true, run -> {
            sums[0] += run.count();
            sums[1] += run.bytes();
        });
        Check.same(sums[0], messages(), "messages of a line");
        Check.same(sums[1], bytes, "bytes of a line");
        Long2IntAVLTreeMap expected = new Long2IntAVLTreeMap();
        readers.forEach(reader -> expected.addTo(Math.max(front, reader.position()), 1));
        Check.that(expected.equals(places), "places in a line: " + places + ", but its readers are at " + expected);
    }

    /** About what its runs take in memory. */
    public long heapBytes() {
        return RunDeque.heapBytes(sealed.values(), tail.size());
    }

    public void write(StateWriter out) {
        out.varint(front);
        out.varint(end);
        out.varint(added);
        out.varint(released);
        out.varint(sealed.size());
        sealed.values().forEach(chunk -> chunk.write(out));
        RunCodec.writeAll(tail, tail.size(), out);
    }

    /** Without its readers: each enters again. */
    public static Line read(StateReader in, Storage storage) {
        Line line = new Line(storage, in.varint());
        line.end = in.varint();
        line.added = in.varint();
        line.released = in.varint();
        for (int left = in.count(); left > 0; left--) {
            Chunk chunk = Chunk.read(in);
            line.sealed.put(chunk.endPosition(), chunk);
        }
        RunCodec.readAll(in, line.tail::add);
        line.forEach(chunk -> true, run -> {
            line.bytes += run.bytes();
            storage.hold(run);
        });
        return line;
    }
}
