package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The decoded data of a paged {@link Chunk}. It refers to consecutive parts of an {@link IndexPage}, and has the
 * extents of their messages (docs/adr/0237).
 *
 * <p>Each paged chunk in the state pins its page once. {@link #load} and {@link #rewrite} pin the chunks that they
 * produce, and unpin this one. So the caller must replace this chunk with their results.
 *
 * @param firstPart the number of the first part of the page that belongs to this chunk
 * @param first the first run, so that the oldest message of a queue can be inspected without reading the page
 */
record PagedRuns(Page page, int firstPart, ChunkSums sums, Run first, List<Run> extents) {

    /**
     * A reference to an index page.
     *
     * @param message the log location of the page, as an extent
     * @param crc the CRC32C of the page's bytes
     */
    record Page(IndexPages pages, Run message, int crc, SourceQueues sources) {
        Page at(long index, int ordinal) {
            return new Page(pages, message.storedAt(index, ordinal), crc, sources);
        }
    }

    static PagedRuns of(Chunk chunk) {
        return decode(
                new StateReader(ByteBuffer.wrap(chunk.data())),
                ChunkSums.of(chunk),
                Objects.requireNonNull(chunk.pages()));
    }

    private static PagedRuns decode(StateReader in, ChunkSums sums, IndexPages pages) {
        in.count();
        Run first = new RunCodec().read(in);
        Run message = Extents.extent(in.varint(), (int) in.varint(), 1, in.varint());
        int crc = in.i32();
        int firstPart = (int) in.varint();
        List<Run> extents = Extents.read(in);
        return new PagedRuns(new Page(pages, message, crc, SourceQueues.read(in)), firstPart, sums, first, extents);
    }

    /**
     * Encodes this object as a chunk, and does not pin the page. The data begins like that of an ordinary chunk with
     * only the first run, so {@link Chunk#first} works for both kinds.
     */
    Chunk toChunk() {
        StateWriter out = new StateWriter();
        RunCodec.writeAll(List.of(first), 1, out);
        out.varint(page.message.index());
        out.varint(page.message.ordinal());
        out.varint(page.message.bytes());
        out.i32(page.crc);
        out.varint(firstPart);
        Extents.write(extents, out);
        page.sources.write(out);
        LongSummaryStatistics indexes = extents.stream().mapToLong(Run::index).summaryStatistics();
        indexes.accept(page.message.index());
        return sums.toPagedChunk(out.toByteArray(), indexes.getMin(), indexes.getMax(), page.pages);
    }

    /** Pins the page, and returns the chunk that the caller must put into the state. */
    Chunk pinAndEncode() {
        page.pages.pin(page.message);
        return toChunk();
    }

    /** Unpins the page after the chunk was removed from the state. */
    void unpin() {
        page.pages.unpin(page.message);
    }

    /** Reads what {@link Chunk#write} wrote after the marker of a paged chunk, and pins the page. */
    static Chunk read(StateReader in, IndexPages pages) {
        ChunkSums sums = ChunkSums.read(in);
        PagedRuns stored = decode(in.nested(in.bytes(in.count())), sums, pages);
        long location = in.pageLocation(stored.page.message.location());
        Page page = stored.page.at(MessageRange.indexOf(location), MessageRange.ordinalOf(location));
        return new PagedRuns(page, stored.firstPart, sums, stored.first, stored.extents).pinAndEncode();
    }

    /** Returns one instance for each part of this chunk. Reads the index page. */
    List<PagedRuns> parts() {
        List<IndexPage.Part> all = page.pages.get(page.message, page.crc).parts();
        ArrayDeque<Run> left = new ArrayDeque<>(extents);
        List<PagedRuns> parts = new ArrayList<>();
        for (int number = firstPart; !left.isEmpty(); number++) {
            IndexPage.Part part = all.get(number);
            List<Run> own = Extents.take(left, part.sums);
            parts.add(new PagedRuns(
                    page,
                    number,
                    part.sums,
                    located(page.sources.update(part.iterator().next()), own),
                    own));
        }
        return parts;
    }

    /** Returns the run with the location at which the first extent begins. */
    private static Run located(Run first, List<Run> extents) {
        return first.storedAt(extents.get(0).index(), extents.get(0).ordinal());
    }

    /** Decodes the runs of a single part. Valid only for an element of {@link #parts}. */
    List<Run> runs() {
        IndexPage.Part part = page.pages.get(page.message, page.crc).parts().get(firstPart);
        List<Run> runs = Extents.locate(part.iterator(), extents);
        runs.replaceAll(page.sources::update);
        return runs;
    }

    /** Returns the first part that ends after the position. Such a part must exist. */
    PagedRuns partAt(long position) {
        return parts().stream()
                .filter(part -> part.sums.endPosition() > position)
                .findFirst()
                .orElseThrow();
    }

    /**
     * Loads the selected parts into the heap, and produces the chunks that replace this one. The other parts stay
     * paged.
     *
     * @param splitAt a position: parts that end at or before it do not share a chunk with later parts; 0 for none
     * @param replacement receives the new chunks in order
     */
    void load(Predicate<ChunkSums> filter, long splitAt, Consumer<Chunk> replacement) {
        Joiner joiner = new Joiner(replacement);
        for (PagedRuns part : parts()) {
            if (filter.test(part.sums)) {
                joiner.addLoaded(part.runs());
            } else {
                joiner.add(part, splitAt);
            }
        }
        joiner.flush();
        unpin();
    }

    /**
     * Rewrites the runs of the selected parts within the budget, and produces the chunks that replace this one. A part
     * stays paged if only the locations of its messages change. A {@link LocationRewriter} that splits no extent is
     * applied to all extents at once, regardless of the filter and the budget.
     */
    void rewrite(Predicate<Chunk> filter, RunDeque.Rewriter rewriter, WorkBudget budget, Consumer<Chunk> replacement) {
        PagedRuns moved = this;
        if (rewriter instanceof LocationRewriter locationRewriter) {
            Run message = locationRewriter.relocatedPage(page.message);
            moved = new PagedRuns(page.at(message.index(), message.ordinal()), firstPart, sums, first, extents);
            if (extents.stream().allMatch(extent -> locationRewriter.relocatedWhole(extent) != null)) {
                List<Run> after = new ArrayList<>(extents.size());
                extents.forEach(extent -> locationRewriter.rewrite(extent, after::add));
                replacement.accept(moved.withLocations(after).pinAndEncode());
                unpin();
                return;
            }
        }
        Joiner joiner = new Joiner(replacement);
        for (PagedRuns part : moved.parts()) {
            if (filter.test(part.toChunk()) && budget.take(part.sums.runs())) {
                part.rewriteRuns(rewriter, joiner);
            } else {
                joiner.add(part, 0);
            }
        }
        joiner.flush();
        unpin();
    }

    private void rewriteRuns(RunDeque.Rewriter rewriter, Joiner joiner) {
        List<Run> before = runs();
        List<Run> after = new ArrayList<>(before.size());
        before.forEach(run -> rewriter.rewrite(run, after::add));
        if (IndexPage.withoutLocations(after).equals(IndexPage.withoutLocations(before))) {
            joiner.add(withLocations(after), 0);
        } else {
            joiner.addLoaded(after);
        }
    }

    /** Returns these runs with the locations of the given runs or extents. */
    private PagedRuns withLocations(List<Run> locations) {
        return new PagedRuns(page, firstPart, sums, located(first, locations), Extents.of(locations));
    }

    /** Emits the replacement chunks in order, and joins consecutive parts that stay paged into one chunk. */
    private static final class Joiner {
        private final Consumer<Chunk> replacement;
        private final List<PagedRuns> parts = new ArrayList<>();

        Joiner(Consumer<Chunk> replacement) {
            this.replacement = replacement;
        }

        void add(PagedRuns part, long splitAt) {
            if (!parts.isEmpty() && parts.get(0).sums.endPosition() <= splitAt && part.sums.endPosition() > splitAt) {
                flush();
            }
            parts.add(part);
        }

        void addLoaded(List<Run> runs) {
            flush();
            if (!runs.isEmpty()) {
                replacement.accept(Chunk.seal(runs));
            }
        }

        void flush() {
            if (parts.isEmpty()) {
                return;
            }
            PagedRuns head = parts.get(0);
            ChunkSums sums =
                    parts.stream().map(PagedRuns::sums).reduce(ChunkSums::plus).orElseThrow();
            List<Run> extents = Extents.of(
                    parts.stream().flatMap(part -> part.extents.stream()).toList());
            replacement.accept(new PagedRuns(head.page, head.firstPart, sums, head.first, extents).pinAndEncode());
            parts.clear();
        }
    }
}
