package io.sluice.queuegroups.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.shard.compress.EntryCompressor;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposerTest {
    private static final long FLOOD = 1;
    private static final long VICTIM = 2;

    private long nowMs;
    private final List<Boolean> wasBusy = new ArrayList<>();
    private final List<Integer> entryBytes = new ArrayList<>();
    private final List<CompletableFuture<Long>> appended = new ArrayList<>();
    private long applyMs;
    private long writingMs;
    private final HeavyTenants heavy = new HeavyTenants(new Contention(() -> nowMs * 1_000_000));
    private final FairQueue queue = new FairQueue(16 << 10, tenant -> 1, heavy);
    private final List<Runnable> timers = new ArrayList<>();
    private final Vertx vertx = fake(Vertx.class, this::setTimer);
    private final Follower follower = new Follower();
    private Proposer proposer = proposer(0);

    private Proposer proposer(int placeBytes) {
        return new Proposer(
                fake(Context.class, arguments -> arguments == null ? vertx : run(arguments[0])),
                fake(
                        ReplicatedLog.class,
                        arguments -> arguments == null ? writingMs * 1_000_000 : append(arguments[0])),
                queue,
                new Proposer.Limits(256 << 10, 2, placeBytes),
                () -> nowMs,
                new Leader());
    }

    private final class Leader implements Proposer.Listener {
        @Override
        public long lastApplyNs() {
            return applyMs * 1_000_000;
        }

        @Override
        public void completed(List<Pending> commands, Proposer.Entry entry, @Nullable Throwable failure) {
            wasBusy.add(entry.busyNs() != 0);
        }
    }

    @Test
    void floodsAloneGetLargeEntriesTwoAtATime() {
        flood();
        proposer.pump();

        assertThat(entryBytes).hasSize(2).allMatch(bytes -> bytes > 250 << 10);
    }

    @Test
    void fullEntriesShareAPlaceInFlight() {
        proposer = proposer(5 * 256 << 10);
        flood();
        proposer.pump();
        assertThat(appended).hasSize(6);

        finishOne();
        assertThat(appended).hasSize(6);
        assertThat(entryBytes).hasSize(7).allMatch(bytes -> bytes > 250 << 10);
    }

    @Test
    void aFloodOfZerosHasNoMorePlainBytesInFlightWithCompression() {
        proposer = proposer(5 * 256 << 10);
        proposer.compressWith(new EntryCompressor(tenantId -> true, (tenantId, plainBytes, storedBytes) -> {}));
        flood();
        proposer.pump();

        assertThat(entryBytes).hasSize(6).allMatch(bytes -> bytes < 1_000);
    }

    @Test
    void aFloodPausesAfterAnEntryThatWasSlowToCompress() {
        proposer.compressWith(
                new EntryCompressor(tenantId -> tenantId == FLOOD, (tenantId, plain, stored) -> nowMs += 10));
        floodBesideVictim(0, 0);

        assertThat(heavy.pauseMs()).isPositive();
    }

    @Test
    void smallEntriesShareNoPlace() {
        proposer = proposer(5 * 256 << 10);
        for (int i = 0; i < 5; i++) {
            add(FLOOD, 300);
            proposer.pump();
        }
        assertThat(appended).hasSize(2);
    }

    @Test
    void noPlaceIsSharedAfterALightTenant() {
        proposer = proposer(5 * 256 << 10);
        heavy.recordUsage(FLOOD, 1, 1_000_000);
        flood();
        proposer.pump();
        nowMs += 250;
        add(VICTIM, 300);
        for (int i = 0; i < 7; i++) {
            finishOne();
        }
        assertThat(appended).hasSize(1);
        assertThat(queue.pendingBytes()).isGreaterThan(256 << 10);
    }

    @Test
    void entriesAreSmallAndOneAtATimeForASecondAfterATenantThatSendsLittle() {
        heavy.recordUsage(FLOOD, 1, 1_000_000);
        flood();
        proposer.pump();
        nowMs += 250;
        add(VICTIM, 300);
        finishOne();
        finishOne();
        assertThat(appended).hasSize(1);

        finishOne();
        assertThat(appended).hasSize(1);
        assertThat(entryBytes.get(entryBytes.size() - 1)).isBetween(60 << 10, 64 << 10);

        nowMs += 1_000;
        finishOne();
        assertThat(appended).hasSize(2);
        assertThat(entryBytes.get(entryBytes.size() - 1)).isGreaterThan(250 << 10);
    }

    @Test
    void aFloodPausesAfterAnEntryThatWasSlowToApplyAndALightTenantDoesNot() {
        floodBesideVictim(0, 10);
        assertThat(appended).isEmpty();

        add(VICTIM, 300);
        proposer.pump();
        assertThat(entryBytes.get(entryBytes.size() - 1)).isLessThan(1_000);
        finishOne();
        assertThat(appended).isEmpty();

        nowMs += heavy.pauseMs();
        timers.remove(0).run();
        assertThat(appended).hasSize(1);
        assertThat(timers).isEmpty();
    }

    @Test
    void lightTenantsAloneKeepLargeEntriesUnderContention() {
        for (int i = 0; i < 1_000; i++) {
            add(1 + i % 100, 1_000);
        }
        heavy.contention().stepTook(100_000_000);
        proposer.pump();
        assertThat(entryBytes).hasSize(2).allMatch(bytes -> bytes > 250 << 10);
    }

    @Test
    void aTenantGetsItsAllowanceThoughThePauseNeverEnds() {
        flood();
        for (int ms = 0; ms < 2_000; ms++) {
            nowMs++;
            heavy.contention().recordRequest(VICTIM);
            heavy.contention().stepTook(100_000_000);
            heavy.recordWork(100_000_000);
            proposer.pump();
            while (!appended.isEmpty()) {
                finishOne();
            }
        }
        assertThat(entryBytes.stream().mapToInt(bytes -> bytes).sum()).isBetween(1_500_000, 2_500_000);
    }

    @Test
    void aSlowNetworkCausesNoPause() {
        floodBesideVictim(50, 0);
        assertThat(appended).isNotEmpty();
        assertThat(heavy.pauseMs()).isZero();
    }

    @Test
    void aDiskThatIsAlwaysSlowCausesNoPause() {
        flood();
        proposer.pump();
        for (int i = 0; i < 20; i++) {
            add(VICTIM, 300);
            write(10 + i % 12);
        }
        assertThat(heavy.contention().diskLevel()).isZero();
        assertThat(appended).isNotEmpty();
    }

    @Test
    void aFloodPausesAfterALightTenantWaitedForTheDisk() {
        stall(true);
        assertThat(heavy.contention().diskLevel()).isBetween(4.5, 5.0);
        write(1);
        assertThat(appended).as("only the light tenant's entry").hasSize(1);
        assertThat(entryBytes.get(entryBytes.size() - 1)).isLessThan(1_000);
        write(1);
        assertThat(appended).isEmpty();

        // The next stall would come in seconds, so the pace lasts.
        nowMs += 5_000;
        heavy.recordUsage(FLOOD, 1, 2_000_000);
        heavy.contention().recordRequest(VICTIM);
        timers.remove(0).run();
        assertThat(entryBytes.get(entryBytes.size() - 1)).isBetween(60 << 10, 66 << 10);
        write(2);
        assertThat(appended).isEmpty();
        assertThat(heavy.pauseMs()).isBetween(3L, 6L);
    }

    @Test
    void aFloodKeepsItsRateThroughAStallThatHeldUpNoLightTenant() {
        stall(false);
        assertThat(appended).hasSize(2);
        assertThat(heavy.pauseMs()).isZero();

        heavy.contention().recordRequest(VICTIM);
        assertThat(heavy.contention().diskLevel()).isZero();
    }

    @Test
    void thePaceEndsWithTheLightTenantsCommands() {
        stall(true);
        nowMs += 1_000;
        assertThat(heavy.contention().diskLevel()).isZero();
    }

    @Test
    void aLightTenantsLargeMessageWaitsOnlyBeyondItsOwnTime() {
        add(VICTIM, 300);
        proposer.pump();
        write(1);
        add(VICTIM, 400_000);
        proposer.pump();
        write(14);
        assertThat(heavy.contention().diskLevel()).isZero();

        nowMs += 1_000;
        add(VICTIM, 400_000);
        proposer.pump();
        write(100);
        assertThat(heavy.contention().diskLevel()).isGreaterThan(2);
    }

    @Test
    void aLogInMemoryKeepsItsLargeEntriesAfterAStallOfTheDisk() {
        heavy.recordUsage(FLOOD, 1, 2_000_000);
        heavy.contention().recordRequest(VICTIM);
        heavy.contention().waitedForDisk(1_000_000_000);
        flood();
        proposer.pump();
        assertThat(entryBytes).hasSize(2).allMatch(bytes -> bytes > 250 << 10);
    }

    @Test
    void writesAsAFollowerAreNoWait() {
        add(VICTIM, 300);
        proposer.pump();
        write(1);
        writingMs += 5_000;
        add(VICTIM, 300);
        proposer.pump();
        write(1);
        assertThat(heavy.contention().diskLevel()).isZero();
    }

    @Test
    void aFloodPausesForTheDiskOfAnotherNode() {
        floodBesideContendedFollower(4);
        assertThat(appended).hasSize(1);
        assertThat(entryBytes).allMatch(bytes -> bytes < 66 << 10);
        write(3);
        assertThat(appended).isEmpty();
        assertThat(heavy.pauseMs()).isBetween(10L, 12L);
    }

    @ParameterizedTest
    @CsvSource({"0.5, 128, 64", "0.25, 256, 128", "0.1, 640, 256"})
    void theWindowAndTheCreditGrowWhileTheLevelFades(double level, int windowKib, int creditKib) {
        proposer = proposer(5 * 256 << 10);
        floodBesideContendedFollower(level);
        assertThat(entryBytes.stream().mapToInt(bytes -> bytes).sum())
                .isBetween((windowKib - 32) << 10, (windowKib + 2) << 10);
        assertThat(queue.sharing().maxCreditBytes()).isEqualTo(creditKib << 10);

        follower.level = 0.05;
        finishOne();
        assertThat(appended).hasSizeGreaterThanOrEqualTo(6);
        assertThat(queue.sharing().maxCreditBytes()).isZero();
    }

    @Test
    void aFloodWaitsUntilAContendedFollowerHasStoredItsEntryAndALightTenantDoesNot() {
        floodBesideContendedFollower(1);
        follower.storedIndex = 0;
        finishOne();
        assertThat(appended).isEmpty();

        add(VICTIM, 300);
        add(VICTIM, 300);
        proposer.pump();
        assertThat(entryBytes).last().matches(bytes -> bytes > 600 && bytes < 1_000);
        finishOne();
        timers.remove(0).run();
        assertThat(appended).isEmpty();

        follower.storedIndex = 1;
        timers.remove(0).run();
        assertThat(appended).hasSize(1);
    }

    @Test
    void aFloodWaitsAtMostFiftyMillisecondsForAFollowerThatStoresNothing() {
        floodBesideContendedFollower(1);
        follower.storedIndex = 0;
        for (int entry = 0; entry < 3; entry++) {
            finishOne();
            nowMs += 49;
            timers.remove(0).run();
            assertThat(appended).isEmpty();
            nowMs++;
            timers.remove(0).run();
            assertThat(appended).hasSize(1);
        }
    }

    @Test
    void aFailedEntryLeavesTheWindow() {
        floodBesideContendedFollower(1);
        follower.storedIndex = 0;
        appended.remove(0).completeExceptionally(new IllegalStateException("no leader"));
        assertThat(appended).hasSize(1);
    }

    private static final class Follower implements DiskThrottle.Replicas {
        double level;
        long storedIndex = Long.MAX_VALUE;

        @Override
        public double level() {
            return level;
        }

        @Override
        public long storedIndex() {
            return storedIndex;
        }
    }

    /** No light tenant uses this node. */
    private void floodBesideContendedFollower(double level) {
        proposer.throttleFor(follower);
        heavy.recordUsage(FLOOD, 1, 2_000_000);
        add(FLOOD, 300);
        proposer.pump();
        write(1);
        entryBytes.clear();
        follower.level = level;
        flood();
        proposer.pump();
    }

    /** Of 200 ms, on a disk that takes 1 ms. */
    private void stall(boolean withVictim) {
        heavy.recordUsage(FLOOD, 1, 2_000_000);
        flood();
        proposer.pump();
        write(1);
        if (withVictim) {
            add(VICTIM, 300);
        }
        write(200);
    }

    private void write(long diskMs) {
        nowMs += diskMs;
        writingMs += diskMs;
        finishOne();
    }

    /** Until the flood is heavy, and two more entries that take so long. */
    private void floodBesideVictim(long diskMs, long slowApplyMs) {
        flood();
        proposer.pump();
        finishOne();
        add(VICTIM, 300);
        finishOne();
        applyMs = slowApplyMs;
        for (int i = 0; i < 2; i++) {
            nowMs += diskMs + applyMs;
            finishOne();
        }
        applyMs = 0;
    }

    @Test
    void isBusyOnlyWhileNoFurtherEntryMayBeInFlight() {
        flood();
        proposer.pump();
        while (!appended.isEmpty()) {
            nowMs++;
            finishOne();
        }

        assertThat(wasBusy).contains(true).endsWith(false);
    }

    @Test
    void acksThatMayWaitGoWithTheNextPublishOrAfterSomeTime() {
        ack();
        proposer.pump();
        ack();
        proposer.pump();
        assertThat(entryBytes).isEmpty();
        assertThat(timers).hasSize(1);

        add(VICTIM, 300);
        proposer.pump();
        assertThat(entryBytes).hasSize(1);
        assertThat(queue.isEmpty()).isTrue();

        ack();
        timers.remove(0).run();
        assertThat(entryBytes).hasSize(2);
    }

    @Test
    void anEntryHasRoomForABoundedNumberOfTinyCommands() {
        for (int i = 0; i < 1_500; i++) {
            add(FLOOD, 1);
        }
        proposer.pump();
        assertThat(entryBytes).hasSize(2).allMatch(bytes -> bytes < 100 << 10);
    }

    @Test
    void heldCommandsAreAppendedWhenTheHoldEnds() {
        proposer.suspendWhile(() -> nowMs < 2);
        add(VICTIM, 300);
        proposer.pump();
        nowMs++;
        timers.remove(0).run();
        assertThat(entryBytes).isEmpty();

        nowMs++;
        timers.remove(0).run();
        assertThat(entryBytes).hasSize(1);
    }

    private void ack() {
        ShardCommand settle = new SettleCommand(1, 1, 1, List.of()).from(VICTIM, 5, 0, 1);
        queue.add(new Pending(settle.deferrable(), null));
    }

    private void flood() {
        for (int i = 0; i < 3_000; i++) {
            add(FLOOD, 1_000);
        }
    }

    private void add(long tenant, int bytes) {
        ByteBuffer payload = ByteBuffer.allocate(bytes);
        queue.add(new Pending(
                new ShardCommand(CommandType.PUBLISH, 1, 0, tenant, 5, 0, 1, payload, ByteBuffer.allocate(0)), null));
    }

    private void finishOne() {
        appended.remove(0).complete(1L);
    }

    /** A proxy answers whatever the method returns. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private Object append(Object entry) {
        entryBytes.add(((ByteBuffer) entry).remaining());
        CompletableFuture<Long> index = new CompletableFuture<>();
        appended.add(index);
        return index;
    }

    @SuppressWarnings("unchecked")
    private Object setTimer(Object[] delayAndHandler) {
        timers.add(() -> ((Handler<Long>) delayAndHandler[1]).handle(0L));
        return 0L;
    }

    @SuppressWarnings("unchecked")
    private Object run(Object task) {
        ((Handler<Void>) task).handle(null);
        return null;
    }

    /** Every method does the same. */
    static <T> T fake(Class<T> type, Function<Object[], Object> response) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> response.apply(arguments)));
    }
}
