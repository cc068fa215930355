package io.sluice.gateway.scheduling;

import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.GrowthThrottle;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LoopTurn;
import io.sluice.gateway.spi.Timers;
import io.sluice.queuegroups.api.HeavyTenants;
import java.util.function.LongSupplier;

/**
 * Schedules the clients that have sent more than one turn of their event loop should process. They continue in later
 * turns, so that the event loop reads from other clients in between. Tenants are served in rotation, and so are the
 * clients of each tenant.
 *
 * <p>A turn is limited by time, because the same work takes a hundred times as long on a busy machine before the code
 * is compiled. Clients of {@link HeavyTenants} also wait here while these tenants are paused.
 *
 * <p>A turn that begins late may last for a quarter of its delay. So the clients of light tenants do not starve while
 * other work keeps the event loop busy.
 *
 * <p>Expanding a message, for example by decompression, counts as work of its tenant. All heavy tenants together get
 * the time of one turn for that.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class FairInputScheduler implements InputScheduler {
    /**
     * The time that one turn spends on the input of all clients. Afterwards, each client is served at most once more.
     */
    public static final long TURN_NS = 1_000_000;

    /** This many clients fill a turn if each uses all of its time. */
    public static final int CLIENTS_PER_TURN = 4;

    private static final long LONGEST_TURN_NS = 20_000_000;
    private static final int DELAY_PER_TURN_TIME = 4;

    private final LoopTurn turn;
    private final Timers timers;
    private final HeavyTenants heavy;
    private final Waiting forNextTurn = new Waiting(() -> 0);
    private final Waiting forEndOfPause;
    private final Runnable endTurn = this::endTurn;
    private boolean begun;
    private long beganNs;
    private long turnNs = TURN_NS;
    private long turnNumber = 1;

    /** Whether a message of a heavy tenant has grown in this turn. */
    private boolean heavyGrew;

    private long heavyGrewNs;

    public FairInputScheduler(LoopTurn turn, Timers timers, HeavyTenants heavy) {
        this.turn = turn;
        this.timers = timers;
        this.heavy = heavy;
        this.forEndOfPause = new Waiting(heavy::pauseMs);
    }

    @Override
    public Share share(ConnectionMemory memory) {
        return new ClientShare(memory);
    }

    private final class ClientShare implements Share {
        private final ConnectionMemory memory;
        private long servedInTurn;
        private long sinceNs;
        private long admittedNs;

        private ClientShare(ConnectionMemory memory) {
            this.memory = memory;
        }

        @Override
        public boolean admits() {
            if (isPaused(memory.tenantId())) {
                return false;
            }
            admitAnyway();
            if (servedInTurn != turnNumber) {
                servedInTurn = turnNumber;
                sinceNs = admittedNs;
                return true;
            }
            return hasTime(admittedNs);
        }

        @Override
        public void admitAnyway() {
            admittedNs = timers.nowNs();
            beginTurn(admittedNs);
        }

        @Override
        public boolean hasTime() {
            return hasTime(timers.nowNs());
        }

        private boolean hasTime(long nowNs) {
            // Heavy tenants get no longer turn: the pause that follows is capped, and would not make up for it.
            long ownTurnNs = turnNs > TURN_NS && heavy.isHeavy(memory.tenantId()) ? TURN_NS : turnNs;
            return nowNs - sinceNs < ownTurnNs / CLIENTS_PER_TURN && nowNs - beganNs < ownTurnNs;
        }

        @Override
        public void served(int frameCount, int bytes) {
            heavy.recordUsage(memory.tenantId(), frameCount, bytes);
            if (heavy.isHeavy(memory.tenantId())) {
                heavy.recordWork(timers.nowNs() - admittedNs);
            }
        }

        @Override
        public void continueLater(Runnable part) {
            later(memory.tenantId(), part);
        }
    }

    public GrowthThrottle growthThrottle() {
        return new Growth();
    }

    private final class Growth implements GrowthThrottle {
        @Override
        public boolean admits(long tenantId) {
            boolean isOver = heavyGrew && timers.nowNs() - heavyGrewNs >= TURN_NS;
            return !isPaused(tenantId) && !(isOver && heavy.isHeavy(tenantId));
        }

        @Override
        public void grows(long tenantId, long bytes) {
            long nowNs = timers.nowNs();
            beginTurn(nowNs);
            heavy.recordUsage(tenantId, 0, bytes);
            if (!heavyGrew && heavy.isHeavy(tenantId)) {
                heavyGrew = true;
                heavyGrewNs = nowNs;
            }
        }

        @Override
        public void continueLater(long tenantId, Runnable task) {
            later(tenantId, task);
        }
    }

    /**
     * Returns whether the tenant is heavy and must wait. That is also true just after a pause, so that a client does
     * not overtake those that have waited.
     */
    private boolean isPaused(long tenantId) {
        return (forEndOfPause.armed || heavy.pauseMs() > 0) && heavy.isHeavy(tenantId);
    }

    private void later(long tenantId, Runnable part) {
        (isPaused(tenantId) ? forEndOfPause : forNextTurn).add(tenantId, part);
    }

    private void beginTurn(long nowNs) {
        if (!begun) {
            begun = true;
            beganNs = nowNs;
            turn.atEnd(endTurn);
        }
    }

    private void endTurn() {
        if (begun) {
            heavy.contention().stepTook(timers.nowNs() - beganNs);
        }
        if (heavyGrew) {
            heavyGrew = false;
            heavy.recordWork(timers.nowNs() - heavyGrewNs);
        }
        begun = false;
        turnNs = TURN_NS;
        turnNumber++;
    }

    /** Tasks of clients that continue in a separate turn, after a delay. */
    private final class Waiting {
        private final RoundRobinTasks lines = new RoundRobinTasks();
        private final LongSupplier delayMs;
        private boolean armed;
        private long dueNs;

        Waiting(LongSupplier delayMs) {
            this.delayMs = delayMs;
        }

        void add(long tenantId, Runnable part) {
            lines.add(tenantId, part);
            arm();
        }

        private void arm() {
            if (!armed && !lines.isEmpty()) {
                armed = true;
                long ms = delayMs.getAsLong();
                dueNs = timers.nowNs() + ms * 1_000_000;
                timers.after(ms, this::fire);
            }
        }

        private void fire() {
            armed = false;
            endTurn();
            beginTurn(timers.nowNs());
            turnNs = Math.max(TURN_NS, Math.min((beganNs - dueNs) / DELAY_PER_TURN_TIME, LONGEST_TURN_NS));
            // If the pause has been extended meanwhile, all tasks still run, so that tenants that have become light
            // continue.
            boolean paused = delayMs.getAsLong() > 0;
            // Tasks that add themselves again have had their share of this turn.
            for (int left = lines.size(); left > 0 && mayGoOn(paused); left--) {
                EndOfTurnTasks.runOne(lines.next());
            }
            arm();
        }

        private boolean mayGoOn(boolean wasPaused) {
            return timers.nowNs() - beganNs < turnNs && (wasPaused || delayMs.getAsLong() == 0);
        }
    }
}
