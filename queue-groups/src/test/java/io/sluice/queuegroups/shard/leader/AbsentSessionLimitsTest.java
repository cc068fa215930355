package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.LeaderHarness.GROUP;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.ORIGIN;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a leader limits the heap of the messages that wait for absent MQTT sessions. */
@VertxTest
class AbsentSessionLimitsTest {
    private static final long TOPIC = 32;
    private static final int SESSION_COUNT = 100;
    private static final int MESSAGE_COUNT = 480;

    private final HeapAccount account = new HeapAccount(8 << 20);
    private LeaderHarness shard;

    @BeforeEach
    void abandonSessions(Vertx vertx) throws Exception {
        shard = new LeaderHarness(vertx, new Intake.Bounds(100_000, 1 << 20, 0), account);
        int epoch = shard.prepare();
        shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        shard.awaitIdle();
        QueueOptions options = QueueOptions.DEFAULT.with(
                Map.of("form", "topic", "keySyntax", "mqtt", "overflow", "drop-oldest", "absentSessions", "bound"));
        shard.send(new DefineQueueCommand(3, TOPIC, 0, "topics", options).forGroup(TENANT, GROUP));
        for (int id = 1; id <= SESSION_COUNT; id++) {
            long session = 100L + id;
            long consumer = 1_000L + id;
            var spec = new SubscriptionSpec(SessionEntries.subscription(id), "", true).withPresence(session);
            var claim = new ClaimCommand("d" + id, "key", ClaimMode.RESUME, 1L << 40, 0, 0, ByteBuffer.allocate(0));
            shard.send(
                    from(session, claim),
                    from(consumer, new SubscribeCommand(TOPIC, 1, 10_000, spec, "key")),
                    from(session, new ChangeSessionStateCommand(session, 1, false, false, -1, Map.of("f:news", "1"))),
                    from(consumer, new UnsubscribeCommand()));
        }
        ByteBuf bytes = Unpooled.buffer();
        MessageWriter.write(Message.of(new byte[1]).withKey("news"), bytes);
        var section =
                new PublishCommand.Section(TOPIC, 1, bytes.readableBytes(), MessageFormat.flags(bytes.nioBuffer(), 0));
        for (int sequence = 1; sequence <= MESSAGE_COUNT; sequence++) {
            shard.send(from(1, new PublishCommand(epoch, sequence, false, List.of(section), bytes.nioBuffer())));
            if (sequence % 40 == 0) {
                shard.awaitIdle();
            }
        }
        shard.passAlive(1_000);
        assertThat(waitingCount()).isEqualTo(SESSION_COUNT * MESSAGE_COUNT);
    }

    @AfterEach
    void stop() {
        shard.close();
    }

    private static ShardCommand from(long sender, Payload payload) {
        return payload.from(TENANT, GROUP, ORIGIN.pack(), sender);
    }

    private long waitingCount() {
        return shard.machine.read(now -> now.queues().stats(GROUP, TOPIC).ready());
    }

    private void fillLimit(HeapUse use) {
        account.charge(TENANT, use, account.shareBytes() - account.heldBytes(TENANT));
    }

    @Test
    void absentSessionsMakeRoomForTheTenantsOtherStateAndThenTheLogRests() throws Exception {
        fillLimit(HeapUse.QUEUES);
        shard.passAlive(15_000);

        assertThat(account.shareBytes() - account.heldBytes(TENANT)).isGreaterThan(200_000);
        long droppedCount = shard.machine.read(
                now -> now.queues().stats(GROUP, TOPIC).counters().dropped(DropReason.OVERFLOW));
        assertThat(droppedCount).isEqualTo(SESSION_COUNT * MESSAGE_COUNT - waitingCount());
        assertThat(waitingCount()).isGreaterThan(SESSION_COUNT * MESSAGE_COUNT / 2);
        long limitCount = loggedLimits();
        shard.passAlive(2_000);
        assertThat(loggedLimits()).isEqualTo(limitCount);
    }

    @Test
    void buffersCostNoMessage() throws Exception {
        fillLimit(HeapUse.BUFFERS);
        shard.passAlive(2_000);
        assertThat(waitingCount()).isEqualTo(SESSION_COUNT * MESSAGE_COUNT);
    }

    @Test
    void aNeighboursBuffersCostNoMessage() throws Exception {
        account.charge(TENANT + 1, HeapUse.BUFFERS, account.capacityBytes() / 2);
        shard.passAlive(2_000);
        assertThat(waitingCount()).isEqualTo(SESSION_COUNT * MESSAGE_COUNT);
    }

    @Test
    void aSuspendedTenantLosesNothing() throws Exception {
        shard.send(new SuspendGroupCommand(true, false).forGroup(TENANT, GROUP));
        shard.awaitIdle();
        fillLimit(HeapUse.QUEUES);
        shard.passAlive(2_000);
        assertThat(loggedLimits()).isZero();
    }

    private long loggedLimits() {
        return shard.logged().stream()
                .flatMap(List::stream)
                .filter("LIMIT_ABSENT_SESSIONS"::equals)
                .count();
    }
}
