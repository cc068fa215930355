package io.sluice.gateway.spi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.scheduling.FairInputScheduler;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GrowthThrottleTest implements Timers {
    private final ManualLoop time = new ManualLoop();
    private final HeavyTenants heavy = new HeavyTenants(new Contention(this::nowNs));
    private final MemoryWaiters waiters = new MemoryWaiters(
            time::after, new FairInputScheduler(new EndOfTurnTasks(time), this, heavy).growthThrottle());
    private final ClientMemory node = ClientMemory.of(64 << 20);
    private final List<Long> served = new ArrayList<>();
    private long workedNs;

    @Override
    public long nowNs() {
        return time.nowNs() + workedNs;
    }

    @Override
    public void after(long delayMs, Runnable task) {
        time.after(delayMs, task);
    }

    /** Each of its messages takes the loop 5 ms. */
    private final class Client implements Runnable {
        private final FakeWire wire = new FakeWire(new ConnectionMemory(node, waiters), time::nowNs);
        private final long bytes;
        private int leftCount;

        Client(long tenantId, int count, long bytes) {
            this.bytes = bytes;
            this.leftCount = count;
            wire.memory().join(tenantId, 1);
        }

        @Override
        public void run() {
            for (; leftCount > 0; leftCount--) {
                Reservation room = Reservation.forOutput(wire, bytes, this);
                if (room == null) {
                    return;
                }
                workedNs += 5_000_000;
                served.add(wire.memory().tenantId());
                room.close();
            }
        }
    }

    @Test
    void aTenantWhoseMessagesGrowIsHeavyAndYieldsBetweenThem() {
        new Client(1, 2, 4 << 20).run();
        new Client(1, 2, 30 << 20).run();
        new Client(2, 2, 1_000).run();

        assertThat(heavy.isHeavy(1)).isTrue();
        assertThat(served).containsExactly(1L, 2L, 2L);
        time.pass(100);
        assertThat(served).hasSize(6);
        assertThat(waiters.size()).isZero();
    }

    @Test
    void aPausedTenantAtTheHeadOfTheLineLeavesTheOtherLoanToItsNeighbour() {
        Client holder = new Client(1, 0, 0);
        Reservation loan = Reservation.forOutput(holder.wire, 30 << 20, null);
        Client waiting = new Client(1, 1, 30 << 20);
        waiting.run();
        time.pass(20);
        loan.close();

        assertThat(served).isEmpty();
        assertThat(Reservation.forOutput(new Client(2, 0, 0).wire, 30 << 20, null))
                .isNotNull();
    }

    @Test
    void itPausesWhileALightTenantWaitsForTheLoop() {
        heavy.contention().recordRequest(2);
        new Client(1, 3, 4 << 20).run();

        time.pass(5);
        assertThat(served).hasSize(1);
        time.pass(500);
        assertThat(served).hasSize(3);
    }
}
