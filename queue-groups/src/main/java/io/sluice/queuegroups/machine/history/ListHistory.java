package io.sluice.queuegroups.machine.history;

import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.Extents;
import io.sluice.queuegroups.machine.store.IndexPage;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongSet;
import it.unimi.dsi.fastutil.longs.LongSets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the consolidation of one message list or deque for {@link HistoryQueries}: finds the ranges that qualify, and
 * builds their index pages. Changes no replicated state. A <em>series</em> is a sequence of adjacent chunks that all
 * qualify.
 */
record ListHistory(MessageListId id, Queue queue, Pageable list, ConsolidationRule rule, boolean pagesDeadLetters) {
    /**
     * The minimum number of small extents for which a range is relocated. A range may begin and end within earlier
     * copies, and those two short extents are no reason to copy it again.
     */
    private static final int MIN_SCATTERED = 3;

    /**
     * A range stays in the heap if more than 1/8 of its runs are in entries that another list's index pages refer to,
     * since those runs cannot be relocated; see {@link #entriesOfOtherLists}.
     */
    private static final int RUNS_PER_SHARED = 8;

    /**
     * Sums up the chunks that end after the position and are worth consolidating, or returns null if there are none.
     * Counts whole chunks, and decodes only the first run of each.
     */
    @Nullable
    ConsolidationCandidate candidate(long fromPosition) {
        long[] sums = new long[2];
        visitSeries(fromPosition, series -> {
            series.forEach(chunk -> {
                sums[0] += chunk.runs();
                sums[1] += chunk.bytes();
            });
            return true;
        });
        return sums[0] == 0 ? null : new ConsolidationCandidate(id, sums[0], sums[1]);
    }

    /**
     * Passes each series with at least {@code minRuns} runs to the visitor, until the visitor returns false. A long
     * series is cut once it has the runs of two ranges. A sealed copy of the tail counts as the last chunk. The visitor
     * must not keep the list, which is reused.
     */
    private void visitSeries(long fromPosition, Predicate<List<Chunk>> visitor) {
        List<Chunk> series = new ArrayList<>();
        long runs = 0;
        for (Chunk chunk : list.chunks()) {
            if (qualifies(chunk, fromPosition)) {
                series.add(chunk);
                runs += chunk.runs();
                if (runs < 2L * rule.rangeRuns()) {
                    continue;
                }
            }
            if (runs >= rule.minRuns() && !visitor.test(series)) {
                return;
            }
            series.clear();
            runs = 0;
        }
        Collection<Run> tail = list.tail();
        if (!tail.isEmpty() && runs + tail.size() >= rule.minRuns()) {
            Chunk last = Chunk.seal(tail);
            if (qualifies(last, fromPosition)) {
                series.add(last);
                runs += last.runs();
            }
        }
        if (runs >= rule.minRuns()) {
            boolean unused = visitor.test(series);
        }
    }

    private boolean qualifies(Chunk chunk, long fromPosition) {
        return chunk.endPosition() > fromPosition
                && chunk.startPosition() < list.stableEnd()
                && rule.qualifies(chunk, queue.definition().ttl())
                && mayBePaged(chunk.first());
    }

    /** The reason of a failure has a log location, which a page cannot store. */
    private boolean mayBePaged(Run run) {
        return run.failure() == null && (pagesDeadLetters || !run.isDeadLetter());
    }

    /**
     * Returns the first range to consolidate at or after {@code fromPosition}, or null if there is none. The range ends
     * at the latest with the run that reaches {@code maxBytes}.
     */
    @Nullable
    ConsolidationRange nextRange(long fromPosition, long maxBytes) {
        long start = Math.max(fromPosition, list.headPosition());
        List<Run> found = new ArrayList<>();
        visitSeries(fromPosition, series -> !collect(series, start, maxBytes, found));
        if (found.isEmpty()) {
            return null;
        }
        long first = found.get(0).position();
        long end = found.get(found.size() - 1).endPosition();
        // Lanes share entries, but no messages.
        LongSet shared = id.isLane() ? LongSets.emptySet() : entriesOfOtherLists(first, end);
        boolean pageable = found.stream().allMatch(this::mayBePaged)
                && found.stream().filter(run -> shared.contains(run.index())).count() * RUNS_PER_SHARED <= found.size();
        return new ConsolidationRange(id, first, end, pageable ? scattered(found, shared) : List.of(), pageable);
    }

    /**
     * Adds the first runs of the series from position {@code start} on to {@code found}, until they fill a range or
     * reach {@code maxBytes}, and returns true. Stops early at a young or unstable run, or at the end of the series. If
     * it then has fewer than {@code minRuns} runs, it empties {@code found} and returns false.
     */
    private boolean collect(List<Chunk> series, long start, long maxBytes, List<Run> found) {
        long bytes = 0;
        int maxRuns = rule.rangeRuns();
        for (Chunk chunk : series) {
            for (Run run : chunk.runList()) {
                if (run.position() < start) {
                    continue;
                }
                if (!rule.isOld(run) || run.endPosition() > list.stableEnd()) {
                    return keepIfEnough(found);
                }
                found.add(run);
                bytes += run.bytes();
                // With their origins, a whole range of dead letters might not fit into a page.
                maxRuns = run.isDeadLetter() ? rule.rangeRuns() / 2 : maxRuns;
                if (bytes >= maxBytes || found.size() >= maxRuns) {
                    return true;
                }
            }
        }
        return keepIfEnough(found);
    }

    private boolean keepIfEnough(List<Run> found) {
        if (found.size() < rule.minRuns()) {
            found.clear();
        }
        return !found.isEmpty();
    }

    /**
     * Returns the log indexes to which the paged chunks of the topic's other lists refer, in this range of positions. A
     * message has one location for all lists of its topic. So relocating it for this list would scatter the extents of
     * another list.
     */
    private LongSet entriesOfOtherLists(long start, long end) {
        LongSet indexes = new LongLinkedOpenHashSet();
        queue.pageable().values().stream()
                .filter(other -> !other.equals(list))
                .flatMap(other -> other.chunks().stream())
                .filter(chunk -> chunk.isPaged() && chunk.endPosition() > start && chunk.startPosition() < end)
                .forEach(chunk -> chunk.extents().forEach(extent -> indexes.add(extent.index())));
        return indexes;
    }

    /**
     * Returns the extents of the runs that are worth relocating: those that are small, and not in a shared entry.
     * Returns none if there are fewer than {@link #MIN_SCATTERED}.
     */
    private List<LiveRun> scattered(List<Run> runs, LongSet shared) {
        List<LiveRun> scattered = new ArrayList<>();
        int next = 0;
        for (Run extent : Extents.of(runs)) {
            int first = next;
            for (int left = extent.count(); left > 0; next++) {
                left -= runs.get(next).count();
            }
            if (!rule.isDense(next - first, extent.bytes()) && !shared.contains(extent.index())) {
                scattered.add(new LiveRun(
                        id.tenantId(),
                        id.groupId(),
                        id.queueId(),
                        extent.index(),
                        extent.ordinal(),
                        extent.count(),
                        extent.bytes()));
            }
        }
        return scattered.size() < MIN_SCATTERED ? List.of() : scattered;
    }

    /**
     * Returns the command with the index page for the range, or null if its runs were removed or do not fit into a
     * page. The page also includes the runs of the preceding paged chunk if they fit.
     */
    @Nullable
    IndexPageCommand pageCommand(ConsolidationRange range) {
        List<Run> runs = new ArrayList<>();
        Predicate<Run> within = run -> run.position() >= Math.max(range.start(), list.headPosition())
                && run.endPosition() <= range.end()
                && mayBePaged(run);
        Chunk before = null;
        for (Chunk chunk : list.chunks()) {
            if (chunk.endPosition() <= range.start()) {
                before = chunk;
            } else if (chunk.startPosition() < range.end()) {
                before = chunk.startPosition() < range.start() ? null : before;
                chunk.runList().stream().filter(within).forEach(runs::add);
            }
        }
        list.tail().stream().filter(within).forEach(runs::add);
        if (runs.isEmpty() || runs.size() > rule.pageRuns()) {
            return null;
        }
        if (before != null && before.isPaged() && before.runs() + runs.size() <= rule.pageRuns()) {
            List<Run> both = before.runList();
            both.addAll(runs);
            IndexPageCommand joined = pageCommand(both);
            return joined == null ? pageCommand(runs) : joined;
        }
        return pageCommand(runs);
    }

    /** Returns the command for exactly these runs, or null if their page would be too large. */
    private @Nullable IndexPageCommand pageCommand(List<Run> runs) {
        byte[] page = IndexPage.of(runs, rule.partRuns()).toBytes();
        if (page.length > IndexPageCommand.MAX_PAGE_BYTES) {
            return null;
        }
        return new IndexPageCommand(
                id.queueId(),
                id.listId(),
                runs.get(0).position(),
                runs.get(runs.size() - 1).endPosition(),
                rule.partRuns(),
                IndexPageCommand.messageOf(page));
    }
}
