package io.sluice.queuegroups.shard.append;

import static io.sluice.queuegroups.api.CommandType.PUBLISH;
import static io.sluice.queuegroups.api.CommandType.TRANSACT;
import static io.sluice.queuegroups.shard.append.TimedShard.MILLI_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyCostsTest {
    private static final long NEIGHBOUR = 1;
    private static final long NOISY = 2;
    private static final long CHEAP_NS = 5_000;

    private final TimedShard shard = new TimedShard();
    private final List<Long> latenciesMs = new ArrayList<>();

    @Test
    void withoutTheChargeANeighbourWaitsForAWholeBurst() {
        shard.charges = false;
        bursts(NOISY, PUBLISH, 200, 2 * MILLI_NS);
        assertThat(maxLatencyMs(50)).isGreaterThan(300);
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACT,1,200",
        "PUBLISH,1,200",
        "PURGE_QUEUE,1,20",
        "SUBSCRIBE,1,200",
        "TRANSACT,1,5000",
        "TRANSACT,8,50",
        "TRANSACT,50,20",
        "TRANSACT,200,5"
    })
    void aNeighbourWaitsForAFewSlowCommandsOfAnyType(CommandType type, int tenantCount, int burstCount) {
        for (int i = 0; i < tenantCount; i++) {
            bursts(NOISY + i, type, burstCount, 2 * MILLI_NS);
        }
        assertThat(maxLatencyMs(50)).isLessThanOrEqualTo(tenantCount == 1 ? 10 : 25);
        assertThat(shard.usedNs.get(NOISY))
                .as("the noisy tenant is not starved")
                .isGreaterThan(300 * MILLI_NS / tenantCount);
    }

    @ParameterizedTest
    @CsvSource({"200,25", "5000,65"})
    void aRareNeighbourWaitsOnlyForALimitedTimeInFlight(int burstCount, long maxMs) {
        bursts(NOISY, TRANSACT, burstCount, 2 * MILLI_NS);
        assertThat(maxLatencyMs(3_000)).isLessThanOrEqualTo(maxMs);
    }

    @Test
    void aDeletedTenantLeavesNoEstimate() {
        ShardCommand command = new PurgeQueueCommand(1, 1, false).forGroup(NOISY, 1);
        int unmeasuredBytes = shard.queue.timeBytes(command);
        bursts(NOISY, command.type(), 20, 2 * MILLI_NS);
        maxLatencyMs(50);
        shard.queue.forgetTenants(tenantId -> tenantId == NEIGHBOUR);
        assertThat(shard.queue.timeBytes(command)).isGreaterThan(unmeasuredBytes);
        shard.queue.forgetTenants(tenantId -> tenantId == NOISY);
        assertThat(shard.queue.timeBytes(command)).isLessThanOrEqualTo(unmeasuredBytes);
    }

    @Test
    void cheapCommandsBetweenTheBurstsDoNotEraseTheEstimate() {
        alternate();
        assertThat(maxLatencyMs(50)).isLessThanOrEqualTo(80);
    }

    private void alternate() {
        shard.send(
                NOISY, TRANSACT, 200, 2 * MILLI_NS, () -> shard.send(NOISY, TRANSACT, 200, CHEAP_NS, this::alternate));
    }

    @Test
    void theEstimateOutlastsAnIdleTime() {
        shard.send(NOISY, PUBLISH, 200, 2 * MILLI_NS, () -> {});
        shard.after(9_000 * MILLI_NS, () -> shard.send(NOISY, PUBLISH, 200, 2 * MILLI_NS, () -> {}));
        assertThat(maxLatencyMs(5)).isLessThanOrEqualTo(25);
    }

    @Test
    void aTenantWhoseQueueRunsEmptyAfterEachCommandKeepsItsDebt() {
        bursts(NOISY, TRANSACT, 1, 10 * MILLI_NS);
        assertThat(maxLatencyMs(20)).isLessThanOrEqualTo(12);
        assertThat(shard.usedNs.get(NOISY)).isLessThan(15_000 * MILLI_NS / 4);
    }

    @ParameterizedTest
    @CsvSource({"1,2000", "20,2000", "20,100", "5,50000"})
    void aTenantAloneKeepsTheApplyThreadBusy(long commitMs, long applyMicros) {
        shard.commitNs = commitMs * MILLI_NS;
        for (int i = 0; i < 4; i++) {
            bursts(NOISY, TRANSACT, (int) (100_000 / applyMicros), applyMicros * 1_000);
        }
        shard.run(10_000);
        assertThat(shard.usedNs.get(NOISY)).isGreaterThan(9_800 * MILLI_NS);
    }

    @Test
    void busyTenantsShareTheTimeByWeight() {
        shard.weights.put(NEIGHBOUR, 2);
        for (int i = 0; i < 2; i++) {
            bursts(NOISY, TRANSACT, 100, 3 * MILLI_NS);
            bursts(NEIGHBOUR, PUBLISH, 200, MILLI_NS / 2);
        }
        shard.run(3_000);
        shard.usedNs.clear();
        shard.run(10_000);
        assertThat(shard.usedNs.get(NEIGHBOUR) / (double) shard.usedNs.get(NOISY))
                .isBetween(1.9, 2.1);
    }

    @Test
    void oneStallCostsALightTenantNothingAndASecondOneHalfASecond() {
        bursts(NOISY, TRANSACT, 200, 2 * MILLI_NS);
        probe(10);
        shard.run(3_000);
        List<Boolean> heavy = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            shard.send(NEIGHBOUR, PUBLISH, 1, 300 * MILLI_NS, () -> heavy.add(shard.heavy.isHeavy(NEIGHBOUR)));
            shard.run(350);
        }
        assertThat(heavy).containsExactly(false, true);
        shard.run(500);
        assertThat(shard.heavy.isHeavy(NEIGHBOUR)).isFalse();

        shard.run(1_500);
        latenciesMs.clear();
        shard.run(1_000);
        assertThat(Collections.max(latenciesMs)).isLessThanOrEqualTo(10);
    }

    @Test
    void aThreadThatKeepsLosingItsCoreLeavesATenantLight() {
        shard.offCoreNs = 8 * MILLI_NS;
        probe(10);
        shard.run(5_000);
        assertThat(shard.heavy.contention().isLight(NEIGHBOUR)).isTrue();
        assertThat(shard.usedNs.get(NEIGHBOUR)).isEqualTo(latenciesMs.size() * CHEAP_NS);
    }

    @Test
    void aLightTenantOnAColdNodeKeepsItsWholeTurn() {
        for (int i = 0; i < 50; i++) {
            bursts(NOISY + i, TRANSACT, 20, 2 * MILLI_NS);
        }
        shard.run(5_000);
        for (int i = 0; i < 20; i++) {
            long sentNs = shard.nowNs;
            shard.send(NEIGHBOUR, PUBLISH, 30, 150_000, () -> latenciesMs.add((shard.nowNs - sentNs) / MILLI_NS));
            shard.run(200);
        }
        assertThat(latenciesMs).hasSize(20).allMatch(ms -> ms <= 40);
    }

    @Test
    void ordinaryCommandsOnColdCachesLeaveATenantLight() {
        bursts(NEIGHBOUR, PUBLISH, 2, 90_000);
        shard.run(5_000);
        assertThat(shard.heavy.contention().isLight(NEIGHBOUR)).isTrue();
    }

    @Test
    void burstsOfOrdinaryCommandsLeaveATenantLight() {
        for (int i = 0; i < 100; i++) {
            shard.send(NEIGHBOUR, PUBLISH, 100, 20_000, () -> {});
            shard.run(50);
        }
        assertThat(shard.heavy.contention().isLight(NEIGHBOUR)).isTrue();
    }

    @Test
    void manyCommandsThatAreAlmostSlowMakeTheirTenantsHeavy() {
        for (int i = 0; i < 4; i++) {
            bursts(NOISY + i, TRANSACT, 50, 90_000);
        }
        assertThat(maxLatencyMs(10)).isLessThanOrEqualTo(10);
        assertThat(shard.heavy.contention().isLight(NOISY)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10,20000", "1,90000", "4,60000"})
    void manyLightTenantsDoNotStarveATenantThatNeedsSeveralTurns(int burstCount, long applyNs) {
        bursts(NOISY, TRANSACT, 200, MILLI_NS / 2);
        for (int i = 1; i <= 200; i++) {
            bursts(NOISY + i, PUBLISH, burstCount, applyNs);
        }
        shard.run(2_000);
        for (int i = 0; i < 4; i++) {
            long sentNs = shard.nowNs;
            shard.send(NEIGHBOUR, PUBLISH, 200, CHEAP_NS, () -> latenciesMs.add((shard.nowNs - sentNs) / MILLI_NS));
            shard.run(1_300);
        }
        assertThat(latenciesMs).hasSize(4).allMatch(ms -> ms <= 150);
    }

    @Test
    void smallEntriesCarryTheSingleMessagesOfManyLightTenants() {
        shard.commitNs = 10 * MILLI_NS;
        bursts(NOISY, PUBLISH, 2_000, 1_000);
        bursts(NOISY, PUBLISH, 2_000, 1_000);
        for (int i = 1; i <= 200; i++) {
            long tenantId = NOISY + i;
            shard.after(i * MILLI_NS / 4, () -> publishEvery(50, tenantId, 60_000));
        }
        assertThat(maxLatencyMs(50)).isLessThanOrEqualTo(60);
    }

    private void publishEvery(long intervalMs, long tenantId, long applyNs) {
        shard.send(tenantId, PUBLISH, 1, applyNs, () -> {});
        shard.after(intervalMs * MILLI_NS, () -> publishEvery(intervalMs, tenantId, applyNs));
    }

    /** The tenant's queue runs empty between two bursts. */
    private void bursts(long tenantId, CommandType type, int count, long applyNs) {
        shard.send(tenantId, type, count, applyNs, () -> bursts(tenantId, type, count, applyNs));
    }

    /** The neighbour's longest wait in ten seconds, after five seconds in which the leader has measured. */
    private long maxLatencyMs(long intervalMs) {
        probe(intervalMs);
        shard.run(5_000);
        latenciesMs.clear();
        shard.run(10_000);
        return Collections.max(latenciesMs);
    }

    private void probe(long intervalMs) {
        long sentNs = shard.nowNs;
        shard.send(NEIGHBOUR, PUBLISH, 1, CHEAP_NS, () -> latenciesMs.add((shard.nowNs - sentNs) / MILLI_NS));
        shard.after(intervalMs * MILLI_NS, () -> probe(intervalMs));
    }
}
