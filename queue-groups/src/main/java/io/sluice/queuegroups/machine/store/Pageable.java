package io.sluice.queuegroups.machine.store;

import java.util.Collection;

/** A line whose runs can leave the heap for index pages. Its positions rise. */
public interface Pageable {
    /** No message before this position is held. */
    long front();

    /** Messages from this position on belong to unfinished transactions, or lie behind them. */
    long stableEnd();

    /** The sealed chunks in order, to look at. */
    Collection<Chunk> chunks();

    /** The runs behind all chunks, to look at. */
    Collection<Run> tail();

    /** Has the runs of a page that was logged refer to it. Changes no run if they have changed since it was made. */
    void page(Paging paging);
}
