package io.sluice.queuegroups.machine.store;

/** Tells about how many runs a change of a {@link Line} would visit. Counts whole chunks, and decodes none. */
public record LineVisits(Line line) {
    /** See {@link LineReader#takeUnread}. */
    public long toTake(long position) {
        return between(line.sharedFrom(position), line.end());
    }

    /** See {@link Line#merge}. */
    public long toMerge(RunDeque runs) {
        long shared = runs.isEmpty() ? 0 : between(line.front(), runs.endPosition());
        return shared == 0 ? 0 : shared + runs.runCount();
    }

    public long between(long from, long to) {
        long count = 0;
        long next = Math.max(from, line.front());
        for (Chunk chunk = line.chunk(next); chunk != null && next < to; chunk = line.chunk(next)) {
            count += chunk.startPosition() < to ? chunk.runs() : 0;
            next = chunk.endPosition();
        }
        for (Run run = line.inTail(next); run != null && Math.max(next, run.position()) < to; run = line.inTail(next)) {
            count++;
            next = run.endPosition();
        }
        return count;
    }
}
