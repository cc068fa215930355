package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.GuardedShard.TENANT;
import static io.sluice.queuegroups.shard.leader.GuardedShard.WORK;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.HeapUse;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.Retain;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.EndSessionStateCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.testsupport.ReachableHeap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats each type of command with its largest fields until it is refused, and measures the heap that it took. */
final class CommandHeapTest {
    private static final int MAX_REPEATS = 20_000;
    /** A small state may be charged too much. For example, each list of a topic pays for the runs that they share. */
    private static final int OVERCHARGE_BYTES = 96 << 10;

    /** Why no client can fill the heap by repeating commands of that type; null if it needs a case. */
    private static @Nullable String excuse(CommandType type) {
        return switch (type) {
            case DELETE_QUEUE,
                    DELETE_GROUP,
                    PURGE_QUEUE,
                    END_PRESENCE,
                    LIMIT_ABSENT_SESSIONS,
                    TRUNCATE,
                    EVICT_ACKED,
                    UNSUBSCRIBE,
                    FORWARDED,
                    FORGET_USAGE,
                    MARKED,
                    LEAVE_GROUP,
                    FORGET_IMPORT -> "It only removes state.";
            case CHANGE_SUBSCRIPTION, SET_MODE, SEEK -> "It changes a subscription that is charged already.";
            case HOLD_EXPIRY,
                    EXPECT_LOCKOUT,
                    RESTORE_COUNTERS,
                    CLOSE_PRODUCER,
                    SET_PREFETCH,
                    COUNT_READS,
                    CHECK_PREPARED,
                    RAISE_VERSION,
                    STATE_HASH,
                    SET_LIMITS,
                    OUTAGE,
                    SUSPEND_GROUP,
                    GRANT_UNACKED,
                    PAUSE_WORK,
                    SET_FLOORS,
                    HOLD_GROUP -> "It changes a fixed number of fields of something that is charged already.";
            case DECIDE -> "It replaces a charged message by one of a limited number of outcomes.";
            case PUT_SCHEDULE, ADVANCE_SCHEDULES -> "The leader refuses it at the heap limit. See StateHeapTest.";
            case MOVE_LINK_CURSOR ->
                "A group has one cursor for each slot of a link and partition. StateHeapTest measures them.";
            case SETTLE, SETTLE_RECEIPTS, DETACH_CONSUMER, ATTACH_CONSUMER, TIME_OUT, GATEWAY_LOST, TICK, FAN_OUT ->
                "It delivers or returns stored messages, within UnsettledRunLimit. StateHeapTest measures those.";
            case EVICT_PRODUCERS -> "It replaces producers by smaller records, which ProducerEvictions limits.";
            case GATEWAY_SILENT -> "It moves waiting pull receives between two lists.";
            case REDRIVE, PICK_MESSAGES, RELOCATE, SORT_LANES, DROP ->
                "It moves or drops messages that a PUBLISH was charged for.";
            case INDEX_PAGE -> "It replaces runs by a smaller reference. PagedHistoryTest measures what is left.";
            case KEEP_DELETED, KEEP_SUBSCRIPTION -> "It moves a charge to HeapAccount.KEPT, which ItemEraser limits.";
            case SCREEN -> "SelectorScanner sizes it by the tenant's room. StateHeapTest measures its matches.";
            case RESTORE_MESSAGES, IMPORT_STATE, IMPORT_MESSAGES, ADOPT_GROUP ->
                "It brings stored data of a move or an import, which must arrive whole.";
            default -> null;
        };
    }

    static Stream<LargestCommands.Growth> growths() {
        return LargestCommands.all();
    }

    @Test
    void eachTypeIsCoveredOrExcused() {
        assertThat(growths().map(LargestCommands.Growth::type).distinct())
                .as("a new type needs a case in LargestCommands, or an excuse")
                .containsExactlyInAnyOrderElementsOf(Stream.of(CommandType.values())
                        .filter(type -> excuse(type) == null)
                        .toList());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("growths")
    void itIsRefusedInTimeAndItsChargeCoversTheLiveHeap(LargestCommands.Growth growth) {
        GuardedShard shard = new GuardedShard(FormatVersion.NEWEST);
        growth.prepare().accept(shard);
        shard.types.clear();
        growth.repeat().accept(shard, LargestCommands.FIRST);
        assertThat(shard.refusal).isNull();
        assertThat(shard.types).contains(growth.type());
        long chargedBefore = shard.count();
        long liveBefore = ReachableHeap.bytes(shard);
        repeatUntilRefused(shard, growth.repeat());
        double charged = (double) (shard.count() - chargedBefore);
        double live = (double) (ReachableHeap.bytes(shard) - liveBefore);
        assertThat(charged)
                .as("the charge for %.0f live bytes", live)
                .isBetween(0.8 * live, 1.4 * (live + OVERCHARGE_BYTES));
        shard.machine.verify();
    }

    private static void repeatUntilRefused(GuardedShard shard, ObjIntConsumer<GuardedShard> repeat) {
        long maxBytes = shard.account.uncrowdedBytes() * 9 / 8;
        for (int i = 1; shard.refusal == null && i < MAX_REPEATS; i++) {
            repeat.accept(shard, LargestCommands.FIRST + i);
            assertThat(shard.account.heldBytes(TENANT))
                    .as("share and overdraft")
                    .isLessThan(maxBytes);
        }
        assertThat(shard.refusal).containsIgnoringCase("heap");
        assertThat(shard.count()).isLessThan(maxBytes);
        shard.refusal = null;
    }

    private static GuardedShard withOpenTransactions(int version) {
        GuardedShard shard = new GuardedShard(version);
        IntStream.range(0, LargestCommands.OWNER_COUNT)
                .forEach(i -> LargestCommands.begin(shard, LargestCommands.FIRST + i));
        return shard;
    }

    @ParameterizedTest
    @ValueSource(ints = {5, FormatVersion.NEWEST})
    void aBurstEndsAtTheOverdraftAndTransactionsCanStillEnd(int version) {
        GuardedShard shard = withOpenTransactions(version);
        shard.counts = false;
        repeatUntilRefused(shard, LargestCommands::addGroup);
        shard.account.charge(TENANT, HeapUse.SUBSCRIPTIONS, 1 << 20);
        for (int i = LargestCommands.FIRST; i < LargestCommands.FIRST + LargestCommands.OWNER_COUNT; i++) {
            shard.transact(TransactionStep.end("t" + i, LargestCommands.writer(i), 1, i % 2 == 0));
        }
        shard.count();
        LargestCommands.begin(shard, 1);
        assertThat(shard.refusal).isNull();
    }

    @Test
    void withoutOverdraftAnOutboxStillDrainsAndDeletesKeys() {
        GuardedShard shard = new GuardedShard(FormatVersion.NEWEST);
        shard.define(20, Map.of("form", "topic", "subscriptions", Map.of("s", "#")));
        shard.takeRoomOf(HeapUse.BACKLOG);
        repeatUntilRefused(
                shard,
                (same, i) -> LargestCommands.forward(shard, GuardedShard.STATE, i, LargestCommands.message("k" + i)));

        ByteBuffer deletion = LargestCommands.message("k101");
        deletion.limit(deletion.limit() - 1).putInt(0, deletion.limit() - Integer.BYTES);
        LargestCommands.forward(shard, GuardedShard.STATE, 2 * MAX_REPEATS, deletion);
        LargestCommands.forward(shard, WORK, 1, LargestCommands.message("k"));
        LargestCommands.forward(shard, WORK, 2, LargestCommands.message("k"));
        LargestCommands.forward(shard, 20, 1, LargestCommands.message("k"));
        assertThat(shard.refusal).isNull();
        LargestCommands.forward(shard, 20, 2, LargestCommands.message("k"));
        assertThat(shard.refusal).isEqualTo(HeapUse.BACKLOG.refusal());
    }

    @Test
    void withoutOverdraftAQueueWithOnlyRetainedOrDelayedMessagesTakesAnOrdinaryOne() {
        GuardedShard shard = new GuardedShard(FormatVersion.NEWEST);
        shard.define(20, Map.of("form", "topic", "keySyntax", "mqtt"));
        shard.define(21, Map.of("dedupeHeader", "id"));
        LargestCommands.forward(shard, 20, 1, retained("a"));
        LargestCommands.forward(shard, 21, 1, LargestCommands.delayed(1));
        shard.takeRoomOf(HeapUse.BACKLOG);
        repeatUntilRefused(
                shard,
                (same, i) -> LargestCommands.forward(shard, GuardedShard.STATE, i, LargestCommands.message("k" + i)));

        LargestCommands.forward(shard, 20, 2, LargestCommands.message("k"));
        LargestCommands.forward(shard, 21, 2, LargestCommands.message("k"));
        assertThat(shard.refusal).isNull();
        LargestCommands.forward(shard, 20, 3, retained("b"));
        assertThat(shard.refusal).isEqualTo(HeapUse.BACKLOG.refusal());
    }

    @Test
    void withoutOverdraftAMessageThatWasReturnedWithADelayHoldsUpForwardedOnes() {
        GuardedShard shard = new GuardedShard(FormatVersion.NEWEST);
        shard.define(21, Map.of("dedupeHeader", "id"));
        LargestCommands.forward(shard, 21, 1, LargestCommands.message("k"));
        shard.send(7, new SubscribeCommand(21, 1, 1_000));
        int epoch = shard.effects.stream()
                .filter(Effect.Deliver.class::isInstance)
                .map(effect -> ((Effect.Deliver) effect).epoch())
                .findFirst()
                .orElseThrow();
        var requeue = new SettleCommand.Settlement(SettleCommand.Outcome.REQUEUE, 3_600_000, 1, 1);
        shard.send(7, new SettleCommand(epoch, 1, 1, List.of(requeue)));
        shard.takeRoomOf(HeapUse.BACKLOG);
        repeatUntilRefused(
                shard,
                (same, i) -> LargestCommands.forward(shard, GuardedShard.STATE, i, LargestCommands.message("k" + i)));

        shard.refusal = null;
        LargestCommands.forward(shard, 21, 2, LargestCommands.message("k"));
        assertThat(shard.refusal).isEqualTo(HeapUse.BACKLOG.refusal());
    }

    private static ByteBuffer retained(String key) {
        OriginSection origin = new OriginSection(OriginSection.MQTT, new byte[] {Retain.FLAG});
        ByteBuf out = Unpooled.buffer();
        MessageWriter.write(Message.of("x").withKey(key).withOrigin(origin), out);
        return out.nioBuffer();
    }

    @Test
    void transactionsLeaveOverdraftForSessionsAndConsumersNeedNone() {
        GuardedShard shard = withOpenTransactions(FormatVersion.NEWEST);
        LargestCommands.claim(shard, 5);
        shard.publish(WORK, LargestCommands.message("k"), null, null);
        repeatUntilRefused(shard, LargestCommands::addGroup);
        shard.send(6, new ClaimCommand("", "key", ClaimMode.REFUSE, 0, 0, 0, ByteBuffer.allocate(0)));
        shard.send(0, new ChangeSessionStateCommand(5, 1, false, false, -1, StoredMqttSession.delivery(1, "a")));

        shard.account.charge(TENANT, HeapUse.SUBSCRIPTIONS, shard.account.capacityBytes());
        shard.send(0, new ChangeSessionStateCommand(5, 2, false, false, -1, StoredMqttSession.delivery(1, "b")));
        shard.send(0, new ChangeSessionStateCommand(5, 3, false, false, -1, StoredMqttSession.deliveryRemoval(1)));
        shard.send(7, new SubscribeCommand(WORK, 1, 1_000));
        assertThat(shard.effects).hasAtLeastOneElementOfType(Effect.Deliver.class);
        shard.send(
                7,
                new SettleCommand(2, 1, 1, List.of(new SettleCommand.Settlement(SettleCommand.Outcome.ACK, 0, 1, 1))));
        shard.send(0, new EndSessionStateCommand(1));
        assertThat(shard.refusal).isNull();
        assertThat(shard.machine.ledgers().usage(TENANT).storageBytes()).isZero();
    }
}
