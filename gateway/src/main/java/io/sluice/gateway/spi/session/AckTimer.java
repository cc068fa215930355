package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.Timers;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Enforces a consumer's ack timeout on its oldest unacked message. It counts only the time in which the client can work
 * on that message, so the timer restarts
 *
 * <ul>
 *   <li>when another message becomes the oldest;
 *   <li>when the client settles an earlier message, which had already been requeued;
 *   <li>while the node delays the client (a <em>hold</em>, such as a rate limit), for at most
 *       {@link #MAX_HELD_TIMEOUTS} timeouts or {@link #MIN_HELD_MS}, whichever is longer.
 * </ul>
 *
 * <p>After a timeout the client may still be busy with the late message, so no other message times out during a
 * <em>grace period</em> of up to {@link #GRACE_TIMEOUTS} timeouts. A client that settles nothing gets only one grace
 * period. <em>Confined to:</em> one event loop.
 */
public final class AckTimer {
    public static final int GRACE_TIMEOUTS = 5;
    public static final int MAX_HELD_TIMEOUTS = 10;
    public static final int MIN_HELD_MS = 60_000;

    /**
     * The longest delay of one scheduled check. A scheduled task cannot be cancelled, so a longer delay would keep a
     * closed connection in memory.
     */
    private static final int STEP_MS = 1_000;

    private static final long NO_GRACE = Long.MIN_VALUE;

    private final Timers timers;
    private final LongSupplier msSinceHeld;
    private final LongConsumer expired;
    private long tag;
    private long sinceMs;
    /** 0 while the timer is not enforced. */
    private long timeoutMs;

    /** The timeout of every message, whatever {@link #enforce} is given; 0 if there is none. */
    private long ownTimeoutMs;

    /** While it is above 0, a message has already used up this timeout when it becomes the oldest. */
    private long spentTimeoutMs;

    private long notBeforeMs = Long.MIN_VALUE;
    private long graceEndMs = NO_GRACE;
    /** The tag of the message whose settlement ends the grace period; 0 if any settlement ends it. */
    private long lateTag;

    private boolean settledSinceGrace = true;
    private boolean armed;

    /**
     * @param msSinceHeld supplies the time since a hold last delayed the client; 0 if one does so now
     * @param expired receives the tag of a message that has timed out. It must call {@link #watch} with another tag, or
     *     {@link #expireAgainIn}
     */
    public AckTimer(Timers timers, LongSupplier msSinceHeld, LongConsumer expired) {
        this.timers = timers;
        this.msSinceHeld = msSinceHeld;
        this.expired = expired;
    }

    private long nowMs() {
        return Math.floorDiv(timers.nowNs(), 1_000_000);
    }

    /** Returns the tag of the timed message, or 0. */
    public long tag() {
        return tag;
    }

    /** Returns the timeout of the timed message, or 0 if none is enforced. */
    public long timeoutMs() {
        return timeoutMs;
    }

    /**
     * Sets the message to time. A new message does not time out before {@link #enforce} is called.
     *
     * @param oldestTag 0 if the client has no unacked message
     */
    public void watch(long oldestTag) {
        if (oldestTag != tag) {
            tag = oldestTag;
            notBeforeMs = Long.MIN_VALUE;
            restart();
            spentTimeoutMs = tag == 0 ? 0 : spentTimeoutMs;
            sinceMs -= spentTimeoutMs;
            enforce(spentTimeoutMs);
            if (spentTimeoutMs > 0) {
                timers.after(1, this::expireIfDue);
            }
        }
    }

    /** Lets each further message time out as soon as it is the oldest, until the client has none left. */
    public void expireFollowers() {
        spentTimeoutMs = timeoutMs;
    }

    /** Ends {@link #expireFollowers}, and gives the timed message a whole timeout. */
    public void spareFollowers() {
        if (spentTimeoutMs > 0) {
            spentTimeoutMs = 0;
            restart();
        }
    }

    /** Enforces this timeout for every message from now on, in place of the one that {@link #enforce} is given. */
    public void setOwnTimeout(long ms) {
        ownTimeoutMs = ms;
        enforce(timeoutMs);
    }

    /** Returns the value of {@link #setOwnTimeout}, or 0. */
    public long ownTimeoutMs() {
        return ownTimeoutMs;
    }

    public void restart() {
        sinceMs = tag == 0 ? 0 : nowMs();
    }

    /** Sets the timeout of the timed message. The time since {@link #watch} counts towards it. */
    public void enforce(long ms) {
        timeoutMs = tag == 0 ? 0 : ownTimeoutMs > 0 ? ownTimeoutMs : ms;
        if (timeoutMs > 0 && !armed) {
            await(dueMs() - nowMs());
        }
    }

    public void expireAgainIn(int ms) {
        notBeforeMs = nowMs() + ms;
    }

    /** Records that the client has settled these tags. Call it before {@link #watch}. */
    public void settled(long firstTag, long lastTag) {
        settledSinceGrace = true;
        if (lateTag == 0 || (firstTag <= lateTag && lateTag <= lastTag)) {
            graceEndMs = NO_GRACE;
        }
        if (firstTag < tag) {
            restart();
        }
    }

    /**
     * Begins the grace period, because the timed-out message is being requeued. Call it before {@link #watch}.
     *
     * @param blocksKey whether the client's work on that message can block further messages, even while it settles
     *     others. If so, only the settlement of that message ends the grace period early
     */
    public void beginGrace(boolean blocksKey) {
        if (settledSinceGrace) {
            settledSinceGrace = false;
            graceEndMs = nowMs() + GRACE_TIMEOUTS * timeoutMs;
            lateTag = blocksKey ? tag : 0;
        }
    }

    /** Returns whether the client has settled nothing since its last timeout. Such a client may be hung. */
    public boolean isSilent() {
        return !settledSinceGrace;
    }

    /** Applies a grace period that began when another timer requeued a message of the same client. */
    public void shareGrace(long ms) {
        settledSinceGrace = false;
        graceEndMs = Math.max(graceEndMs, nowMs() + ms);
        lateTag = 0;
    }

    /** Continues the grace period of the consumer that this one replaces. The late message can no longer be settled. */
    public void inheritGrace(AckTimer earlier) {
        graceEndMs = earlier.graceEndMs;
        settledSinceGrace = earlier.settledSinceGrace;
        lateTag = Long.MAX_VALUE;
    }

    /** Returns the maximum time by which holds extend this timeout. */
    public static long maxHeldMs(long timeoutMs) {
        return Math.max(MIN_HELD_MS, MAX_HELD_TIMEOUTS * timeoutMs);
    }

    private long dueMs() {
        long startMs = Math.max(sinceMs, Math.min(sinceMs + maxHeldMs(timeoutMs), nowMs() - msSinceHeld.getAsLong()));
        return Math.max(startMs + timeoutMs, Math.max(graceEndMs, notBeforeMs));
    }

    private void await(long leftMs) {
        armed = true;
        timers.after(Math.max(1, Math.min(STEP_MS, leftMs)), this::check);
    }

    private void check() {
        armed = false;
        expireIfDue();
        enforce(timeoutMs);
    }

    private void expireIfDue() {
        if (timeoutMs > 0 && dueMs() <= nowMs()) {
            expired.accept(tag);
        }
    }
}
