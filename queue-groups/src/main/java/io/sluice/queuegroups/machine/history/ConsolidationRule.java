package io.sluice.queuegroups.machine.history;

import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.Ttl;

/**
 * Decides which runs are worth consolidating: many small, consecutive runs that have been stored for a while and will
 * not expire soon. The leader's {@code Consolidator} creates a rule from its settings for each query.
 *
 * @param minRuns the minimum number of consecutive runs that qualify; a range may have fewer if it reaches its limit of
 *     bytes
 * @param afterMs the minimum age of a run, counted from {@link MessageList#enteredMs}
 * @param nowMs the time with which ages and expiries are compared
 * @param urgent whether the tenant is short of heap; younger and larger runs then qualify too, as do runs that expire
 *     sooner
 */
public record ConsolidationRule(int minRuns, long afterMs, long nowMs, boolean urgent) {
    /** The maximum average size of a run in a chunk that has fewer than two messages per run. */
    private static final int MAX_SINGLE_BYTES = 32 << 10;
    /** The maximum average size of a run in any other chunk. */
    private static final int MAX_BATCH_BYTES = 4 << 10;
    /** The maximum average size of a run if the tenant is short of heap. */
    private static final int MAX_URGENT_BYTES = 128 << 10;

    /** The minimum age if the tenant is short of heap, unless {@code afterMs} is less. */
    private static final long URGENT_AFTER_MS = 1_000;

    /**
     * A chunk does not qualify if its earliest expiry lies ahead by less than this multiple of {@code afterMs}. If the
     * tenant is short of heap, the multiple is 1.
     */
    private static final int MIN_TTL_FACTOR = 20;

    private static final int RANGE_FACTOR = 4;
    private static final int PAGE_FACTOR = 16;

    /**
     * Returns whether the runs of the chunk are worth consolidating: the chunk is not paged, its runs are small on
     * average, and its earliest expiry is far ahead or has passed. Only the first run is decoded; it must be old
     * enough.
     */
    boolean qualifies(Chunk chunk, Ttl ttl) {
        int maxBytes =
                urgent ? MAX_URGENT_BYTES : chunk.messages() < 2L * chunk.runs() ? MAX_SINGLE_BYTES : MAX_BATCH_BYTES;
        // A topic keeps an expired message until it is the oldest one. So an expiry in the past does not mean that the
        // chunk will be removed soon.
        long remainingMs = chunk.firstExpiryMs(ttl) - nowMs;
        return !chunk.isPaged()
                && chunk.bytes() <= (long) maxBytes * chunk.runs()
                && (remainingMs < 0 || remainingMs >= (urgent ? afterMs : MIN_TTL_FACTOR * afterMs))
                && isOld(chunk.first());
    }

    boolean isOld(Run run) {
        return nowMs - MessageList.enteredMs(run) >= (urgent ? Math.min(afterMs, URGENT_AFTER_MS) : afterMs);
    }

    /** Returns whether an extent with this many runs and bytes is so large that relocating it would gain nothing. */
    boolean isDense(int runs, long bytes) {
        return runs >= Math.max(2, partRuns()) || bytes > MAX_URGENT_BYTES;
    }

    /** Returns the number of runs in each {@link io.sluice.queuegroups.machine.store.IndexPage.Part} but the last. */
    int partRuns() {
        return minRuns / 2;
    }

    /** Returns the maximum number of runs in one {@link ConsolidationRange}. */
    int rangeRuns() {
        return Math.min(RANGE_FACTOR * minRuns, pageRuns());
    }

    /** Returns the maximum number of runs in one index page. */
    int pageRuns() {
        return Math.min(PAGE_FACTOR * minRuns, IndexPageCommand.MAX_RUNS);
    }
}
