package io.sluice.gateway.read;

import io.sluice.gateway.spi.StreamReader.Place;
import io.sluice.queuegroups.api.StreamRead;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first message with a stream's greatest timestamp, by searches for times. The first search takes the
 * shard's guess, and the second one shows that no message is later. Only if the guess was wrong, as after a removal of
 * that message, up to 64 further ones bisect the time.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class GreatestTime {
    /** That of a record without a timestamp. */
    private static final long MIN_MS = -1;

    /** A step goes no further than this or twice the best time, since real times are far below the greatest long. */
    private static final long FIRST_STEP_MS = 1L << 41;

    private long wantedMs = StreamRead.GREATEST_TIME;
    private @Nullable Place best;

    /** No message is later. */
    private long ceilingMs = Long.MAX_VALUE;

    /** Messages from here on came after the question. They do not count, or a busy stream would never have a result. */
    private long endOffset;

    /** The time of the next search. */
    long wantedMs() {
        return wantedMs;
    }

    /** Where the next search may begin. */
    long fromOffset() {
        return best == null ? 0 : best.offset();
    }

    /** Takes the result of a search. Returns the answer, or null if a further search is needed. */
    @Nullable
    Place searched(Place found) {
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
