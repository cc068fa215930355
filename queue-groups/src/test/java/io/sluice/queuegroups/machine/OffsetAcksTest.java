package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.AckedElsewhere;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Problem;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Range;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.machine.Clients.Taker;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Acks by offset and by alias. {@link OffsetAcksSeedTest} mixes them with other commands. */
class OffsetAcksTest extends OffsetAcksRig {
    private static final long MINUTE_MS = MessageAlias.STEP_MS;

    @Test
    void aHolderIsToldAndGetsItsCreditBackOnce() {
        publish(6);
        Taker holder = join("s", 3);
        Taker other = join("s", 0);

        List<Harness.Sent> sent = clients.apply(acking(other, 2, 3));
        holder.ack(2);

        assertThat(Harness.only(sent, AckedElsewhere.class))
                .containsExactly(new AckedElsewhere(holder.sender, holder.consumerEpoch, 2, 2, 2));
        assertThat(holder.ids()).containsExactly(1L, 3L, 4L, 5L);
        assertThat(List.of(stats("s").unacked(), stats("s").lag(), stats("s").out()))
                .containsExactly(3L, 1L, 2L);
    }

    @Test
    void theNextMessageOfAKeyFollowsTheAckOfOneThatWaitsForARetry() {
        Taker holder = join("s", SubscriptionMode.KEYED, 1);
        publishKeys("k", "k", "k");
        holder.settle(Outcome.REQUEUE, 1, 60_000);
        assertThat(holder.ids()).isEmpty();

        assertThat(ack(holder, 1)).isEmpty();

        assertThat(drain(holder)).containsExactly(2L, 3L);
    }

    @Test
    void retentionFollowsAcksOfMessagesThatNobodyHasRead() {
        define(Map.of("maxMessages", 1));
        Taker idle = join("s", 0);
        publish(5);

        ack(idle, 2, 3);
        clients.pass(0);
        assertThat(h.stats(QUEUE).ready()).isEqualTo(5);
        ack(idle, 1);
        clients.pass(0);

        assertThat(h.stats(QUEUE).ready()).isEqualTo(2);
        assertThat(List.of(stats("s").offset(), stats("s").missed())).containsExactly(4L, 0L);
    }

    @Test
    void anOffsetBeyondTheEndAcksNoLaterMessageAndVoidsACumulativeAck() {
        Taker idle = join("s", 0);
        publish(3);

        assertThat(ack(idle, 2, 4)).containsExactly(Problem.BEYOND_END);
        assertThat(problemsOf(acking(idle, true, List.of(new Range(1, 2), new Range(3, 5)), List.of())))
                .containsExactly(Problem.BEYOND_END);
        publish(1);

        assertThat(drain(join("s", 9))).containsExactly(1L, 3L, 4L);
    }

    @Test
    void aSeekReplaysAcksAheadAndALateCopyOfAClosedConsumerAcksNothing() {
        Taker idle = join("s", 0);
        publish(3);
        ShardCommand command = acking(idle, 2);
        clients.apply(command);
        idle.unsubscribe();
        clients.apply(new SeekCommand(QUEUE, "s", StartPosition.EARLIEST).forGroup(TENANT, GROUP));

        assertThat(Harness.only(clients.apply(command), ShardEvent.Failed.class))
                .extracting(ShardEvent.Failed::code)
                .containsExactly(ErrorCode.NOT_FOUND);
        assertThat(drain(join("s", 9))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void acksAheadAreLimitedButThoseThatCloseAGapAlwaysWork() {
        Taker idle = join("s", 0);
        publish(20_010);
        for (long first = 2; first <= 20_000; first += 2_000) {
            long[] even = LongStream.iterate(first, at -> at + 2).limit(1_000).toArray();
            assertThat(ack(idle, even)).isEmpty();
        }

        assertThat(ack(idle, 20_005)).containsExactly(Problem.TOO_MANY);
        assertThat(ackAlias(idle, MessageAlias.of(h.nowMs, 1))).containsExactly(Problem.TOO_MANY);
        assertThat(problemsOf(acking(idle, 1, 5, 20_001).overLimit())).isEmpty();
        assertThat(problemsOf(acking(idle, 20_005).overLimit())).containsExactly(Problem.NO_HEAP);
        assertThat(ack(idle, 20_005)).isEmpty();
        assertThat(stats("s").lag()).isEqualTo(20_010 - 10_004);
    }

    @Test
    void acksThatWaitSurviveAMoveAndAnUndeletionOfTheirSubscription() {
        Taker idle = join("s", 0);
        publish(3);
        long alias = MessageAlias.of(h.nowMs + MINUTE_MS, 1);
        ack(idle, 2);
        ackAlias(idle, alias);
        idle.unsubscribe();

        softDelete(Step.DELETE, 100);
        h.restart();
        softDelete(Step.UNDELETE, 101);
        clients.move(1, FormatVersion.NEWEST);
        arrive(alias);

        assertThat(drain(join("s", 9))).containsExactly(1L, 3L);
    }

    private void softDelete(Step step, long controlIndex) {
        DurablePage.Durable settings = new DurablePage.Durable("s", "", "", 0, false);
        clients.apply(new SoftDeleteSubscriptionCommand(controlIndex, QUEUE, step, 100, settings, 100)
                .forGroup(TENANT, GROUP));
    }

    @Test
    void anAliasIsKeptWhileASubscriptionNeedsItAndThenAnAckSaysWhetherItMatters() {
        Taker done = join("done", 9);
        Taker slow = join("slow", 0);
        long alias = MessageAlias.of(h.nowMs, 1);
        arrive(alias);
        done.ackAll();
        clients.pass(10 * MINUTE_MS);
        assertThat(ackAlias(slow, alias)).isEmpty();
        assertThat(stats("slow").lag()).isZero();
        clients.pass(10 * MINUTE_MS);

        Taker late = join("late", 0);

        assertThat(ackAlias(done, alias)).isEmpty();
        assertThat(ackAlias(late, alias)).containsExactly(Problem.FORGOTTEN_ALIAS);
        assertThat(ackAlias(late, MessageAlias.of(h.nowMs + 1, 2))).isEmpty();
    }

    @Test
    void theDueTimeOfAnAliasIsKnownFromSevenYearsAgoToTenYearsAhead() {
        long yearMs = 365 * 86_400_000L;
        for (long nowMs : List.of(h.nowMs, h.nowMs + 9 * yearMs, h.nowMs + 50 * yearMs)) {
            for (long dueMs : List.of(nowMs - 6 * yearMs, nowMs, nowMs + 10 * yearMs + 9 * 86_400_000L)) {
                assertThat(MessageAlias.dueStep(MessageAlias.of(dueMs, 1), nowMs))
                        .isEqualTo(dueMs / MessageAlias.STEP_MS);
            }
        }
    }
}
