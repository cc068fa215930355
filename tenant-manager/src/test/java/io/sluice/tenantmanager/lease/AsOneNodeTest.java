package io.sluice.tenantmanager.lease;

import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_MS;
import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_S;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.admission.LocalTokenSource;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Limits.Rate;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.ScopedLimit;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.fakes.OneTenant;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares what three nodes refuse with what a node alone refuses, for seeded rates, latencies and requests. */
final class AsOneNodeTest {
    private static final long[] RATES = {1, 7, 25, 100, 1_000, 5_000, 1_000_000};
    private static final double[] BURST_SECONDS = {0.1, 1, 1, 1, 10};
    private static final String QUEUE = "queue:g/q";

    private final SimulatedGrid grid = new SimulatedGrid();
    private final List<SimulatedNode> nodes = SimulatedNode.cluster(grid);
    private long admitted;

    /** The rates that refuse. */
    private enum Kind {
        MESSAGES,
        BYTES,
        OPERATIONS,
        RULE
    }

    /** One rate of a tenant on one node. */
    private record Limit(Kind kind, TenantGate gate) {
        static Limit open(Kind kind, Rate rate, TokenSource source) {
            Limits limits = new Limits(
                    kind == Kind.MESSAGES ? rate : null,
                    kind == Kind.BYTES ? rate : null,
                    null,
                    null,
                    kind == Kind.OPERATIONS ? rate : null,
                    -1,
                    -1,
                    -1,
                    -1,
                    -1,
                    -1,
                    true);
            List<ScopedLimit> rules = kind == Kind.RULE
                    ? List.of(new ScopedLimit(QUEUE, "publish.bytesPerSecond", rate.perSecond(), rate.burst(), false))
                    : List.of();
            OneTenant tenant = new OneTenant(limits);
            tenant.view = new TenantView(1, "acme", "123456789012", false, 1, limits, Map.of(), rules);
            return new Limit(kind, new AdmissionControl(tenant, source, new CountingMeters()).gate(1));
        }

        @Nullable
        CompletionStage<Void> inquire(long tokens, long moreCount, long moreTokens) {
            return switch (kind) {
                case MESSAGES -> gate.inquirePublish((int) tokens, 1, moreTokens, moreCount);
                case BYTES -> gate.inquirePublish(1, tokens, moreCount, moreTokens);
                case OPERATIONS -> gate.inquireOperations((int) tokens, moreTokens);
                case RULE -> rule().inquire(tokens, moreTokens);
            };
        }

        boolean admits(long tokens) {
            Verdict verdict = switch (kind) {
                case MESSAGES -> gate.takeAtomicPublish((int) tokens, 1, true);
                case BYTES -> gate.takePublish(1, tokens, true);
                case OPERATIONS -> gate.takeOperations((int) tokens);
                case RULE -> takeOfRule(tokens);
            };
            return !(verdict instanceof Verdict.Refused);
        }

        private Verdict takeOfRule(long tokens) {
            Verdict refusal = rule().refusal(tokens);
            if (refusal == null) {
                rule().take(tokens);
            }
            return refusal == null ? Verdict.ADMITTED : refusal;
        }

        private RuleGate rule() {
            return gate.publishRules().of(QUEUE).get(0);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sluice.test.rateSeeds", 60));
    }

    private Rate begin(Random random) {
        long perSecond = RATES[random.nextInt(RATES.length)];
        double seconds = BURST_SECONDS[random.nextInt(BURST_SECONDS.length)];
        grid.latencyNs = random.nextLong(NS_PER_MS / 5, 20 * NS_PER_MS);
        return new Rate(perSecond, Math.max(1, (long) (perSecond * seconds)));
    }

    private List<Limit> open(Kind kind, Rate rate) {
        return nodes.stream().map(node -> Limit.open(kind, rate, node.source)).toList();
    }

    /** Pauses, large requests, bursts of small ones, and steady streams below and above the rate. */
    private void offer(Random random, Rate rate, LongConsumer request) {
        long small = Math.max(1, rate.burst() / 200);
        for (int step = 0; step < 40; step++) {
            switch (random.nextInt(5)) {
                case 0 -> grid.advance(random.nextLong(12 * NS_PER_S));
                case 1 -> request.accept(random.nextLong(1, rate.burst() * 3 / 2 + 2));
                case 2 -> LongStream.range(0, random.nextInt(260)).forEach(each -> request.accept(small));
                case 3 -> request.accept(1);
                default -> {
                    long gapNs = (long) (NS_PER_S * random.nextDouble(0.5, 3) * small / rate.perSecond());
                    for (int i = 0; i < 300; i++) {
                        request.accept(small);
                        grid.advance(gapNs);
                    }
                }
            }
            grid.advance(random.nextLong(300 * NS_PER_MS));
        }
        grid.advance(NS_PER_S);
    }

    private void request(int node, Limit limit, long tokens, Runnable judge) {
        nodes.get(node).request(tokens, (count, more) -> limit.inquire(tokens, count, more), judge);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneNodeOfThreeGivesTheVerdictsOfANodeAlone(long seed) {
        Random random = new Random(seed * 7_919);
        Rate rate = begin(random);
        Kind kind = Kind.values()[(int) (seed % 4)];
        int node = random.nextInt(3);
        Limit shared = open(kind, rate).get(node);
        Limit alone = Limit.open(kind, rate, new LocalTokenSource(grid));
        StringBuilder differences = new StringBuilder();

        offer(
                random,
                rate,
                tokens -> request(node, shared, tokens, () -> {
                    boolean expected = alone.admits(tokens);
                    admitted += expected ? 1 : 0;
                    if (shared.admits(tokens) != expected && differences.isEmpty()) {
                        differences.append(tokens + " at " + grid.currentTimeNanos() + " ns: alone " + expected);
                    }
                }));

        assertThat(differences).as("%s of %s", rate, kind).isEmpty();
        assertThat(admitted).isPositive();
        assertThat(nodes.get(node).isIdle()).isTrue();
        assertThat(nodes.get(node).longestWaitNs).isLessThan(5 * grid.latencyNs + NS_PER_MS);
    }

    /** The bucket of a node alone pays for what the cluster admits. It may lack a tenth of a second for each node. */
    @ParameterizedTest
    @MethodSource("seeds")
    void allNodesTogetherAdmitNoMoreThanANodeAlone(long seed) {
        Random random = new Random(seed * 7_919);
        Rate rate = begin(random);
        List<Limit> shared = open(Kind.values()[(int) (seed % 4)], rate);
        TokenBucket alone = new LocalTokenSource(grid).open(1, "", rate);
        long[] largestLack = {0};
        int[] node = {0};

        offer(random, rate, asked -> {
            long tokens = Math.min(asked, rate.burst());
            node[0] = random.nextInt(seed % 3 == 0 ? 50 : 1) == 0 ? random.nextInt(3) : node[0];
            Limit limit = shared.get(node[0]);
            request(node[0], limit, tokens, () -> {
                if (limit.admits(tokens)) {
                    admitted++;
                    alone.take(tokens);
                    largestLack[0] = Math.max(largestLack[0], -alone.available());
                }
            });
        });

        assertThat(admitted).isPositive();
        assertThat(largestLack[0]).as("%s", rate).isLessThanOrEqualTo(3 * (rate.perSecond() + 9) / 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFloodThroughAllNodesGetsWhatItGetsOfANodeAlone(long seed) {
        Random random = new Random(seed * 7_919);
        Rate rate = begin(random);
        List<Limit> shared = open(Kind.BYTES, rate);
        long tokens = Math.max(1, rate.perSecond() / 100);
        long gapNs = NS_PER_S * tokens / rate.perSecond() / 4;
        Limit alone = Limit.open(Kind.BYTES, rate, new LocalTokenSource(grid));
        double allowed = 0;

        for (int i = 0; i < 4_000; i++) {
            int node = random.nextInt(3);
            request(
                    node,
                    shared.get(node),
                    tokens,
                    () -> admitted += shared.get(node).admits(tokens) ? tokens : 0);
            allowed += alone.admits(tokens) ? tokens : 0;
            grid.advance(random.nextLong(2 * gapNs));
        }
        grid.advance(NS_PER_S);

        assertThat(admitted / allowed).as("%s", rate).isBetween(0.95, 1.03);
    }

    private long burstThrough(int node, Limit limit, int count, long tokens) {
        admitted = 0;
        for (int i = 0; i < count; i++) {
            request(node, limit, tokens, () -> admitted += limit.admits(tokens) ? 1 : 0);
        }
        grid.advance(10 * NS_PER_MS);
        return admitted;
    }

    @Test
    void eachNodeInTurnHasTheWholeBurstAndTheNextOneFindsItSpent() {
        List<Limit> shared = open(Kind.BYTES, new Rate(1_000_000, 1_000_000));
        for (int node = 0; node < 3; node++) {
            assertThat(burstThrough(node, shared.get(node), 1, 20)).isOne();
        }
        for (int round = 0; round < 6; round++) {
            int node = round % 3;
            int next = (node + 1) % 3;
            int count = round % 2 == 0 ? 1 : 1_000;
            grid.advance(3 * NS_PER_S);
            assertThat(burstThrough(node, shared.get(node), count, 1_000_000 / count))
                    .isEqualTo(count);
            assertThat(burstThrough(next, shared.get(next), 1, 100_000)).isZero();
        }
    }

    @Test
    void aCallerThatCannotWaitIsNotRefusedForWantOfALease() {
        Limit limit = open(Kind.OPERATIONS, new Rate(100, 100)).get(0);

        assertThat(LongStream.range(0, 150).filter(each -> limit.admits(1))).hasSize(100);
    }

    @Test
    void aRequestWaitsForASilentGridOnlyOnce() {
        Limit limit = open(Kind.BYTES, new Rate(900, 900)).get(0);
        grid.advance(NS_PER_S / 2);
        grid.gone = true;

        assertThat(burstThrough(0, limit, 2, 200)).isZero();
        grid.advance(250 * NS_PER_MS);
        assertThat(admitted).as("of a third of the burst").isOne();
        grid.advance(NS_PER_S);
        assertThat(burstThrough(0, limit, 1, 200)).isOne();
    }

    /** The higher the rate, the more messages a node may owe, and the fewer calls they cost. */
    @ParameterizedTest
    @CsvSource({"10, 10, 62", "100, 100, 38", "100, 200, 38", "1000, 1000, 7"})
    void singleMessagesOfTwoHundredTenantsNeverWait(long perSecond, long burst, int maxCallsEach) {
        SimulatedNode node = nodes.get(0);
        List<TokenBucket> buckets = LongStream.range(0, 200)
                .mapToObj(tenant -> node.source.open(tenant, "publish", new Rate(perSecond, burst)))
                .toList();
        grid.advance(3 * NS_PER_S);
        int before = grid.calls;

        for (int second = 0; second < 60; second++) {
            for (TokenBucket bucket : buckets) {
                assertThat(bucket.inquire(1, 0)).isNull();
                assertThat(bucket.shortfallNs(1)).isZero();
                bucket.take(1);
                grid.advance(5 * NS_PER_MS);
            }
            if (1.0 / perSecond < RecentDemand.MIN_PART) {
                assertThat(node.lastReport.demands()).isEmpty();
            }
        }
        assertThat(grid.calls - before).as("in a minute").isLessThanOrEqualTo(200 * maxCallsEach);
    }

    @Test
    void aFloodThatIsRefusedAsksTheGridOncePerPauseAndNotOncePerMessage() {
        List<Limit> shared = open(Kind.MESSAGES, new Rate(1_000, 1_000));
        int before = 0;
        for (int ms = 0; ms < 15_000; ms++) {
            before = ms == 5_000 ? grid.calls : before;
            for (int i = 0; i < 9; i++) {
                Limit limit = shared.get(i % 3);
                request(i % 3, limit, 1, () -> limit.admits(1));
            }
            grid.advance(NS_PER_MS);
        }
        assertThat(grid.calls - before).isLessThan(3 * 10 * 40);
    }
}
