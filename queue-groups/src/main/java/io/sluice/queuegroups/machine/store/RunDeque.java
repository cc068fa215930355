package io.sluice.queuegroups.machine.store;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A first-in, first-out queue of runs that takes little heap for each run. It stores the ready messages of a work queue
 * or lane, delayed messages, outboxes and pending releases.
 *
 * <p>Runs are appended to the <em>tail</em>, which is sealed into a {@link Chunk} when it is full. They are taken from
 * the <em>head</em>, which is here a list of the oldest runs, refilled from the first chunk. Which runs are in the
 * head, the chunks and the tail is replicated state. A deque does not acquire or release messages in a {@link Storage};
 * its owner does.
 *
 * <p><em>Invariants:</em> {@code messages} and {@code bytes} are the sums over all runs. {@code minExpiryMs} is at most
 * the earliest {@link Run#expiryMs}, and {@code minTtlFromMs} is at most the earliest {@link Run#ttlFromMs}.
 */
public final class RunDeque implements ReadyRuns, Pageable {
    /**
     * The default number of runs in a chunk: enough to make its overhead small, and few enough to rewrite it quickly.
     */
    public static final int CHUNK_RUNS = 512;
    /** The estimated heap of a decoded run. */
    static final int RUN_HEAP_BYTES = 100;

    /** Moving a chunk into the head adds about as much heap as this many decoded runs. */
    private static final int DECODING_COST_RUNS = 40;

    private RunList head = new RunList();
    private ArrayDeque<Chunk> sealed = new ArrayDeque<>(2);
    private RunList tail = new RunList();
    private long messages;
    private long bytes;
    private long overheadBytes;
    private long minExpiryMs = Run.NEVER;
    private long minTtlFromMs = Run.NEVER;
    private int chunkRuns = CHUNK_RUNS;

    /** Sets the number of runs in a chunk. Small chunks suit many short deques, which then keep fewer runs decoded. */
    void sealEvery(int runs) {
        chunkRuns = runs;
    }

    @Override
    public long messages() {
        return messages;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long overheadBytes() {
        return overheadBytes;
    }

    long minExpiryMs() {
        return minExpiryMs;
    }

    long minTtlFromMs() {
        return minTtlFromMs;
    }

    @Override
    public long firstExpiryMs(Ttl ttl) {
        return Math.min(ttl.ownExpiryMs(minExpiryMs), ttl.queueExpiryMs(minTtlFromMs));
    }

    /** Appends the run, or joins it to the last run of the tail if {@link Run#canJoin} allows that. */
    @Override
    public void add(Run run) {
        addToSums(run);
        Run last = tail.last();
        if (last != null && last.canJoin(run)) {
            tail.replaceLast(last.join(run));
            return;
        }
        tail.add(run);
        if (tail.size() >= chunkRuns) {
            sealTail();
        }
    }

    private void sealTail() {
        if (!tail.isEmpty()) {
            sealed.addLast(Chunk.seal(tail));
            tail.clear();
        }
    }

    /** Returns the first run, or null if the deque is empty. Refills an empty head, which may read an index page. */
    @Override
    @Nullable
    public Run loadNext() {
        if (head.isEmpty()) {
            refill();
        }
        return head.unpackFirst();
    }

    /**
     * Returns the first run, or null if the deque is empty. Unlike {@link #loadNext}, does not refill the head. So it
     * changes no replicated state, and queries may call it.
     */
    @Nullable
    public Run first() {
        Chunk chunk = sealed.peekFirst();
        if (!head.isEmpty() || chunk == null) {
            return head.isEmpty() ? tail.firstWithoutUnpacking() : head.firstWithoutUnpacking();
        }
        return chunk.first();
    }

    @Override
    public Run take(int n) {
        Run first = loadNext();
        if (first == null) {
            throw new IllegalStateException("nothing to take");
        }
        if (n < first.count()) {
            head.replaceFirst(first.after(n));
            first = first.first(n);
        } else {
            head.removeFirst();
        }
        messages -= first.count();
        bytes -= first.bytes();
        overheadBytes -= first.overheadBytes();
        if (messages == 0) {
            minExpiryMs = Run.NEVER;
            minTtlFromMs = Run.NEVER;
        }
        return first;
    }

    @Override
    public @Nullable Run loadNextToDrop() {
        return loadNext();
    }

    @Override
    public Run drop(int n) {
        return take(n);
    }

    @Override
    public Iterable<RunDeque> lists() {
        return List.of(this);
    }

    @Override
    public void drainTo(Consumer<RunDeque> receiver) {
        receiver.accept(takeAll());
    }

    /** Appends a chunk after all other runs. */
    void add(Chunk chunk) {
        sealTail();
        sealed.addLast(chunk);
        addToSums(chunk);
    }

    /** Passes all runs to the visitor as chunks, in order. The head and the tail are passed as sealed copies. */
    void forEachChunk(Consumer<Chunk> visitor) {
        if (!head.isEmpty()) {
            visitor.accept(Chunk.seal(head));
        }
        sealed.forEach(visitor);
        if (!tail.isEmpty()) {
            visitor.accept(Chunk.seal(tail));
        }
    }

    /**
     * Moves the first chunks to another deque, as long as they are paged and end at or before the position. Moves
     * nothing if the head has runs. Reads no index page.
     */
    public void movePaged(long endPosition, RunDeque to) {
        Chunk chunk = head.isEmpty() ? sealed.peekFirst() : null;
        for (; chunk != null && chunk.isPaged() && chunk.endPosition() <= endPosition; chunk = sealed.peekFirst()) {
            to.add(sealed.removeFirst());
            messages -= chunk.messages();
            bytes -= chunk.bytes();
            overheadBytes -= chunk.overheadBytes();
        }
    }

    /** Moves all runs of another deque to the end of this one, without decoding its chunks. */
    public void append(RunDeque other) {
        RunDeque moved = other.takeAll();
        moved.head.forEach(this::add);
        if (!moved.sealed.isEmpty()) {
            sealTail();
            sealed.addAll(moved.sealed);
            recount();
        }
        moved.tail.forEach(this::add);
    }

    public boolean hasPagedRuns() {
        return sealed.stream().anyMatch(Chunk::isPaged);
    }

    /** Returns the number of runs. Decodes no chunk. */
    public long runCount() {
        return sealed.stream().mapToLong(Chunk::runs).sum() + head.size() + tail.size();
    }

    /** Moves all runs into a new deque, and leaves this one empty. */
    RunDeque takeAll() {
        RunDeque all = new RunDeque();
        all.head = head;
        all.sealed = sealed;
        all.tail = tail;
        all.messages = messages;
        all.bytes = bytes;
        all.overheadBytes = overheadBytes;
        all.minExpiryMs = minExpiryMs;
        all.minTtlFromMs = minTtlFromMs;
        head = new RunList();
        sealed = new ArrayDeque<>(2);
        tail = new RunList();
        messages = 0;
        bytes = 0;
        overheadBytes = 0;
        minExpiryMs = Run.NEVER;
        minTtlFromMs = Run.NEVER;
        return all;
    }

    /** Estimates the heap that the runs of these deques take. The result can differ between replicas. */
    public static long heapBytes(Iterable<RunDeque> deques) {
        long sum = 0;
        for (RunDeque deque : deques) {
            sum += Chunk.heapBytes(deque.sealed) + deque.head.heapBytes() + deque.tail.heapBytes();
        }
        return sum;
    }

    /**
     * Returns an upper estimate of {@link #heapBytes} that is equal on all replicas, so replicated state may use it.
     */
    public long replicatedHeapBytes() {
        return Chunk.heapBytes(sealed) + (long) RUN_HEAP_BYTES * (head.size() + tail.size());
    }

    /**
     * Estimates the additional heap that the deque takes once a consumer makes it decode its first chunk. Returns 0 if
     * the deque has no chunk.
     */
    public long decodingBytes() {
        int runs = Math.min(chunkRuns, DECODING_COST_RUNS);
        return sealed.isEmpty() ? 0 : (long) Math.max(0, runs - head.size()) * RUN_HEAP_BYTES;
    }

    /**
     * Fills the empty head from the first chunk, or else from the tail. Of a paged chunk, loads only the first part.
     */
    private void refill() {
        Chunk chunk = sealed.pollFirst();
        if (chunk != null && chunk.isPaged()) {
            List<Chunk> parts = new ArrayList<>(2);
            long start = chunk.startPosition();
            PagedRuns.of(chunk).load(part -> part.startPosition() == start, 0, parts::add);
            parts.subList(1, parts.size()).forEach(sealed::addFirst);
            chunk = parts.get(0);
        }
        if (chunk != null) {
            chunk.forEach(head::add);
        } else if (!tail.isEmpty()) {
            RunList empty = head;
            head = tail;
            tail = empty;
        }
    }

    /** Always returns 0, because a deque keeps no runs that have left it. {@link #first} has the oldest position. */
    @Override
    public long headPosition() {
        return 0;
    }

    /** Always returns {@link Long#MAX_VALUE}, because a deque has no unstable messages. */
    @Override
    public long stableEnd() {
        return Long.MAX_VALUE;
    }

    /** Returns the chunks. The runs of the head are neither in them nor in the tail, so they are never paged. */
    @Override
    public Collection<Chunk> chunks() {
        return sealed;
    }

    @Override
    public Collection<Run> tail() {
        return tail;
    }

    @Override
    public void applyPage(PageReplacement pageReplacement) {
        List<Run> oldest = tail.takeUpTo(pageReplacement.end());
        if (!oldest.isEmpty()) {
            sealed.addLast(Chunk.seal(oldest));
        }
        ArrayDeque<Chunk> later = new ArrayDeque<>();
        while (!sealed.isEmpty() && sealed.getLast().endPosition() > pageReplacement.start()) {
            later.addFirst(sealed.removeLast());
        }
        List<Chunk> overlapping = new ArrayList<>();
        while (!later.isEmpty() && pageReplacement.overlaps(later.getFirst())) {
            overlapping.add(later.removeFirst());
        }
        sealed.addAll(pageReplacement.replace(overlapping));
        sealed.addAll(later);
    }

    /** Passes every run to the visitor, in order. */
    public void forEach(Consumer<Run> visitor) {
        forEach(chunk -> true, visitor);
    }

    /** Passes the runs of the head, of the selected chunks and of the tail to the visitor, in order. */
    public void forEach(Predicate<Chunk> chunkFilter, Consumer<Run> visitor) {
        head.forEach(visitor);
        for (Chunk chunk : sealed) {
            chunk.forEach(chunkFilter, visitor);
        }
        tail.forEach(visitor);
    }

    /**
     * Passes the runs of the head, of the selected chunks and of the tail to the visitor, until it returns false.
     *
     * @return whether the visitor returned true for all runs
     */
    public boolean visit(Predicate<Chunk> chunkFilter, Predicate<Run> visitor) {
        if (!head.stream().allMatch(visitor)) {
            return false;
        }
        for (Chunk chunk : sealed) {
            if (chunkFilter.test(chunk) && !chunk.visit(visitor)) {
                return false;
            }
        }
        return tail.stream().allMatch(visitor);
    }

    /** Produces the replacement of a run: nothing, the run itself, or runs with its messages in the same order. */
    @FunctionalInterface
    public interface Rewriter {
        void rewrite(Run run, Consumer<Run> replacement);
    }

    /**
     * Rewrites the selected chunks within the budget, and the head and the tail if they contain a selected run. The
     * rewriter receives all their runs, also those that {@code runFilter} rejects, and each costs one unit. Other runs
     * cost nothing, so every call with a fresh budget makes progress. For paged chunks, see {@link PagedRuns#rewrite}.
     *
     * @return whether the budget sufficed for all selected runs
     */
    @Override
    public boolean rewrite(
            Predicate<Chunk> chunkFilter, Predicate<Run> runFilter, Rewriter rewriter, WorkBudget budget) {
        long oldMinExpiryMs = minExpiryMs;
        if (head.stream().anyMatch(runFilter) && budget.take(head.size())) {
            head = rewritten(head, rewriter);
        }
        ArrayDeque<Chunk> chunks = new ArrayDeque<>(sealed.size() + 1);
        for (Chunk chunk : sealed) {
            boolean isSelected = chunkFilter.test(chunk);
            if (isSelected && chunk.isPaged() && !budget.exhausted()) {
                PagedRuns.of(chunk).rewrite(chunkFilter, rewriter, budget, chunks::addLast);
            } else if (isSelected && budget.take(chunk.runs())) {
                List<Run> runs = new ArrayList<>(chunk.runs());
                chunk.forEach(run -> rewriter.rewrite(run, runs::add));
                if (!runs.isEmpty()) {
                    chunks.addLast(Chunk.seal(runs));
                }
            } else {
                chunks.addLast(chunk);
            }
        }
        sealed = chunks;
        if (tail.stream().anyMatch(runFilter) && budget.take(tail.size())) {
            tail = rewritten(tail, rewriter);
        }
        recount();
        if (budget.exhausted()) {
            minExpiryMs = Math.min(oldMinExpiryMs, minExpiryMs);
        }
        return !budget.exhausted();
    }

    @Override
    public void rewriteAndSplit(Predicate<Chunk> chunkFilter, Predicate<Run> runFilter, Rewriter rewriter) {
        rewrite(chunkFilter, runFilter, rewriter, new WorkBudget(Integer.MAX_VALUE));
        splitLargeParts();
    }

    @Override
    public long endPosition() {
        if (tail.isEmpty() && !sealed.isEmpty()) {
            return sealed.getLast().endPosition();
        }
        Run last = tail.isEmpty() ? head.last() : tail.last();
        return last == null ? 0 : last.endPosition();
    }

    /**
     * If the head, the tail or an ordinary chunk has grown to more than twice the runs of a chunk, splits such chunks,
     * and seals both the head and the tail. That keeps later rewrites cheap after a rewrite has split runs.
     */
    public void splitLargeParts() {
        int max = 2 * chunkRuns;
        Predicate<Chunk> isLarge = chunk -> chunk.runs() > max && !chunk.isPaged();
        if (head.size() <= max && tail.size() <= max && sealed.stream().noneMatch(isLarge)) {
            return;
        }
        ArrayDeque<Chunk> before = sealed;
        sealed = new ArrayDeque<>(before.size() + 2);
        sealAll(List.copyOf(head));
        for (Chunk chunk : before) {
            if (isLarge.test(chunk)) {
                sealAll(chunk.runList());
            } else {
                sealed.addLast(chunk);
            }
        }
        sealAll(List.copyOf(tail));
        head.clear();
        tail.clear();
    }

    private void sealAll(List<Run> runs) {
        for (int from = 0; from < runs.size(); from += chunkRuns) {
            sealed.addLast(Chunk.seal(runs.subList(from, Math.min(runs.size(), from + chunkRuns))));
        }
    }

    private static RunList rewritten(RunList runs, Rewriter rewriter) {
        RunList result = new RunList();
        // Iterate over a copy, because the rewriter may load the next run of this deque, which can unpack runs.
        List.copyOf(runs).forEach(run -> rewriter.rewrite(run, result::add));
        return result;
    }

    private void recount() {
        messages = 0;
        bytes = 0;
        overheadBytes = 0;
        minExpiryMs = Run.NEVER;
        minTtlFromMs = Run.NEVER;
        sealed.forEach(this::addToSums);
        head.forEach(this::addToSums);
        tail.forEach(this::addToSums);
    }

    private void addToSums(Chunk chunk) {
        messages += chunk.messages();
        bytes += chunk.bytes();
        overheadBytes += chunk.overheadBytes();
        minExpiryMs = Math.min(minExpiryMs, chunk.minExpiryMs());
        minTtlFromMs = Math.min(minTtlFromMs, chunk.minTtlFromMs());
    }

    private void addToSums(Run run) {
        messages += run.count();
        bytes += run.bytes();
        overheadBytes += run.overheadBytes();
        minExpiryMs = Math.min(minExpiryMs, run.expiryMs());
        minTtlFromMs = Math.min(minTtlFromMs, run.ttlFromMs());
    }

    @Override
    public void write(StateWriter out) {
        RunCodec.writeAll(head, head.size(), out);
        out.varint(sealed.size());
        for (Chunk chunk : sealed) {
            chunk.write(out);
        }
        RunCodec.writeAll(tail, tail.size(), out);
        out.i64(minExpiryMs);
        if (out.has(FormatFeature.LIVE_OPTIONS)) {
            out.i64(minTtlFromMs);
        }
    }

    /** Reads a deque that never has paged chunks. */
    public static RunDeque read(StateReader in) {
        return read(in, null);
    }

    /**
     * Reads a deque, and pins its index pages. The caller must acquire its messages.
     *
     * @param pages null if the deque cannot have paged chunks
     */
    public static RunDeque read(StateReader in, @Nullable IndexPages pages) {
        RunDeque deque = new RunDeque();
        RunCodec.readAll(in, deque.head::add);
        for (int left = in.count(); left > 0; left--) {
            deque.sealed.addLast(Chunk.read(in, pages));
        }
        RunCodec.readAll(in, deque.tail::add);
        deque.recount();
        deque.minExpiryMs = in.i64();
        if (in.has(FormatFeature.LIVE_OPTIONS)) {
            deque.minTtlFromMs = in.i64();
        }
        return deque;
    }
}
