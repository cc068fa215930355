package io.sluice.tenantmanager.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.TimeMeter;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.fakes.OneTenant;
import java.util.List;
import org.junit.jupiter.api.Test;

class GateTest {
    private static final long MS = 1_000_000;
    private static final Limits NONE = new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, -1, false);

    private final Clock clock = new Clock();
    private final OneTenant directory = new OneTenant(NONE);
    private final CountingMeters meters = new CountingMeters();
    private final AdmissionControl admission = new AdmissionControl(directory, new LocalTokenSource(clock), meters);

    private static final class Clock implements TimeMeter {
        private long nowNs = 1;

        @Override
        public long currentTimeNanos() {
            return nowNs;
        }

        @Override
        public boolean isWallClockBased() {
            return false;
        }
    }

    private TenantGate gate(Limits limits) {
        set(limits, false);
        return admission.gate(1);
    }

    private void set(Limits limits, boolean suspended) {
        directory.view = OneTenant.view(limits, suspended);
        admission.changed(new TenantChange.Updated(1));
    }

    private static Limits publish(long messages, long burst) {
        return publish(messages, burst, false);
    }

    private static Limits publish(long messages, long burst, boolean reject) {
        return new Limits(new Limits.Rate(messages, burst), null, null, null, null, -1, -1, -1, -1, -1, -1, reject);
    }

    private static long waitNs(Verdict verdict) {
        return ((Verdict.Paced) verdict).waitNs();
    }

    @Test
    void pacesByExactlyTheDebt() {
        TenantGate gate = gate(publish(1_000, 10));
        assertThat(gate.takePublish(10, 1, false)).isSameAs(Verdict.ADMITTED);
        assertThat(waitNs(gate.takePublish(5, 1, false))).isEqualTo(5 * MS);
        assertThat(waitNs(gate.takePublish(5, 1, false))).isEqualTo(10 * MS);
        clock.nowNs += 10 * MS;
        assertThat(waitNs(gate.takePublish(1, 1, false))).isEqualTo(MS);
    }

    @Test
    void aPublishMayLeaveASecondOfTheRateOwedAndNoMore() {
        TenantGate gate = gate(publish(1_000, 10));
        Verdict.Paced paced = (Verdict.Paced) gate.takePublish(1_010, 1, false);
        assertThat(paced.waitNs()).isEqualTo(1_000 * MS);
        assertThat(paced.limit()).isEqualTo("publish.messagesPerSecond");
        assertThat(paced.tokensLeft()).isEqualTo(-1_000);
        Verdict.Refused refused = (Verdict.Refused) gate.takePublish(20, 1, false);
        assertThat(refused.code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(refused.message()).contains("publish.messagesPerSecond", "1000", "acme");
        assertThat(refused.retryAfterMs()).isEqualTo(20);
        clock.nowNs += 19 * MS;
        assertThat(gate.takePublish(20, 1, false)).isInstanceOf(Verdict.Refused.class);
        clock.nowNs += MS;
        assertThat(gate.takePublish(20, 1, false)).isInstanceOf(Verdict.Paced.class);
    }

    @Test
    void aBatchThatNeverFitsIsToldHowManyDo() {
        TenantGate gate = gate(publish(10, 10));
        gate.takePublish(10, 1, false);
        Verdict.Refused refused = (Verdict.Refused) gate.takePublish(5_000, 1, false);
        assertThat(refused.message()).contains("at most 20 at once");
        clock.nowNs += refused.retryAfterMs() * MS;
        assertThat(gate.takePublish(20, 1, false)).isInstanceOf(Verdict.Paced.class);
    }

    @Test
    void oneMessageLargerThanASecondOfTheRatePassesAndIsPaidFor() {
        TenantGate gate =
                gate(new Limits(null, new Limits.Rate(1_000, 1_000), null, null, null, -1, -1, -1, -1, -1, -1, false));
        assertThat(waitNs(gate.takePublish(1, 50_000, false))).isEqualTo(49_000 * MS);
        Verdict.Refused refused = (Verdict.Refused) gate.takePublish(1, 50_000, false);
        assertThat(refused.retryAfterMs()).isBetween(48_000L, 48_001L);
        clock.nowNs += refused.retryAfterMs() * MS;
        assertThat(gate.takePublish(1, 50_000, false)).isInstanceOf(Verdict.Paced.class);
    }

    @Test
    void aTenantInDebtGetsNoTokensAhead() {
        TenantGate gate = gate(publish(1_000, 10));
        assertThat(gate.reservePublish(10, 1)).isSameAs(Verdict.ADMITTED);
        assertThat(waitNs(gate.reservePublish(1, 1))).isEqualTo(MS);
        assertThat(admission.usage(1).publishMessagesLeft()).isZero();
        clock.nowNs += MS;
        assertThat(gate.reservePublish(20, 1)).isSameAs(Verdict.ADMITTED);
        assertThat(waitNs(gate.reservePublish(1, 1))).isEqualTo(20 * MS);
        gate.returnPublish(20, 1);
        assertThat(gate.reservePublish(1, 1)).isSameAs(Verdict.ADMITTED);
    }

    @Test
    void whatAProducerMayHoldFollowsTheRateWhatIsLeftAndWhoWaits() {
        TenantGate gate = gate(publish(5_000, 5_000));
        assertThat(gate.publishShare(100, 0)).isEqualTo(1_250);
        gate.reservePublish(5_000, 0);
        assertThat(gate.publishShare(100, 0)).isEqualTo(100);
        assertThat(gate.publishShare(100, 99)).isEqualTo(5);
        set(publish(10, 10), false);
        assertThat(gate.publishShare(100, 0)).isEqualTo(1);
        set(publish(10, 10, true), false);
        assertThat(gate.publishShare(100, 0)).isEqualTo(Integer.MAX_VALUE);
        set(NONE, false);
        assertThat(gate.publishShare(100, 0)).isEqualTo(Integer.MAX_VALUE);
        assertThat(gate.reservePublish(1_000_000, 1_000_000)).isSameAs(Verdict.ADMITTED);
    }

    @Test
    void overALongTimeTheRateHolds() {
        TenantGate gate = gate(publish(1_000, 100));
        long startNs = clock.nowNs;
        int taken = 0;
        while (clock.nowNs - startNs < 60_000 * MS) {
            Verdict verdict = gate.takePublish(7, 1, false);
            taken += 7;
            clock.nowNs += verdict instanceof Verdict.Paced paced ? paced.waitNs() : 1;
        }
        assertThat(taken).isBetween(60_000, 60_000 + 100 + 7);
    }

    @Test
    void theLongerWaitNamesTheLimit() {
        Limits both = new Limits(
                new Limits.Rate(1_000, 1_000),
                new Limits.Rate(1_000, 1_000),
                null,
                null,
                null,
                -1,
                -1,
                -1,
                -1,
                -1,
                -1,
                false);
        Verdict.Paced paced = (Verdict.Paced) gate(both).takePublish(1_001, 2_000, false);
        assertThat(paced.limit()).isEqualTo("publish.bytesPerSecond");
        assertThat(paced.waitNs()).isEqualTo(1_000 * MS);
    }

    @Test
    void rejectTakesNothingAndSaysWhen() {
        TenantGate gate = gate(publish(1_000, 10));
        gate.takePublish(10, 1, true);
        for (int i = 0; i < 3; i++) {
            Verdict.Refused refused = (Verdict.Refused) gate.takePublish(4, 1, true);
            assertThat(refused.code()).isEqualTo(ErrorCode.THROTTLED);
            assertThat(refused.retryAfterMs()).isEqualTo(4);
            assertThat(refused.message()).contains("publish.messagesPerSecond", "1000", "acme");
        }
        clock.nowNs += 4 * MS;
        assertThat(gate.takePublish(4, 1, true)).isSameAs(Verdict.ADMITTED);
        assertThat(meters.count("acme/sluice.refused/publish.messagesPerSecond"))
                .isEqualTo(3);
    }

    @Test
    void rejectTakesNothingOfTheOtherBucketEither() {
        Limits both = new Limits(
                new Limits.Rate(1_000, 10),
                new Limits.Rate(1_000, 100),
                null,
                null,
                null,
                -1,
                -1,
                -1,
                -1,
                -1,
                -1,
                true);
        TenantGate gate = gate(both);
        assertThat(gate.takePublish(1, 100, false)).isSameAs(Verdict.ADMITTED);
        assertThat(gate.takePublish(1, 100, false)).isInstanceOf(Verdict.Refused.class);
        assertThat(admission.usage(1).publishMessagesLeft()).isEqualTo(9);
    }

    /** It could never pass otherwise. */
    @Test
    void rejectLetsABatchLargerThanTheBurstPassAFullBucket() {
        TenantGate gate = gate(publish(1_000, 10, true));
        assertThat(waitNs(gate.takePublish(30, 1, false))).isEqualTo(20 * MS);
        clock.nowNs += 20 * MS;
        assertThat(gate.takePublish(30, 1, false)).isInstanceOf(Verdict.Refused.class);
        clock.nowNs += 10 * MS;
        assertThat(gate.takePublish(30, 1, false)).isInstanceOf(Verdict.Paced.class);
    }

    @Test
    void aChangedRateHoldsAtOnceAndKeepsTheDebt() {
        TenantGate gate = gate(publish(1_000, 10));
        assertThat(waitNs(gate.takePublish(60, 1, false))).isEqualTo(50 * MS);
        set(publish(100, 10), false);
        assertThat(admission.gate(1)).isSameAs(gate);
        assertThat(waitNs(gate.takePublish(1, 1, false))).isEqualTo(510 * MS);
        set(publish(100_000, 10), false);
        assertThat(waitNs(gate.takePublish(1, 1, false))).isEqualTo(520_000);
        set(NONE, false);
        assertThat(gate.takePublish(1_000_000, 1, false)).isSameAs(Verdict.ADMITTED);
    }

    @Test
    void aLoweredRateLeavesNoMoreThanASecondOfItOwed() {
        TenantGate gate = gate(publish(10_000, 10));
        gate.takePublish(10_010, 1, false);
        set(publish(10, 10), false);
        assertThat(waitNs(gate.reservePublish(1, 1))).isBetween(1_000 * MS, 1_100 * MS);
    }

    @Test
    void deliveriesHaveTheirOwnBuckets() {
        Limits limits = new Limits(
                null,
                null,
                new Limits.Rate(10, 10),
                new Limits.Rate(1_000, 1_000),
                null,
                -1,
                -1,
                -1,
                -1,
                -1,
                -1,
                false);
        TenantGate gate = gate(limits);
        assertThat(gate.takePublish(1_000, 1_000_000, false)).isSameAs(Verdict.ADMITTED);
        Verdict.Paced paced = (Verdict.Paced) gate.takeDeliver(20, 10);
        assertThat(paced.limit()).isEqualTo("deliver.messagesPerSecond");
        assertThat(paced.waitNs()).isEqualTo(1_000 * MS);
    }

    @Test
    void throttledTimeCountsOverlappingWaitsOnce() {
        TenantGate gate = gate(publish(1_000, 10));
        gate.takePublish(110, 1, false);
        gate.takePublish(100, 1, false);
        assertThat(meters.count("acme/sluice.throttled.ms/publish.messagesPerSecond"))
                .isEqualTo(200);
        clock.nowNs += 500 * MS;
        gate.takePublish(60, 1, false);
        assertThat(meters.count("acme/sluice.throttled.ms/publish.messagesPerSecond"))
                .isEqualTo(250);
    }

    @Test
    void connectionsAreCountedAndGivenBack() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, 2, -1, -1, -1, -1, -1, false));
        assertThat(gate.connect()).isSameAs(Verdict.ADMITTED);
        assertThat(gate.connect()).isSameAs(Verdict.ADMITTED);
        Verdict.Refused refused = (Verdict.Refused) gate.connect();
        assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        assertThat(refused.message()).contains("'connections'").contains("is 2").contains("2 are in use");
        assertThat(meters.gauge("acme/sluice.connections")).isEqualTo(2);
        gate.disconnected();
        assertThat(gate.connect()).isSameAs(Verdict.ADMITTED);
    }

    @Test
    void aPrefetchTakesNothingAndOnlyHasToFitTheWholeQuota() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        assertThat(List.of(gate.checkPrefetch(100), gate.checkPrefetch(100))).containsOnly(Verdict.ADMITTED);
        assertThat(((Verdict.Refused) gate.checkPrefetch(101)).message()).contains("'unackedMessages'", "is 100");
    }

    @Test
    void sentMessagesAreChargedUntilTheyAreSettled() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        assertThat(gate.takeUnacked(90, 0, 40)).isEqualTo(60);
        assertThat(gate.takeUnacked(41, 0, 0)).isEqualTo(40);
        assertThat(gate.takeUnacked(5, 0, 0)).isZero();
        assertThat(gate.takeUnacked(5, 1, 0)).isOne();
        gate.releaseUnacked(61);
        assertThat(gate.unackedRoom()).isEqualTo(60);
    }

    @Test
    void messagesThatTheShardsTookBackStopCountingWithoutASettlement() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        gate.takeUnacked(100, 0, 0);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 30))));
        clock.nowNs += 3_000 * MS;
        assertThat(gate.takeUnacked(100, 0, 0)).isZero();
        clock.nowNs += 3_000 * MS;
        assertThat(gate.takeUnacked(100, 0, 0)).isEqualTo(70);
    }

    @Test
    void pullReceivesAreRefusedByTheLastReportOfUnackedMessages() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 99))));
        assertThat(gate.pullRoom()).isOne();
        assertThat(gate.checkUnacked()).isSameAs(Verdict.ADMITTED);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 100))));
        assertThat(((Verdict.Refused) gate.checkUnacked()).message()).contains("'unackedMessages'", "100 are in use");
    }

    @Test
    void pullReceivesHaveAQuarterOfTheQuotaBesideConsumers() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        gate.takeUnacked(100, 0, 0);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 105))));
        assertThat(gate.checkUnacked()).isSameAs(Verdict.ADMITTED);
        assertThat(gate.pullRoom()).isEqualTo(20);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 125))));
        assertThat(gate.checkUnacked()).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void deliveriesThatWaitInAGatewayDoNotCount() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, 100, false));
        gate.unackedCounts().addWaiting(90);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 0, 100))));
        assertThat(List.of(gate.unackedRoom(), gate.pullRoom())).containsOnly(90L);
    }

    @Test
    void evictableBytesRefuseNoPublishHoweverFarTheyExceedTheQuota() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, 1_000, -1, -1, false));
        var acked = new ShardUsage.Tenant(1, 5_050, 0, TenantCounts.NONE, new EvictableBytes(5_000, 1));
        admission.reportUsage(new ShardUsage(0, List.of(acked)));
        admission.reportUsage(new ShardUsage(1, List.of(new ShardUsage.Tenant(1, 900, 0))));

        assertThat(gate.checkPublish(1, 50, 50)).isSameAs(Verdict.ADMITTED);
        assertThat(gate.checkPublish(1, 51, 51)).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void storageIsRefusedByTheLastReport() {
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, 1_000, -1, -1, false));
        assertThat(gate.checkPublish(1, 1_000, 1_000)).isSameAs(Verdict.ADMITTED);
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, 950, 0))));
        assertThat(gate.checkPublish(1, 50, 50)).isSameAs(Verdict.ADMITTED);
        Verdict.Refused refused = (Verdict.Refused) gate.checkPublish(1, 51, 51);
        assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        assertThat(refused.message())
                .contains("'storageBytes'")
                .contains("is 1000")
                .contains("950 are in use");
        admission.reportUsage(new ShardUsage(0, List.of()));
        assertThat(gate.checkPublish(1, 51, 51)).isSameAs(Verdict.ADMITTED);
    }

    @Test
    void theRefusalForStorageFitsIntoTheEventOfAnAdapter() {
        long terabytes = 9_000_000_000_000L;
        TenantGate gate = gate(new Limits(null, null, null, null, null, -1, -1, -1, terabytes, -1, -1, false));
        admission.reportUsage(new ShardUsage(0, List.of(new ShardUsage.Tenant(1, terabytes, 0))));
        String refusal = ((Verdict.Refused) gate.checkPublish(1, 1, 1)).message();
        String withLongestName = refusal.replaceFirst("tenant '[^']*'", "tenant '" + "t".repeat(64) + "'");

        // Adapters cut the text of an event after 300 characters.
        assertThat("the sends of a producer were refused: " + withLongestName)
                .hasSizeLessThanOrEqualTo(300)
                .contains("lower its retention", "if it shows heldBy");
    }

    @Test
    void aSuspendedOrDeletedTenantMayDoNothing() {
        TenantGate gate = gate(NONE);
        set(NONE, true);
        assertThat(((Verdict.Refused) gate.checkPublish(1, 1, 1)).code()).isEqualTo(ErrorCode.TENANT_SUSPENDED);
        set(NONE, false);
        assertThat(gate.checkPublish(1, 1, 1)).isSameAs(Verdict.ADMITTED);
        directory.view = null;
        admission.changed(new TenantChange.Deleted(1, "acme"));
        assertThat(gate.checkPublish(1, 1, 1)).isInstanceOf(Verdict.Refused.class);
        assertThat(gate.connect()).isInstanceOf(Verdict.Refused.class);
        assertThat(admission.gate(1).connect()).isInstanceOf(Verdict.Refused.class);
        assertThat(admission.gate(99).takePublish(1, 1, false)).isInstanceOf(Verdict.Refused.class);
    }
}
