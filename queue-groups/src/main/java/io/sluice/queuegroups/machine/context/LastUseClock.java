package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * Creates and interprets <em>last-use times</em>, which record when a queue, subscription, exchange or binding was last
 * used (ADR 0213). They are times of the group's {@link IdleClock}, so an outage or a suspension makes nothing look
 * unused. Where two such times are combined, the greater one counts.
 */
public record LastUseClock(ShardContext shard, IdleClock idleClock) {
    /** The object was never used. */
    private static final long NEVER = 0;

    /** The object existed before {@link FormatFeature#LAST_USE}, and has not been used since. */
    private static final long UNRECORDED = 1;

    /** Returns the last-use time for a new object. */
    public long initial() {
        return shard.has(FormatFeature.LAST_USE) ? NEVER : UNRECORDED;
    }

    /**
     * Returns the last-use time for an object that is used now; {@link #UNRECORDED} before
     * {@link FormatFeature#LAST_USE}.
     */
    public long now() {
        return shard.has(FormatFeature.LAST_USE) ? Math.max(UNRECORDED + 1, idleClock.nowMs()) : UNRECORDED;
    }

    /**
     * Returns the time since the last use. Returns {@link UsePage#UNUSED} if the object was not used within
     * {@link UsePage#WINDOW_MS}, and {@link UsePage#UNKNOWN} if uses have not been recorded for long enough to tell.
     * With {@link FormatFeature#LAST_USE}, a new object is {@code UNUSED} from its creation until its first use.
     *
     * @param nowMs machine time, which may be later than that of the last entry
     */
    public long idleMs(long lastUseMs, long nowMs) {
        if (lastUseMs <= UNRECORDED) {
            boolean isRecordShort =
                    !shard.has(FormatFeature.LAST_USE) || nowMs - shard.useRecordedSinceMs() < UsePage.WINDOW_MS;
            return lastUseMs == UNRECORDED && isRecordShort ? UsePage.UNKNOWN : UsePage.UNUSED;
        }
        long idleMs = sinceMs(lastUseMs, nowMs);
        return idleMs < UsePage.WINDOW_MS ? idleMs : UsePage.UNUSED;
    }

    /** Returns whether the object has had no use for that long, which may exceed {@link UsePage#WINDOW_MS}. */
    public boolean isUnusedFor(long durationMs, long lastUseMs, long nowMs) {
        return lastUseMs == NEVER
                || (lastUseMs == UNRECORDED ? nowMs - shard.useRecordedSinceMs() : sinceMs(lastUseMs, nowMs))
                        >= durationMs;
    }

    private long sinceMs(long lastUseMs, long nowMs) {
        return Math.max(0, idleClock.nowMs() - lastUseMs + (idleClock.isStopped() ? 0 : nowMs - shard.nowMs()));
    }

    public static void write(StateWriter out, long lastUseMs) {
        if (out.has(FormatFeature.LAST_USE)) {
            out.varint(lastUseMs);
        }
    }

    public static long read(StateReader in) {
        return in.has(FormatFeature.LAST_USE) ? in.varint() : UNRECORDED;
    }
}
