package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@VertxTest
class ShardLeaderTest {
    private static final int MAX_PENDING = 100_000;
    private static final int RESERVE = 1_000_000;

    private LeaderHarness shard;
    private int epoch;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        shard = new LeaderHarness(vertx, new Intake.Bounds(MAX_PENDING, 1 << 20, RESERVE));
        epoch = shard.prepare();
        shard.awaitIdle();
    }

    @AfterEach
    void stop() {
        shard.close();
    }

    @Test
    void whatArrivesWhileTwoEntriesAreInFlightGathersInTheNext() throws Exception {
        int before = shard.logged().size();
        shard.log.hold();
        for (int sequence = 1; sequence <= 50; sequence++) {
            shard.send(shard.publish(epoch, sequence, 100));
        }
        assertThat(shard.logged()).hasSize(before + 2);

        shard.log.release();
        for (int sequence = 1; sequence <= 50; sequence++) {
            assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(sequence);
        }
        List<List<String>> entries = shard.logged();
        assertThat(entries.get(before)).hasSize(1);
        assertThat(entries.get(before + 2)).hasSize(48);
    }

    @Test
    void measuredApplyTimeShowsInTheMetricAndFillsEntries() throws Exception {
        shard.applyNs = 8_000_000;
        shard.send(publishes(1, 50));
        shard.awaitIdle();
        assertThat(shard.meters.count("t11/sluice_log_apply_ms_total")).isEqualTo(400);

        int before = shard.logged().size();
        shard.send(publishes(51, 100));
        shard.awaitIdle();
        assertThat(shard.logged().stream().skip(before)).isNotEmpty().allMatch(types -> types.size() <= 5);
    }

    private ShardCommand[] publishes(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(sequence -> shard.publish(epoch, sequence, 100))
                .toArray(ShardCommand[]::new);
    }

    @Test
    void aCommitOfKafkaIsNotLoggedWhileItsTenantIsCaptured() throws Exception {
        shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        shard.awaitIdle();
        ShardCommand commit = new TransactCommand(TransactionStep.end("a", new TransactionStep.Writer(1, 0), 1, true))
                .from(LeaderHarness.TENANT, LeaderHarness.GROUP, LeaderHarness.ORIGIN.pack(), 2);

        shard.machine.exportPins().pause(1, LeaderHarness.TENANT);
        shard.send(commit);
        assertThat(shard.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(shard.logged()).noneMatch(types -> types.contains("TRANSACT"));

        shard.machine.exportPins().resume(1);
        shard.send(commit);
        assertThat(shard.next(ShardEvent.Transacted.class).sender()).isEqualTo(2);
    }

    @Test
    void aMalformedCommandIsRefusedBeforeItIsLogged() throws Exception {
        int before = shard.logged().size();
        ShardCommand whole = subscribe(2);
        ByteBuffer cut = whole.head().slice(0, whole.head().remaining() - 1);

        shard.send(new ShardCommand(
                whole.type(), 1, 0, whole.tenantId(), whole.groupId(), whole.origin(), 2, cut, whole.tail()));

        assertThat(shard.failure().message()).contains("malformed", "SUBSCRIBE");
        assertThat(shard.logged()).hasSize(before);
    }

    @Test
    void countsWhatATenantUsesOfTheLog() throws Exception {
        long commands = shard.meters.count("t11/sluice_log_commands_total");
        long bytes = shard.meters.count("t11/sluice_log_bytes_total");
        ShardCommand publish = shard.publish(epoch, 1, 100);
        shard.send(publish);
        shard.awaitIdle();
        assertThat(shard.meters.count("t11/sluice_log_commands_total") - commands)
                .isEqualTo(1);
        assertThat(shard.meters.count("t11/sluice_log_bytes_total") - bytes).isEqualTo(publish.sizeBytes());
    }

    @Test
    void subscriptionsThatGiveOutMuchShareAnEntryWithFewOthers() throws Exception {
        for (int sequence = 1; sequence <= 200; sequence++) {
            shard.send(shard.publish(epoch, sequence, 10));
            shard.awaitIdle();
        }
        shard.send(subscribe(1));
        shard.awaitIdle();
        int before = shard.logged().size();
        shard.log.hold();
        for (int sender = 2; sender <= 200; sender++) {
            shard.send(subscribe(sender));
        }
        shard.log.release();
        shard.awaitIdle();
        assertThat(shard.logged().get(before + 2))
                .as("the first that gathered behind two in flight")
                .hasSizeBetween(10, 25);
    }

    private static ShardCommand subscribe(int sender) {
        return new SubscribeCommand(LeaderHarness.QUEUE, 1_000, 1 << 20)
                .from(LeaderHarness.TENANT, LeaderHarness.GROUP, LeaderHarness.ORIGIN.pack(), sender);
    }

    @Test
    void entriesThatTheLogRefusesAtOnceLeaveRoomForOthers() throws Exception {
        shard.log.refuse(2);
        shard.send(shard.publish(epoch, 1, 100));
        shard.send(shard.publish(epoch, 1, 100));
        shard.send(shard.publish(epoch, 1, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(1);
    }

    @Test
    void aPublishOverTheTenantsBoundIsRejectedUnderItsSequenceAndLaterOnesGoOn() throws Exception {
        shard.log.hold();
        for (int sequence = 1; sequence <= 5; sequence++) {
            shard.send(shard.publish(epoch, sequence, 40_000));
        }
        shard.log.release();

        for (int sequence = 1; sequence <= 4; sequence++) {
            assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(sequence);
        }
        ShardEvent.Rejected rejected = shard.next(ShardEvent.Rejected.class);
        assertThat(rejected.firstSequence()).isEqualTo(5);
        assertThat(rejected.code()).isEqualTo(ErrorCode.THROTTLED);
        shard.send(shard.publish(epoch, 6, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(6);
    }

    @Test
    void aSinglePublishLargerThanTheBoundIsTakenWhenNothingWaits() throws Exception {
        shard.send(shard.publish(epoch, 1, 3 * MAX_PENDING));

        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(1);
    }

    @Test
    void aPublishTooLargeForAnEntryIsRejectedUnderItsSequence() throws Exception {
        shard.send(shard.publish(epoch, 1, 2 << 20));

        assertThat(shard.next(ShardEvent.Rejected.class).code()).isEqualTo(ErrorCode.TOO_LARGE);
    }

    @Test
    void shortOfDiskPublishesAreRejectedAndEverythingElseGoesOn() throws Exception {
        shard.freeDisk(RESERVE - 1);
        shard.send(
                shard.publish(epoch, 1, 100),
                new SubscribeCommand(LeaderHarness.QUEUE, 10, 10_000)
                        .from(LeaderHarness.TENANT, LeaderHarness.GROUP, LeaderHarness.ORIGIN.pack(), 2));

        assertThat(shard.next(ShardEvent.Subscribed.class).sender()).isEqualTo(2);
        ShardEvent.Rejected rejected = shard.next(ShardEvent.Rejected.class);
        assertThat(rejected.code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(rejected.message()).contains("disk");
        shard.freeDisk(RESERVE);
        shard.send(shard.publish(epoch, 2, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(2);
    }

    @Test
    void withTooFewReplicasThatHaveRoomPublishesAreRejectedUntilThereAreEnough() throws Exception {
        shard.freeDisk(RESERVE, true);
        shard.send(shard.publish(epoch, 1, 100));
        ShardEvent.Rejected rejected = shard.next(ShardEvent.Rejected.class);
        assertThat(rejected.code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(rejected.message()).contains("too few nodes have disk space");
        shard.freeDisk(RESERVE, false);
        shard.send(shard.publish(epoch, 2, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(2);
    }

    @Test
    void everyCommandOfAnEntryThatCouldNotBeLoggedFails() throws Exception {
        shard.log.failAppends(true);
        shard.send(shard.publish(epoch, 1, 100), shard.publish(epoch, 2, 100));

        for (int i = 0; i < 2; i++) {
            ShardEvent.Failed failed = shard.failure();
            assertThat(failed.type()).isEqualTo(CommandType.PUBLISH);
            assertThat(failed.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        }
        shard.log.failAppends(false);
        shard.send(shard.publish(epoch, 1, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(1);
    }

    @Test
    void aNewerBootOfAGatewayMakesTheOlderOneLostOnce() throws Exception {
        shard.sendFrom(new Origin(9, 4, 0));
        shard.sendFrom(new Origin(9, 4, 1));
        shard.sendFrom(new Origin(9, 3, 1));
        shard.sendFrom(new Origin(9, 5, 0));

        // What is logged comes after what was logged before: once this is applied, so is everything above.
        shard.send(shard.publish(epoch, 1, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).lastSequence()).isEqualTo(1);
        assertThat(shard.logged().stream().flatMap(List::stream).toList())
                .filteredOn("GATEWAY_LOST"::equals)
                .hasSize(1 + 2);
    }

    @ParameterizedTest
    @CsvSource({"true,64,CALLED_OFF", "true,1,ADOPTED", "false,64,ADOPTED"})
    void anOutboxForAnotherGroupStaysOutOfMemory(boolean forwards, int toShard, MoveProgress.State end)
            throws Exception {
        shard.send(new RaiseVersionCommand(3).forShard());
        shard.awaitIdle();
        ShardCommand plain = shard.publish(epoch, 1, 8);
        List<PublishCommand.Section> sections =
                PublishCommand.read(new PayloadReader(plain)).sections();
        TransactionParts parts = new TransactionParts(List.of(forwards ? 99 : LeaderHarness.GROUP), List.of());
        shard.send(new PublishCommand(epoch, 1, true, sections, List.of(), plain.tail(), parts)
                .from(LeaderHarness.TENANT, LeaderHarness.GROUP, LeaderHarness.ORIGIN.pack(), 1));
        shard.next(ShardEvent.Confirmed.class);
        MoveStatus hasAllMessages = new MoveStatus(MoveStatus.Stage.ARRIVING, 0, Long.MAX_VALUE);
        ShardRouter target = (ShardRouter) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ShardRouter.class},
                (proxy, method, arguments) ->
                        Future.succeededFuture(method.getName().equals("ask") ? hasAllMessages : null));

        assertThat(shard.move(target, toShard).state()).isEqualTo(end);
    }
}
