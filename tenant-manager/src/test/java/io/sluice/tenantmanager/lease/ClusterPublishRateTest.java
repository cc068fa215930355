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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the gates of three nodes let through of one tenant's publish rate, in simulated time. */
final class ClusterPublishRateTest {
    private static final int NODES = 3;
    private static final int LOOPS = 2;
    private static final int SECONDS = 30;

    private final SimulatedGrid grid = new SimulatedGrid();
    private final List<TenantGate> gates = new ArrayList<>();
    private final List<AdmissionControl> admissions = new ArrayList<>();
    private long let;

    /** What clients do at a node in one ms. */
    private interface Clients {
        void publish(TenantGate gate);
    }

    /** Producers that wait for credit on each event loop, and use it at once. */
    private void keepToCredit(TenantGate gate) {
        for (int loop = 0; loop < LOOPS; loop++) {
            int share = gate.publishShare(100, 10);
            if (Verdict.ADMITTED.equals(gate.reservePublish(share, 100L * share))) {
                let += share;
            }
        }
    }

    /** They get credit for more than they send, and leave. */
    private void openAndLeave(TenantGate gate) {
        int share = gate.publishShare(100, 0);
        if (Verdict.ADMITTED.equals(gate.reservePublish(share, 100L * share))) {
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

    private void open(long perSecond) {
        Limits limits = new Limits(
                new Limits.Rate(perSecond, perSecond), null, null, null, null, -1, -1, -1, -1, -1, -1, false);
        grid.forget();
        gates.clear();
        admissions.clear();
        for (int node = 0; node < NODES; node++) {
            CountingMeters meters = new CountingMeters();
            LeasedTokenSource source =
                    new LeasedTokenSource(grid.new Side(), grid.background(), grid::currentTimeNanos, meters);
            admissions.add(new AdmissionControl(new OneTenant(limits), source, meters));
            gates.add(admissions.get(node).gate(1));
        }
    }

    private double percent(long perSecond, int movesAfterMs, Clients clients) {
        open(perSecond);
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

    /** Each message comes from a new producer, which holds its credit for half a second. */
    @ParameterizedTest
    @ValueSource(longs = {1, 240, 400, 3_000, 60_000})
    void fiveMessagesASecondNeverWaitForASlowGrid(long latencyMs) {
        open(5_000);
        grid.advance(3_000 * NS_PER_MS);
        grid.latencyNs = latencyMs * NS_PER_MS;
        TenantGate gate = gates.get(0);

        for (int message = 0; message < 5 * SECONDS; message++) {
            int share = gate.publishShare(100, 0);
            assertThat(gate.reservePublish(share, 100L * share))
                    .as("credit for message %d", message)
                    .isEqualTo(Verdict.ADMITTED);
            grid.plan(() -> gate.returnPublish(share - 1, 100L * (share - 1)), 500 * NS_PER_MS);
            grid.advance(200 * NS_PER_MS);
        }
    }

    /** A client on a busy machine asks for credit ten times a second. */
    @ParameterizedTest
    @ValueSource(longs = {1, 100, 240})
    void aSlowClientThatUsesUpItsCreditGetsTheWholeRate(long latencyMs) {
        open(1_000);
        grid.advance(3_000 * NS_PER_MS);
        grid.latencyNs = latencyMs * NS_PER_MS;
        TenantGate gate = gates.get(0);

        for (int trip = 0; trip < 10 * SECONDS; trip++) {
            int share = gate.starvedPublishShare(100, 0);
            let += Verdict.ADMITTED.equals(gate.reservePublish(share, 100L * share)) ? share : 0;
            grid.advance(100 * NS_PER_MS);
        }
        assertThat(let).isBetween(28_500L, 31_100L);
    }

    @Test
    void aQuietTenantCallsTheGridLessOftenThanItPublishes() {
        open(5_000);
        grid.advance(3_000 * NS_PER_MS);
        int before = grid.calls;
        TenantGate gate = gates.get(0);

        for (int message = 0; message < 100; message++) {
            int share = gate.publishShare(100, 0);
            assertThat(gate.reservePublish(share, 100L * share)).isEqualTo(Verdict.ADMITTED);
            grid.advance(500 * NS_PER_MS);
            gate.returnPublish(share - 1, 100L * (share - 1));
            grid.advance(1_200 * NS_PER_MS);
        }
        assertThat(grid.calls - before).isBetween(10, 40);
    }

    @Test
    void aWaitIsBlamedOnTheGridOnlyWhileThatIsSlow() {
        open(1_000);
        run(3_000, 0, this::keepToCredit);
        assertThat(waitedForGrid()).isFalse();
        assertThat(refusal()).doesNotContain("grid");

        grid.latencyNs = 400 * NS_PER_MS;
        run(3_000, 0, this::keepToCredit);
        assertThat(waitedForGrid()).isTrue();
        assertThat(refusal()).contains("Hazelcast is slow");

        grid.latencyNs = NS_PER_MS;
        run(5_000, 0, this::keepToCredit);
        assertThat(waitedForGrid()).isFalse();
    }

    private boolean waitedForGrid() {
        return admissions.get(0).waitedForGrid("acme", "publish.messagesPerSecond");
    }

    private String refusal() {
        return ((Verdict.Refused) gates.get(0).takePublish(1_000, 1_000, true)).message();
    }
}
