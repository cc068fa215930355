package io.sluice.tenantmanager.lease;

import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.Limits.Rate;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Several nodes, one simulated grid, time driven by hand in steps of 1 ms: what all of them let through together.
 * They exchange no reports of demand, so their shares are even.
 */
class LeasedLimitsTest {
    private static final long NS_PER_S = 1_000 * NS_PER_MS;

    /** Of the cluster's bucket for a rate and a burst of 1,000. */
    private static final long CAPACITY = 1_050;

    private final SimulatedGrid grid = new SimulatedGrid();
    private final List<CountingMeters> meters = new ArrayList<>();
    private final List<TokenBucket> nodes = new ArrayList<>();
    private final List<SimulatedGrid.Side> sides = new ArrayList<>();
    private final long[] pausedUntilNs = new long[3];
    private long let;

    private void open(Rate rate) {
        grid.forget();
        nodes.clear();
        sides.clear();
        meters.clear();
        Arrays.fill(pausedUntilNs, 0);
        for (int node = 0; node < 3; node++) {
            CountingMeters own = new CountingMeters();
            meters.add(own);
            SimulatedGrid.Side side = grid.new Side();
            sides.add(side);
            LeasedTokenSource source = new LeasedTokenSource(side, grid.background(), grid::currentTimeNanos, own);
            nodes.add(source.open(1, "publish.messagesPerSecond", rate));
        }
    }

    /** A client that publishes as fast as its node's pace allows, so many messages at once. */
    private void pacedClient(int node, int batch) {
        for (int turn = 0; turn < 1_000 && grid.currentTimeNanos() >= pausedUntilNs[node]; turn++) {
            long waitNs = nodes.get(node).take(batch);
            let += batch;
            pausedUntilNs[node] = grid.currentTimeNanos() + waitNs;
        }
    }

    /**
     * Producers that get tokens ahead while none are owed, on two event loops of each node; what they don't use goes
     * back at once.
     */
    private void creditedClient(int node, int batch) {
        TokenBucket bucket = nodes.get(node);
        for (int loop = 0; loop < 2 && bucket.waitNs(1) <= 0; loop++) {
            bucket.take(2L * batch);
            bucket.giveBack(batch);
            let += batch;
        }
    }

    /** A client that publishes only while it need not wait, and tries every ms. */
    private void pollingClient(int node, int batch, int tries) {
        for (int i = 0; i < tries && nodes.get(node).waitNs(batch) <= 0; i++) {
            nodes.get(node).take(batch);
            let += batch;
        }
    }

    private interface Client {
        void step(int node);
    }

    private void run(long forNs, Client client, IntUnaryOperator nodesAtMs) {
        long startNs = grid.currentTimeNanos();
        for (int ms = 0; ms < forNs / NS_PER_MS; ms++) {
            grid.advanceTo(startNs + ms * NS_PER_MS);
            int mask = nodesAtMs.applyAsInt(ms);
            for (int node = 0; node < 3; node++) {
                if ((mask & 1 << node) != 0) {
                    client.step(node);
                }
            }
        }
        grid.advanceTo(startNs + forNs);
    }

    private long letIn(long forNs, Client client, IntUnaryOperator nodesAtMs) {
        long before = let;
        run(forNs, client, nodesAtMs);
        return let - before;
    }

    private static final IntUnaryOperator ALL = ms -> 7;
    private static final IntUnaryOperator FIRST = ms -> 1;

    private static IntUnaryOperator rotating(int everyMs) {
        return ms -> 1 << ms / everyMs % 3;
    }

    private static double deviation(long passed, Rate rate, int seconds) {
        double allowed = (double) rate.perSecond() * seconds;
        return 100 * (passed - rate.burst() - allowed) / allowed;
    }

    private static IntUnaryOperator split(String name) {
        return switch (name) {
            case "even" -> ALL;
            case "one-sided" -> FIRST;
            default -> rotating(Integer.parseInt(name.substring("rotating ".length())));
        };
    }

    @ParameterizedTest
    @CsvSource({"20, 20", "300, 300", "1000, 2000", "1000, 100", "50000, 50000"})
    void thirtySecondsDeviateByLessThanFivePercent(long perSecond, long burst) {
        Rate rate = new Rate(perSecond, burst);
        int batch = (int) Math.max(1, perSecond / 200);
        for (String split :
                List.of("even", "one-sided", "rotating 1", "rotating 50", "rotating 700", "rotating 5000")) {
            open(rate);
            long paced = letIn(30 * NS_PER_S, node -> pacedClient(node, batch), split(split));
            assertThat(deviation(paced, rate, 30)).as("%s, paced", split).isBetween(-5.0, 5.0);
            open(rate);
            long polled = letIn(30 * NS_PER_S, node -> pollingClient(node, batch, 50), split(split));
            assertThat(deviation(polled, rate, 30)).as("%s, polling", split).isBetween(-5.0, 5.0);
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "1000, 1000", "5000, 5000"})
    void tokensTakenAheadHoldOverTheClusterToo(long perSecond, long burst) {
        Rate rate = new Rate(perSecond, burst);
        int batch = (int) Math.max(1, perSecond / 50);
        for (String split : List.of("even", "one-sided", "rotating 1", "rotating 1000")) {
            open(rate);
            letIn(3 * NS_PER_S, node -> creditedClient(node, batch), split(split));
            long passed = letIn(30 * NS_PER_S, node -> creditedClient(node, batch), split(split));
            assertThat(100.0 * passed / (30 * perSecond)).as(split).isBetween(95.0, 105.0);
        }
    }

    @Test
    void theBurstIsTheClustersAndNotEachNodes() {
        open(new Rate(1_000, 2_000));
        grid.advance(3 * NS_PER_S);
        for (int ms = 1; ms <= 300; ms++) {
            letIn(NS_PER_MS, node -> pollingClient(node, 1, 10_000), ALL);
            assertThat(let).isLessThan(2_200L + ms);
        }
        assertThat(let).isGreaterThan(2_200L);
    }

    @Test
    void oneNodeAloneHasTheWholeBurst() {
        open(new Rate(1_000, 2_000));
        grid.advance(3 * NS_PER_S);
        assertThat(letIn(300 * NS_PER_MS, node -> pollingClient(node, 1, 10_000), FIRST))
                .isBetween(2_200L, 2_340L);
    }

    @Test
    void withoutTheGridEachNodeGrantsItsShare() {
        Rate rate = new Rate(1_000, 100);
        open(rate);
        letIn(5 * NS_PER_S, node -> pacedClient(node, 5), ALL);
        grid.gone = true;
        letIn(NS_PER_S, node -> pacedClient(node, 5), ALL);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isZero();
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 5), ALL)).isBetween(28_500L, 31_500L);
        assertThat(letIn(30 * NS_PER_S, node -> pollingClient(node, 5, 50), FIRST))
                .isBetween(9_500L, 10_500L);
    }

    @Test
    void aGridThatAnswersTooLateIsAsGoodAsGone() {
        open(new Rate(1_000, 100));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 5), ALL);
        grid.latencyNs = 3 * NS_PER_S;
        letIn(NS_PER_S, node -> pacedClient(node, 5), ALL);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isZero();
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 5), ALL)).isLessThan(31_500L);
    }

    @Test
    void aNodeThatIsCutOffKeepsItsShareOfTheTokensThatWereLeft() {
        open(new Rate(900, 900));
        grid.advance(3 * NS_PER_S);
        grid.gone = true;
        nodes.get(0).take(100);
        grid.advance(260 * NS_PER_MS);

        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isZero();
        assertThat(letIn(NS_PER_MS, node -> pollingClient(node, 1, 10_000), FIRST))
                .isBetween(195L, 210L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 2_000, 3_000})
    void aGridThatStaysSlowGivesNoFreshShareWithEachAnswer(long latencyMs) {
        open(new Rate(1_000, 1_000));
        grid.advance(3 * NS_PER_S);
        grid.latencyNs = latencyMs * NS_PER_MS;

        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 5), ALL)).isBetween(22_500L, 32_000L);
    }

    @Test
    void aLateAnswerDoesNotMakeANodePayTwice() {
        open(new Rate(1, 900));
        grid.advance(3 * NS_PER_S);
        grid.latencyNs = 400 * NS_PER_MS;
        nodes.get(0).take(100);
        grid.advance(3 * NS_PER_S);

        assertThat(grid.buckets.values().iterator().next().getAvailableTokens()).isBetween(800L, 804L);
    }

    @Test
    void recoversByItselfWithoutABurstBeyondOneBucket() {
        open(new Rate(1_000, 500));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 5), ALL);
        grid.gone = true;
        letIn(20 * NS_PER_S, node -> pacedClient(node, 5), ALL);
        grid.gone = false;
        // The buckets were in the part of the grid that is lost: they are created again.
        grid.buckets.clear();
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 5), ALL)).isBetween(28_500L, 32_000L);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isOne();
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 5), FIRST)).isBetween(28_500L, 31_500L);
    }

    @Test
    void theSmallerSideOfASplitTrustsNoGridOfItsOwn() {
        open(new Rate(900, 90));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        grid.live = 1;
        letIn(NS_PER_S, node -> pacedClient(node, 3), FIRST);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(8_550L, 9_450L);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isZero();
        grid.live = 3;
        letIn(10 * NS_PER_S, node -> pacedClient(node, 3), FIRST);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(25_650L, 28_350L);
    }

    /** So it is in a split, until the grid notices it: who holds the bucket still gets answers. */
    @Test
    void theOnlyNodeThatTheGridAnswersGrantsItsShareToo() {
        open(new Rate(900, 90));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        sides.get(1).deaf = true;
        sides.get(2).deaf = true;
        letIn(4 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), ALL)).isBetween(25_650L, 28_350L);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(8_550L, 9_450L);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isZero();

        sides.forEach(side -> side.deaf = false);
        letIn(12 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(25_650L, 28_350L);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isOne();
    }

    @Test
    void aSingleNodeWithoutAnswersLeavesTheOthersTheirGrid() {
        open(new Rate(900, 90));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        sides.get(2).deaf = true;
        letIn(4 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(25_650L, 28_350L);
        assertThat(meters.get(0).gauge("sluice_limits_grid_available")).isOne();
        assertThat(meters.get(2).gauge("sluice_limits_grid_available")).isZero();
    }

    @Test
    void aShareFollowsTheMembersThatAreLeftAtOnce() {
        open(new Rate(900, 90));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 3), ALL);
        grid.gone = true;
        grid.live = 2;
        // So long that the next try to settle is seconds away.
        letIn(20 * NS_PER_S, node -> pacedClient(node, 3), FIRST);
        assertThat(letIn(NS_PER_S, node -> pacedClient(node, 3), FIRST)).isBetween(440L, 460L);
        grid.live = 1;
        assertThat(letIn(NS_PER_S, node -> pacedClient(node, 3), FIRST)).isLessThan(310L);
    }

    @Test
    void aChangedRateHoldsOnAllNodesAtOnce() {
        open(new Rate(10_000, 1_000));
        letIn(5 * NS_PER_S, node -> pacedClient(node, 20), ALL);
        nodes.forEach(node -> node.configure(new Rate(100, 10)));
        // What was taken before is owed still, but no more than some ms of the old rate.
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 1), ALL)).isBetween(2_000L, 3_150L);
        nodes.forEach(node -> node.configure(new Rate(20_000, 1_000)));
        Arrays.fill(pausedUntilNs, 0);
        assertThat(letIn(30 * NS_PER_S, node -> pacedClient(node, 20), ALL)).isBetween(570_000L, 631_000L);
    }

    @Test
    void bucketsOfManyTenantsReachTheGridWithTheirFirstUse() {
        Rate rate = new Rate(1_000, 2_000);
        for (int node = 0; node < 3; node++) {
            LeasedTokenSource source = new LeasedTokenSource(
                    grid.new Side(), grid.background(), grid::currentTimeNanos, new CountingMeters());
            for (int tenant = 1; tenant < 1_000; tenant++) {
                source.open(tenant, "publish.messagesPerSecond", rate);
            }
            nodes.add(source.open(1_000, "publish.messagesPerSecond", rate));
        }
        grid.advance(3 * NS_PER_S);
        assertThat(grid.buckets).hasSize(LeasedTokenSource.WARM_UP_BUCKET_COUNT);

        assertThat(letIn(300 * NS_PER_MS, node -> pollingClient(node, 1, 10_000), ALL))
                .isBetween(2_200L, 2_500L);
        assertThat(grid.buckets).hasSize(LeasedTokenSource.WARM_UP_BUCKET_COUNT + 1);
    }

    @Test
    void whatNobodyUsesGoesBack() {
        open(new Rate(1_000, 1_000));
        nodes.forEach(node -> node.take(10));
        grid.advance(100 * NS_PER_MS);
        assertThat(grid.buckets.values().iterator().next().getAvailableTokens()).isLessThan(CAPACITY);
        grid.advance(3 * NS_PER_S);
        assertThat(grid.buckets.values().iterator().next().getAvailableTokens()).isEqualTo(CAPACITY);
        int calls = grid.calls;
        grid.advance(60 * NS_PER_S);
        assertThat(grid.calls).isEqualTo(calls);
    }

    @Test
    void aSmallDebtIsPaidOnceAfterTenSeconds() {
        open(new Rate(1_000, 1_000));
        grid.advance(3 * NS_PER_S);
        int calls = grid.calls;
        letIn(9 * NS_PER_S, node -> pollingClient(node, 1, 1), ms -> ms % 1_000 == 0 ? 1 : 0);
        assertThat(let).isEqualTo(9);
        assertThat(grid.calls).isEqualTo(calls);
        assertThat(nodes.get(0).available()).as("as on a node alone").isEqualTo(1_000);

        grid.advance(60 * NS_PER_S);
        assertThat(grid.calls).isEqualTo(calls + 1);
        assertThat(nodes.get(0).available()).isEqualTo(1_000);
    }

    @Test
    void aBusyTenantAsksTheGridOncePerLeaseAndNotOncePerMessage() {
        open(new Rate(100_000, 100_000));
        letIn(
                10 * NS_PER_S,
                node -> {
                    for (int i = 0; i < 10; i++) {
                        nodes.get(node).take(1);
                        let++;
                    }
                },
                ALL);
        assertThat(let).isEqualTo(300_000);
        assertThat(grid.calls).isLessThan(700);
    }

    @Test
    void aTenantAtItsLimitAsksTheGridTwentyTimesASecond() {
        open(new Rate(1_000, 1_000));
        letIn(5 * NS_PER_S, node -> pollingClient(node, 5, 50), ALL);
        int before = grid.calls;
        letIn(10 * NS_PER_S, node -> pollingClient(node, 5, 50), ALL);
        assertThat(grid.calls - before).isLessThan(3 * 10 * 25);
    }

    @Test
    void aClosedBucketGivesBackWhatItHolds() {
        open(new Rate(1_000, 1_000));
        nodes.forEach(node -> node.take(1));
        grid.advance(50 * NS_PER_MS);
        nodes.forEach(TokenBucket::close);
        grid.advance(10 * NS_PER_MS);
        assertThat(grid.buckets.values().iterator().next().getAvailableTokens()).isEqualTo(CAPACITY);
    }
}
