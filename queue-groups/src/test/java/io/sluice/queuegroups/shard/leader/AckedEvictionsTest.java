package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.LeaderHarness.GROUP;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.ORIGIN;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.metrics.Event;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a leader chooses the acked messages to evict. Two streams have got ten messages in turns, a minute apart. */
@VertxTest
class AckedEvictionsTest {
    private static final long FIRST = 32;
    private static final long SECOND = 33;

    private LeaderHarness shard;
    private int epoch;
    private long sequence;
    private long size;

    @BeforeEach
    void fillTwoStreams(Vertx vertx) throws Exception {
        shard = new LeaderHarness(vertx, new Intake.Bounds(10_000_000, 1 << 20, 0));
        epoch = shard.prepare();
        shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        shard.awaitIdle();
        QueueOptions options = QueueOptions.DEFAULT.with(
                Map.of("form", "stream", "keepUnacked", true, "evictAcked", true, "subscriptions", Map.of("s", "#")));
        for (long id : List.of(FIRST, SECOND)) {
            shard.send(new DefineQueueCommand(id, id, 0, "q" + id, options).forGroup(TENANT, GROUP));
        }
        for (int i = 0; i < 10; i++) {
            publishAcked(i % 2 == 0 ? FIRST : SECOND, 1);
            shard.aheadMs.addAndGet(TimeUnit.MINUTES.toMillis(1));
        }
    }

    @AfterEach
    void stop() {
        shard.close();
    }

    private void publishAcked(long queueId, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            ByteBuf bytes = Unpooled.buffer();
            MessageWriter.write(Message.of(new byte[100]).withKey("k" + i % 2), bytes);
            size = bytes.readableBytes();
            int flags = MessageFormat.flags(bytes.nioBuffer(), 0);
            var sections = List.of(new PublishCommand.Section(queueId, 1, (int) size, flags));
            shard.send(new PublishCommand(epoch, ++sequence, false, sections, bytes.nioBuffer())
                    .from(TENANT, GROUP, ORIGIN.pack(), 1));
        }
        // The seek could overtake publishes that still wait in the leader.
        shard.awaitIdle();
        shard.send(new SeekCommand(queueId, "s", StartPosition.LATEST).forGroup(TENANT, GROUP));
        shard.awaitIdle();
    }

    /** Sets a quota of which nine tenths have room for so many messages, and returns what the streams then have. */
    private List<Long> leaveRoomFor(int count) throws Exception {
        shard.storageQuotaBytes = count * size * 10 / 9 + 1;
        shard.passAlive(1_500);
        return shard.machine.read(now -> List.of(
                now.queues().stats(GROUP, FIRST).ready(),
                now.queues().stats(GROUP, SECOND).ready()));
    }

    private void reportOtherShard(long storedCount, long evictableCount, long ageMinutes) {
        long oldestMs = System.currentTimeMillis() + shard.aheadMs.get() - TimeUnit.MINUTES.toMillis(ageMinutes);
        var other = new ShardStorage(storedCount * size, new EvictableBytes(evictableCount * size, oldestMs));
        // The shard's own report is outdated, and must not count.
        shard.reportedStorage = Map.of(0, other, 1, other);
    }

    private long loggedEvictions() {
        return shard.logged().stream()
                .flatMap(List::stream)
                .filter("EVICT_ACKED"::equals)
                .count();
    }

    @Test
    void theOldestMessagesOfAllStreamsGoFirstAndThenTheLogRests() throws Exception {
        assertThat(leaveRoomFor(10)).containsExactly(5L, 5L);
        assertThat(leaveRoomFor(7)).containsExactly(3L, 4L);

        assertThat(loggedEvictions()).isEqualTo(2);
        assertThat(shard.meters.events().find("t" + TENANT, event -> event.kind() == Event.Kind.ACKED_EVICTED, 10))
                .extracting(Event::count)
                .containsExactly(3L);
    }

    @Test
    void aLargeExcessTakesSeveralCommandsWithoutAPause() throws Exception {
        publishAcked(FIRST, 2 * EvictAckedCommand.MAX_RUNS);
        shard.storageQuotaBytes = 10 * size;
        shard.passAlive(500);
        shard.passAlive(500);

        Eventually.holds(
                "the eviction",
                () -> shard.machine.read(now -> now.ledgers().usage(TENANT).storageBytes()) == 9 * size);
        assertThat(loggedEvictions()).isGreaterThan(3);
    }

    @Test
    void aShardMakesRoomForUnackedAndNewerMessagesOfAnother() throws Exception {
        reportOtherShard(6, 2, 1);
        assertThat(leaveRoomFor(12)).containsExactly(3L, 3L);
    }

    @Test
    void aShardEvictsOnlyWhatTheOlderMessagesOfAnotherCannotFree() throws Exception {
        reportOtherShard(6, 4, 60);
        assertThat(leaveRoomFor(12)).containsExactly(5L, 5L);
        assertThat(leaveRoomFor(10)).containsExactly(4L, 4L);
    }

    @Test
    void aGroupThatIsHeldForAMoveCausesNoCommand() throws Exception {
        shard.send(new HoldGroupCommand(77, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        shard.awaitIdle();
        assertThat(leaveRoomFor(1)).containsExactly(5L, 5L);
        assertThat(loggedEvictions()).isZero();
    }

    @Test
    void aSoftDeletedGroupHasNoEvictableBytesUntilItIsUndeleted() throws Exception {
        shard.send(new SoftDeleteCommand(100, 0).forGroup(TENANT, GROUP));
        shard.awaitIdle();
        shard.passAlive(500);
        assertThat(shard.stats.evictable().tenants()).isEmpty();

        shard.send(new DefineGroupCommand(101, GroupForm.WORK, "t", "g").forGroup(TENANT, GROUP));
        shard.awaitIdle();
        shard.passAlive(500);
        assertThat(shard.stats.evictable().storageOf(TENANT).evictable().bytes())
                .isEqualTo(10 * size);
    }
}
