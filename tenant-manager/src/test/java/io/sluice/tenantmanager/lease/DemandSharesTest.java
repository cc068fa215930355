package io.sluice.tenantmanager.lease;

import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_MS;
import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_S;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.Limits.Rate;
import io.sluice.tenantmanager.lease.DemandReport.Demand;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How three nodes divide a rate of 1,000 while the grid is late, gone or split. */
final class DemandSharesTest {
    private static final int FLOOD = 3_000;
    private static final Rate RATE = new Rate(1_000, 1_000);

    private final SimulatedGrid grid = new SimulatedGrid();
    private final List<SimulatedNode> nodes = SimulatedNode.cluster(grid);
    private final List<TokenBucket> buckets =
            nodes.stream().map(node -> node.source.open(1, "publish", RATE)).toList();
    private final long[] pausedUntilNs = new long[3];
    private boolean refusing;

    /** Returns the messages a second that each node lets through. @param offered a second, at each node */
    private double[] run(int seconds, int... offered) {
        double[] passed = new double[3];
        for (int ms = 0; ms < seconds * 1_000; ms++) {
            grid.advance(NS_PER_MS);
            for (int node = 0; node < 3; node++) {
                int at = node;
                for (int due = offered[node] * (ms + 1) / 1_000 - offered[node] * ms / 1_000; due > 0; due--) {
                    publish(node, () -> passed[at] += 1.0 / seconds);
                }
            }
        }
        return passed;
    }

    private void publish(int node, Runnable passed) {
        TokenBucket bucket = buckets.get(node);
        if (refusing) {
            nodes.get(node).request(1, (count, more) -> bucket.inquire(1, more), () -> {
                if (bucket.shortfallNs(1) == 0) {
                    bucket.take(1);
                    passed.run();
                }
            });
        } else if (grid.currentTimeNanos() >= pausedUntilNs[node]) {
            pausedUntilNs[node] = grid.currentTimeNanos() + bucket.take(1);
            passed.run();
        }
    }

    /** The same after the shares have had time to follow. */
    private double[] settled(int... offered) {
        run(6, offered);
        return run(20, offered);
    }

    private static double sum(double[] passed) {
        return Arrays.stream(passed).sum();
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 240, 400, 3_000, 60_000})
    void oneNodeGetsTheWholeRateHoweverLateTheGridIs(long latencyMs) {
        grid.latencyNs = latencyMs * NS_PER_MS;
        assertThat(settled(FLOOD, 0, 0)[0]).as("paced").isBetween(950.0, 1_030.0);
        refusing = true;
        assertThat(settled(0, FLOOD, 0)[1]).as("refused").isBetween(950.0, 1_030.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 240, 400, 3_000, 60_000})
    void allNodesTogetherGetNoMore(long latencyMs) {
        grid.latencyNs = latencyMs * NS_PER_MS;
        assertThat(sum(settled(FLOOD, FLOOD, FLOOD))).as("paced").isBetween(950.0, 1_050.0);
        refusing = true;
        assertThat(sum(settled(FLOOD, FLOOD, 0))).as("refused").isBetween(950.0, 1_050.0);
    }

    @Test
    void aTenantLosesNothingWhenTheGridFailsUnderItsLoad() {
        settled(FLOOD, 0, 0);
        grid.gone = true;

        assertThat(run(3, FLOOD, 0, 0)[0]).isBetween(900.0, 1_050.0);
    }

    @Test
    void aModestClientIsServedInFullBesideAFloodAtAnotherNode() {
        grid.gone = true;
        refusing = true;
        double[] passed = settled(FLOOD, 100, 0);

        assertThat(passed[1]).isGreaterThan(99.0);
        assertThat(sum(passed)).isBetween(930.0, 1_010.0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7})
    void movingBetweenNodesBringsNoMore(int everySeconds) {
        grid.gone = true;
        refusing = true;
        run(3, FLOOD, FLOOD, FLOOD);
        double passed = 0;
        for (int move = 0; move < 12; move++) {
            int[] offered = new int[3];
            offered[move % 3] = FLOOD;
            passed += sum(run(everySeconds, offered));
        }

        assertThat(passed / 12).isBetween(330.0, 1_030.0);
    }

    @Test
    void nodesThatTheGridAnswersLeaveRoomForOneThatItDoesNot() {
        nodes.get(2).side.deaf = true;
        double[] passed = settled(FLOOD, FLOOD, FLOOD);
        assertThat(sum(passed)).isBetween(950.0, 1_050.0);
        assertThat(passed[2]).isBetween(310.0, 350.0);

        assertThat(settled(0, 0, FLOOD)[2]).isBetween(950.0, 1_010.0);
        assertThat(settled(FLOOD, 0, 0)[0]).isBetween(990.0, 1_010.0);
    }

    @Test
    void aRequestThatIsLargerThanAShareWaitsForOneAnswer() {
        SimulatedNode node = nodes.get(1);
        TokenBucket bucket = buckets.get(1);
        nodes.get(0).side.deaf = true;
        settled(FLOOD, 0, 0);
        assertThat(bucket.available()).isLessThan(20);

        node.request(500, (count, more) -> bucket.inquire(500, more), () -> {});
        grid.advance(10 * NS_PER_MS);

        assertThat(node.isIdle()).isTrue();
    }

    @Test
    void aTenantWithinItsRateIsServedInFullWhenItMovesToAnotherNode() {
        grid.gone = true;
        refusing = true;
        settled(200, 0, 0);

        assertThat(run(2, 0, 200, 0)[1]).isGreaterThan(199.0);
    }

    @Test
    void theWholeRateMovesToAnotherNodeInFiveSeconds() {
        grid.gone = true;
        settled(FLOOD, 0, 0);
        run(5, 0, FLOOD, 0);

        assertThat(run(1, 0, FLOOD, 0)[1]).isGreaterThan(900.0);
    }

    @Test
    void theClaimOfADeadNodeEndsOnceItNoLongerCountsAsAlive() {
        nodes.get(0).side.deaf = true;
        settled(FLOOD, 0, 0);
        nodes.get(0).reports = false;
        grid.advance(1_500 * NS_PER_MS);
        DemandBoard board = nodes.get(1).source.demands();

        assertThat(board.shareOf("1/publish", true, 3)).isLessThan(0.02);
        assertThat(board.shareOf("1/publish", true, 2)).isEqualTo(0.5);
        assertThat(board.shareOf("1/publish", false, 2)).isOne();
    }

    @Test
    void anOutageIsRetriedAfterASecondAlsoRightAfterALongOne() {
        LeasedTokenSource source = nodes.get(0).source;
        grid.live = 1;
        run(20, 200, 0, 0);
        grid.live = 3;
        for (int second = 0; second < 10 && !source.isGridAvailable(); second++) {
            run(1, 200, 0, 0);
        }
        assertThat(source.isGridAvailable()).isTrue();

        grid.live = 1;
        buckets.get(0).take(500);
        grid.advance(100 * NS_PER_MS);
        grid.live = 3;
        assertThat(source.isGridAvailable()).isFalse();
        grid.advance(NS_PER_S);
        assertThat(source.isGridAvailable()).isTrue();
    }

    @Test
    void aSplitOfTheGridIntoSingleNodesKeepsTheRate() {
        grid.live = 1;

        assertThat(settled(FLOOD, 0, 0)[0]).isBetween(950.0, 1_010.0);
        assertThat(sum(settled(FLOOD, FLOOD, FLOOD))).isBetween(950.0, 1_030.0);
    }

    @Test
    void aNodeThatDoesNotReportKeepsAnEvenShare() {
        settled(FLOOD, 0, 0);
        grid.gone = true;
        nodes.get(2).reports = false;
        run(3, FLOOD, 0, FLOOD);
        double[] passed = settled(FLOOD, 0, FLOOD);

        assertThat(passed[0]).isBetween(640.0, 670.0);
        assertThat(passed[2]).isBetween(325.0, 340.0);
    }

    @Test
    void anIdleNodeHasTheWholeBurstOnceTheGridIsBack() {
        nodes.get(0).side.deaf = true;
        settled(FLOOD, 0, 0);
        assertThat(buckets.get(1).available()).isLessThan(20);
        nodes.get(0).side.deaf = false;
        grid.advance(20 * NS_PER_S);

        assertThat(buckets.get(1).available()).isEqualTo(1_000);
    }

    @Test
    void oneLateAnswerLeavesAQuietTenantItsBurst() {
        grid.advance(NS_PER_S / 2);
        grid.latencyNs = 400 * NS_PER_MS;
        buckets.get(0).take(1);
        grid.advance(10_300 * NS_PER_MS);
        assertThat(buckets.get(0).available()).isEqualTo(333);

        grid.advance(101 * NS_PER_MS);
        assertThat(buckets.get(0).available()).isEqualTo(1_000);
    }

    @Test
    void aReportNamesOnlyTheBucketsWithTheHighestDemand() {
        LeasedTokenSource source = nodes.get(0).source;
        LongStream.range(2, 3_000)
                .forEach(id -> source.open(id, "publish", RATE).take(id == 2_999 ? 800 : 50));
        grid.advance(NS_PER_S);

        assertThat(nodes.get(0).lastReport.demands())
                .hasSize(DemandBoard.MAX_DEMANDS)
                .containsKey("2999/publish");
    }

    /** Nodes of different releases read each other's reports. */
    @Test
    void aReportKeepsItsLayout() {
        JsonObject json = new JsonObject("{\"node\":\"n1\",\"connected\":{\"1/a\":250},\"cutOff\":{\"2/b\":1000}}");
        DemandReport report = new DemandReport(
                "n1", Map.of("1/a", new Demand("1/a", 0.25, false), "2/b", new Demand("2/b", 1, true)));

        assertThat(report.toJson().encode()).isEqualTo(json.encode());
        assertThat(DemandReport.of(json)).isEqualTo(report);
    }
}
