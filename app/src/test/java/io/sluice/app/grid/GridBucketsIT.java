package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.Limits.Rate;
import io.sluice.tenantmanager.spi.ClusterBuckets.Balance;
import io.sluice.tenantmanager.spi.ClusterBuckets.ClusterBucket;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Buckets in three real members on loopback. */
class GridBucketsIT {
    private static final long HOUR_TOKENS = 3_600_000;

    private final List<HazelcastInstance> members = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        for (int node = 0; node < 3; node++) {
            members.add(Hazelcast.newHazelcastInstance(member()));
        }
        assertThat(members.get(0).getCluster().getMembers()).hasSize(3);
    }

    /** As a node configures it, but for free ports. */
    private Config member() throws Exception {
        Config config = Grid.hazelcast(new ConfigLoader()
                .load(null, Map.of(), List.of("--grid-port", "0"), ProcessResources.ofHeap(512L << 20))
                .config()
                .cluster());
        config.setClusterName("limits-" + ProcessHandle.current().pid());
        config.getNetworkConfig().getJoin().getTcpIpConfig().getMembers().clear();
        members.forEach(
                m -> config.getNetworkConfig().getJoin().getTcpIpConfig().addMember(address(m)));
        return config;
    }

    private static String address(HazelcastInstance member) {
        return "127.0.0.1:" + member.getCluster().getLocalMember().getAddress().getPort();
    }

    @AfterEach
    void stop() {
        members.forEach(member -> member.getLifecycleService().terminate());
    }

    private ClusterBucket bucket(int node, Rate rate) {
        return new GridBuckets(members.get(node), () -> 3, System::currentTimeMillis).open("acme/publish", rate);
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @Test
    void allNodesTakeFromOneBucket() throws Exception {
        // A token an hour or so: nothing is refilled while the test runs.
        Rate rate = new Rate(1, HOUR_TOKENS);
        assertThat(await(bucket(0, rate).settle(HOUR_TOKENS - 100, 0)).left()).isBetween(100L, 130L);
        Balance second = await(bucket(1, rate).settle(0, HOUR_TOKENS));
        assertThat(second.granted()).isBetween(100L, 130L);
        Balance third = await(bucket(2, rate).settle(1_000, 50));
        assertThat(third.granted()).isZero();
        assertThat(third.left()).isBetween(-1_000L, -960L);
        await(bucket(0, rate).giveBack(5_000));
        assertThat(await(bucket(1, rate).settle(0, 0)).left()).isBetween(4_000L, 4_100L);
    }

    @Test
    void aChangedRateKeepsWhatIsLeftUpToTheNewBurst() throws Exception {
        ClusterBucket bucket = bucket(0, new Rate(1, 10_000));
        await(bucket.settle(1, 0));
        await(bucket.configure(new Rate(1, 500)));
        assertThat(await(bucket(1, new Rate(1, 500)).settle(0, 1_000)).granted())
                .isBetween(499L, 500L);
    }

    @Test
    void aBucketSurvivesItsMember() throws Exception {
        Rate rate = new Rate(1, HOUR_TOKENS);
        await(bucket(0, rate).settle(HOUR_TOKENS - 100, 0));
        // In the first moments of a cluster its members may not yet know that they keep backups.
        assertThat(members.get(0).getPartitionService().forceLocalMemberToBeSafe(30, TimeUnit.SECONDS))
                .isTrue();
        members.remove(0).getLifecycleService().terminate();
        assertThat(await(bucket(0, rate).settle(0, 0)).left()).isBetween(100L, 130L);
        GridBuckets left = new GridBuckets(members.get(0), () -> 3, System::currentTimeMillis);
        // The others notice in their own time.
        Eventually.passes(() -> assertThat(left.liveNodes()).isEqualTo(2));
    }

    /**
     * The first calls of a grid take too long. A node then grants its share beside what the others get from the grid,
     * which LeasedLimitsTest covers. So the first run counts in which the grid answered each call in time.
     */
    @Test
    void nodesLetThroughOneRateTogether() {
        Run run = LongStream.rangeClosed(1, 10)
                .mapToObj(this::publishOnAllNodes)
                .filter(Run::gridAnswered)
                .findFirst()
                .orElseThrow(() -> new AssertionError("the grid answered too late in each run"));

        // Never more than burst and rate allow; some publishes are under way.
        assertThat(run.let).isLessThan((long) ((500 + 5_000 * run.seconds) * 1.05) + 300);
    }

    /** As above, the first run counts in which the grid answered each call in time. */
    @Test
    void eachNodeHasTheWholeBurstAndTheOthersThenFindItSpent() throws Exception {
        for (int node = 0; node < 3; node++) {
            Optional<List<Boolean>> admitted = Optional.empty();
            for (int run = 0; run < 10 && admitted.isEmpty(); run++) {
                admitted = askInTurn(10L * node + run, node);
            }
            assertThat(admitted).contains(List.of(true, false, false));
        }
    }

    /** The first node is asked for the whole burst, and then the others for a tenth of it. */
    private Optional<List<Boolean>> askInTurn(long tenantId, int first) throws Exception {
        List<Boolean> admitted = new ArrayList<>();
        try (MicrometerMeters meters = new MicrometerMeters(10, 10)) {
            for (int turn = 0; turn < 3; turn++) {
                GridBuckets grid = new GridBuckets(members.get((first + turn) % 3), () -> 3, System::currentTimeMillis);
                try (TokenSource source = TenantManager.leasedTokens(grid, meters)) {
                    TokenBucket bucket = source.open(tenantId, "publish.bytesPerSecond", new Rate(100, HOUR_TOKENS));
                    admitted.add(admits(bucket, turn == 0 ? HOUR_TOKENS : HOUR_TOKENS / 10));
                }
            }
            boolean inTime = meters.scrape().contains("sluice_limits_grid_failures_total 0.0\n");
            return inTime ? Optional.of(admitted) : Optional.empty();
        }
    }

    private static boolean admits(TokenBucket bucket, long tokens) throws Exception {
        for (var answer = bucket.inquire(tokens, 0); answer != null; answer = bucket.inquire(tokens, 0)) {
            await(answer);
        }
        boolean admitted = bucket.shortfallNs(tokens) == 0;
        bucket.take(admitted ? tokens : 0);
        return admitted;
    }

    private record Run(long let, double seconds, boolean gridAnswered) {}

    private Run publishOnAllNodes(long tenantId) {
        List<TokenSource> sources = new ArrayList<>();
        List<TokenBucket> buckets = new ArrayList<>();
        Rate rate = new Rate(5_000, 500);
        try (MicrometerMeters meters = new MicrometerMeters(10, 10)) {
            for (HazelcastInstance member : members) {
                TokenSource source =
                        TenantManager.leasedTokens(new GridBuckets(member, () -> 3, System::currentTimeMillis), meters);
                sources.add(source);
                buckets.add(source.open(tenantId, "publish.messagesPerSecond", rate));
            }
            long startNs = System.nanoTime();
            long[] pausedUntilNs = new long[3];
            long let = 0;
            while (let < 10_000) {
                for (int node = 0; node < 3; node++) {
                    if (System.nanoTime() >= pausedUntilNs[node]) {
                        pausedUntilNs[node] =
                                System.nanoTime() + buckets.get(node).take(20);
                        let += 20;
                    }
                }
                Sleep.ns(200_000, "the pace of the load");
            }
            double seconds = (System.nanoTime() - startNs) / 1e9;
            return new Run(let, seconds, meters.scrape().contains("sluice_limits_grid_failures_total 0.0\n"));
        } finally {
            sources.forEach(TokenSource::close);
        }
    }
}
