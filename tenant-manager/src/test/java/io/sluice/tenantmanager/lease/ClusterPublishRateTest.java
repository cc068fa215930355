package io.sluice.tenantmanager.lease;

import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.fakes.OneTenant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the gates of three nodes let through of one tenant's publish rate, in simulated time. */
final class ClusterPublishRateTest {
    private static final int NODES = 3;
    private static final int LOOPS = 2;
    private static final int SECONDS = 30;

    private final SimulatedGrid grid = new SimulatedGrid();
    private final List<TenantGate> gates = new ArrayList<>();
    private long let;

    /** What clients do at a node in one ms. */
    private interface Clients {
        void publish(TenantGate gate);
    }

    /** Producers that wait for credit on each event loop, and use it at once. */
    private void keepToCredit(TenantGate gate) {
        for (int loop = 0; loop < LOOPS; loop++) {
            int share = gate.publishShare(100, 10);
            if (gate.reservePublish(share, 100L * share) == Verdict.ADMITTED) {
                let += share;
            }
        }
    }

    /** They get credit for more than they send, and leave. */
    private void openAndLeave(TenantGate gate) {
        int share = gate.publishShare(100, 0);
        if (gate.reservePublish(share, 100L * share) == Verdict.ADMITTED) {
            let++;
            gate.returnPublish(share - 1, 100L * (share - 1));
        }
    }

    private void ignoreCredit(TenantGate gate) {
        for (int i = 0; i < 7; i++) {
            if (!(gate.takePublish(1, 100, false) instanceof Verdict.Refused)) {
                let++;
            }
        }
    }

    private double percent(long perSecond, int movesAfterMs, Clients clients) {
        Limits limits = new Limits(
                new Limits.Rate(perSecond, perSecond), null, null, null, null, -1, -1, -1, -1, -1, -1, false);
        grid.forget();
        gates.clear();
        for (int node = 0; node < NODES; node++) {
            CountingMeters meters = new CountingMeters();
            LeasedTokenSource source =
                    new LeasedTokenSource(grid.new Side(), new ByHand(), grid::currentTimeNanos, meters);
            gates.add(new AdmissionControl(new OneTenant(limits), source, meters).gate(1));
        }
        run(3_000, movesAfterMs, clients);
        let = 0;
        run(SECONDS * 1_000, movesAfterMs, clients);
        return 100.0 * let / (perSecond * SECONDS);
    }

    /** @param movesAfterMs when the clients go to the next node; 0: there are some at each */
    private void run(int forMs, int movesAfterMs, Clients clients) {
        for (int ms = 0; ms < forMs; ms++) {
            grid.advance(NS_PER_MS);
            for (int node = 0; node < NODES; node++) {
                if (movesAfterMs == 0 || ms / movesAfterMs % NODES == node) {
                    clients.publish(gates.get(node));
                }
            }
        }
    }

    private final class ByHand implements LeasedTokenSource.Background {
        @Override
        public void run(Runnable task, long delayNs) {
            grid.plan(task, delayNs);
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void clientsOfAllNodesShareTheRate(long perSecond) {
        assertThat(percent(perSecond, 0, this::keepToCredit)).isBetween(95.0, 105.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void goingToAnotherNodeEverySecondBringsNoMore(long perSecond) {
        assertThat(percent(perSecond, 1_000, this::keepToCredit)).isBetween(95.0, 105.0);
        assertThat(percent(perSecond, 1_000, this::openAndLeave)).isLessThan(105.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void ignoringCreditBringsNoMore(long perSecond) {
        assertThat(percent(perSecond, 0, this::ignoreCredit)).isLessThan(105.0);
        assertThat(percent(perSecond, 1_000, this::ignoreCredit)).isLessThan(105.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void allOfThemTogetherGetNoMore(long perSecond) {
        Clients all = gate -> {
            keepToCredit(gate);
            openAndLeave(gate);
            ignoreCredit(gate);
        };
        assertThat(percent(perSecond, 0, all)).isBetween(90.0, 105.0);
        assertThat(percent(perSecond, 1_000, all)).isBetween(90.0, 105.0);
    }
}
