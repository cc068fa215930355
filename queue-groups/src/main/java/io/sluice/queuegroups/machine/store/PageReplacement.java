package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Applies an INDEX_PAGE command: computes the chunks that replace the chunks whose runs are in the logged page. */
public final class PageReplacement {
    private final IndexPageCommand command;
    private final IndexPages pages;
    /** The log location of the page, as an extent. */
    private final Run message;

    /** Creates the replacement for a page whose message is at the given log index and ordinal. */
    public PageReplacement(IndexPageCommand command, long index, int ordinal, IndexPages pages) {
        this.command = command;
        this.pages = pages;
        this.message = Extents.extent(index, ordinal, 1, command.message().remaining());
    }

    long start() {
        return command.start();
    }

    long end() {
        return command.end();
    }

    /** Returns whether the chunk overlaps the positions of the page. */
    boolean overlaps(Chunk chunk) {
        return chunk.endPosition() > start() && chunk.startPosition() < end();
    }

    /**
     * Returns a paged chunk for the runs of the page, between ordinary chunks for the runs before and after them. Pins
     * the new page, and unpins the pages of the given chunks, so the caller must replace those chunks with the result.
     * Returns the given chunks unchanged if their runs no longer match the page, or if a paged one extends beyond it.
     *
     * @param chunks all chunks that overlap the page, in order
     */
    List<Chunk> replace(List<Chunk> chunks) {
        List<Run> before = new ArrayList<>();
        List<Run> within = new ArrayList<>();
        List<Run> after = new ArrayList<>();
        for (Chunk chunk : chunks) {
            boolean overhangs = chunk.startPosition() < start() || chunk.endPosition() > end();
            if (chunk.isPaged() && overhangs || within.size() > IndexPageCommand.MAX_RUNS) {
                return chunks;
            }
            chunk.forEach(
                    run -> (run.position() < start() ? before : run.position() < end() ? within : after).add(run));
        }
        IndexPage page = IndexPage.of(within, command.partRuns());
        byte[] bytes = page.toBytes();
        if (within.isEmpty() || !Arrays.equals(bytes, command.page())) {
            return chunks;
        }
        ChunkSums sums = page.parts().stream()
                .map(part -> part.sums)
                .reduce(ChunkSums::plus)
                .orElseThrow();
        PagedRuns.Page stored = new PagedRuns.Page(pages, message, StateWriter.crc(bytes), SourceQueues.of(within));
        List<Chunk> result = new ArrayList<>(3);
        if (!before.isEmpty()) {
            result.add(Chunk.seal(before));
        }
        result.add(new PagedRuns(stored, /* firstPart= */ 0, sums, within.get(0), Extents.of(within)).pinAndEncode());
        if (!after.isEmpty()) {
            result.add(Chunk.seal(after));
        }
        chunks.stream().filter(Chunk::isPaged).forEach(old -> PagedRuns.of(old).unpin());
        return result;
    }
}
