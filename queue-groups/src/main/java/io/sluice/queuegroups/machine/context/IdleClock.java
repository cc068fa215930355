package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * The clock by which the unused temporary queues, subscriptions and session states of one group expire (ADR 0126). It
 * shows machine time minus the periods in which clients could not reach the group: outages of its shard, suspensions,
 * its soft deletion, and moves to another shard or cluster. It also gives the extra time that leases and detached
 * consumers get after such a period; see {@link #graceEndMs}.
 *
 * <p><em>Invariant:</em> it equals machine time before {@link FormatFeature#IDLE_CLOCK}.
 */
public final class IdleClock {
    /** The value of {@link #stoppedAtMs} while the clock runs. */
    private static final long RUNNING = Long.MIN_VALUE;

    /** The time that gateways need to find the leader and resend, and that clients need to reconnect. */
    private static final long GRACE_MS = 5_000;

    private final ShardContext shard;
    /** How far the clock is behind machine time, apart from the outages of its present shard. May be negative. */
    private long offsetMs;

    private long stoppedAtMs = RUNNING;
    private boolean suspended;
    /**
     * The machine time at which the clock last resumed; 0 if it has not resumed since
     * {@link FormatFeature#OUTAGE_GRACE}.
     */
    private long startedMs;

    public IdleClock(ShardContext shard) {
        this.shard = shard;
    }

    public long nowMs() {
        return stoppedAtMs == RUNNING ? shard.nowMs() - shard.outageMs() - offsetMs : stoppedAtMs;
    }

    /** Returns the machine time at which the clock will show {@code idleMs}, if it runs from now on. */
    public long machineMs(long idleMs) {
        return idleMs == DueTimes.NEVER ? idleMs : idleMs + shard.nowMs() - nowMs();
    }

    /** As {@link #machineMs}, but returns {@link DueTimes#NEVER} for a time that a stopped clock has not reached. */
    public long dueMs(long idleMs) {
        return stoppedAtMs != RUNNING && idleMs > stoppedAtMs ? DueTimes.NEVER : machineMs(idleMs);
    }

    /** Stops the clock at its present time, under the conditions of {@link #stopAt}. */
    public void stop() {
        stopAt(nowMs());
    }

    /**
     * Stops the clock, which then shows {@code idleMs}. Does nothing if it is stopped already, or before
     * {@link FormatFeature#IDLE_CLOCK}.
     */
    public void stopAt(long idleMs) {
        if (stoppedAtMs == RUNNING && shard.has(FormatFeature.IDLE_CLOCK)) {
            stoppedAtMs = idleMs;
        }
    }

    /** Resumes a stopped clock where it was, unless the group is suspended. Returns whether it has resumed. */
    public boolean start() {
        boolean starts = stoppedAtMs != RUNNING && !suspended;
        if (starts) {
            offsetMs = shard.nowMs() - shard.outageMs() - stoppedAtMs;
            stoppedAtMs = RUNNING;
            startedMs = shard.has(FormatFeature.OUTAGE_GRACE) ? shard.nowMs() : 0;
        }
        return starts;
    }

    /**
     * Returns the machine time at which the last outage ended or the clock last resumed, whichever is later. Returns 0
     * if neither has happened since {@link FormatFeature#OUTAGE_GRACE}.
     */
    public long reachableSinceMs() {
        return Math.max(startedMs, shard.outageEndMs());
    }

    /**
     * Returns the machine time until which clients may still be reconnecting after an outage, suspension or move, or 0
     * if {@link #reachableSinceMs} is 0.
     */
    public long graceEndMs() {
        return reachableSinceMs() == 0 ? 0 : reachableSinceMs() + GRACE_MS;
    }

    /**
     * Returns whether the group is suspended, so that no lease and no consumer's grace period may end. Always false
     * before {@link FormatFeature#OUTAGE_GRACE}.
     */
    public boolean suspendsLeases() {
        return suspended && shard.has(FormatFeature.OUTAGE_GRACE);
    }

    public boolean isStopped() {
        return stoppedAtMs != RUNNING;
    }

    public boolean isSuspended() {
        return suspended;
    }

    /**
     * Sets whether the group is suspended. Stops the clock in both cases, so call {@link #start} after the end of a
     * suspension.
     */
    public void setSuspended(boolean nowSuspended) {
        suspended = nowSuspended;
        stop();
    }

    /**
     * Writes the clock, and does not change it.
     *
     * @param asStopped whether to write the clock as stopped at its present time, for a copy of the group that
     *     continues later
     */
    public void write(StateWriter out, boolean asStopped) {
        if (out.has(FormatFeature.IDLE_CLOCK)) {
            out.zigzag(offsetMs);
            out.i64(asStopped ? nowMs() : stoppedAtMs);
            out.bool(suspended);
        }
        if (out.has(FormatFeature.OUTAGE_GRACE)) {
            out.varint(asStopped ? 0 : startedMs);
        }
    }

    public void read(StateReader in) {
        if (in.has(FormatFeature.IDLE_CLOCK)) {
            offsetMs = in.zigzag();
            stoppedAtMs = in.i64();
            suspended = in.bool();
        }
        startedMs = in.has(FormatFeature.OUTAGE_GRACE) ? in.varint() : 0;
    }
}
