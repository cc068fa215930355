package io.sluice.gateway.read;

import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.queuegroups.api.StreamRead;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first message with a stream's greatest timestamp, through a series of searches by time. The first search
 * returns the shard's guess, and the second proves that no message is later. If the guess was wrong, for example after
 * that message was removed, up to 64 further searches bisect the time.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class GreatestTime {
    /** The timestamp of a record that has none. */
    private static final long MIN_MS = -1;

    /** A step goes no further than this or twice the best time, since real times are far below the greatest long. */
    private static final long FIRST_STEP_MS = 1L << 41;

    private long wantedMs = StreamRead.GREATEST_TIME;
    private @Nullable OffsetInfo best;

    /** No message has a later timestamp than this. */
    private long ceilingMs = Long.MAX_VALUE;

    /**
     * The stream's end offset at the first search. Later messages are ignored, or a busy stream would never have a
     * result.
     */
    private long endOffset;

    /** Returns the time to search for next. */
    long wantedMs() {
        return wantedMs;
    }

    /** Returns the offset at which the next search may begin. */
    long fromOffset() {
        return best == null ? 0 : best.offset();
    }

    /** Records the result of a search. Returns the final result, or null if a further search is needed. */
    @Nullable
    OffsetInfo searched(OffsetInfo found) {
        boolean guessed = wantedMs == StreamRead.GREATEST_TIME;
        endOffset = guessed ? found.endOffset() : endOffset;
        if (found.timeMs() >= MIN_MS && found.offset() < endOffset) {
            best = found;
        } else if (!guessed) {
            ceilingMs = wantedMs - 1;
        }
        if (best == null) {
            wantedMs = MIN_MS;
            return guessed ? null : found;
        }
        long bestMs = best.timeMs();
        if (bestMs >= ceilingMs) {
            return best;
        }
        long stepMs = Math.min((ceilingMs - bestMs - 1) / 2, Math.max(bestMs, FIRST_STEP_MS));
        wantedMs = bestMs + 1 + (guessed ? 0 : stepMs);
        return null;
    }
}
