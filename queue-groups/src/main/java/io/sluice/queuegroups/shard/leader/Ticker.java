package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Proposes a TICK when the machine says that something is due, and no sooner than a few ms after the one before.
 *
 * <p><em>Invariants:</em> at most one tick waits or is in flight, and at most one timer is armed. <em>Confined to:</em>
 * the shard's context.
 */
final class Ticker {
    /** The machine's due time may be early: without a pause ticks would chase each other. */
    private static final long MIN_PAUSE_MS = 5;
    /** The longest timer. The shard's time may step forward while a timer runs, which delays a tick by up to this. */
    private static final long MAX_TIMER_MS = 1_000;

    private static final ShardCommand TICK = new TickCommand().forShard();

    private final Vertx vertx;
    private final LongSupplier clockMs;
    private final Consumer<Pending> propose;
    private boolean ticking;
    private long timerId = -1;
    private long timerDueMs;

    /** @param clockMs the shard's time @param propose takes the tick on its way into the log */
    Ticker(Vertx vertx, LongSupplier clockMs, Consumer<Pending> propose) {
        this.vertx = vertx;
        this.clockMs = clockMs;
        this.propose = propose;
    }

    /** Arms the timer for what the machine has due at {@code dueMs}. */
    void due(long dueMs) {
        if (ticking || dueMs == Long.MAX_VALUE) {
            return;
        }
        long nowMs = clockMs.getAsLong();
        long atMs = Math.min(Math.max(dueMs, nowMs + MIN_PAUSE_MS), nowMs + MAX_TIMER_MS);
        if (timerId >= 0) {
            if (timerDueMs <= atMs) {
                return;
            }
            vertx.cancelTimer(timerId);
        }
        timerDueMs = atMs;
        timerId = vertx.setTimer(atMs - nowMs, fired -> {
            timerId = -1;
            // The shard's clock may be the slower one: a tick that comes too early would do nothing.
            if (clockMs.getAsLong() >= dueMs) {
                tick();
            } else {
                due(dueMs);
            }
        });
    }

    /** Proposes a tick now, if none is on its way. */
    private void tick() {
        if (!ticking) {
            ticking = true;
            propose.accept(new Pending(TICK, failure -> ticking = false));
        }
    }

    void stop() {
        if (timerId >= 0) {
            vertx.cancelTimer(timerId);
            timerId = -1;
        }
    }
}
