package io.sluice.gateway.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettleBatcherTest {
    @Test
    void adjacentAcksBecomeOneSettlementAndWhatIsUnappliedIsSentAgain() {
        List<List<Settlement>> made = new ArrayList<>();
        List<ShardCommand> sent = new ArrayList<>();
        SettleBatcher batcher = new SettleBatcher(
                new SettleBatcher.Target() {
                    @Override
                    public ShardCommand command(SettleCommand settle) {
                        made.add(settle.settlements());
                        return settle.from(1, 1, 1, 1);
                    }

                    @Override
                    public void send(ShardCommand command) {
                        sent.add(command);
                    }

                    @Override
                    public boolean mayWait(long unappliedAcks) {
                        return unappliedAcks < 3;
                    }
                },
                3);
        batcher.add(Outcome.ACK, 0, 1, 2);
        batcher.add(Outcome.ACK, 0, 3, 3);
        batcher.frameDone();
        batcher.add(Outcome.REQUEUE, 50, 4, 4);
        batcher.frameDone();
        batcher.flush();
        batcher.add(Outcome.ACK, 0, 5, 5);
        batcher.frameDone();
        batcher.flush();
        assertThat(made.get(0))
                .containsExactly(new Settlement(Outcome.ACK, 0, 1, 3), new Settlement(Outcome.REQUEUE, 50, 4, 4));
        assertThat(batcher.settled(2)).isTrue();
        assertThat(batcher.settled(2)).isFalse();
        assertThat(batcher.appliedFrames()).isEqualTo(2);
        batcher.resend();
        assertThat(sent).hasSize(3);
        assertThat(sent.get(2).head()).isEqualTo(sent.get(1).head());
        assertThat(batcher.isIdle()).isFalse();
        batcher.settled(3);
        assertThat(batcher.isIdle()).isTrue();
    }

    @Test
    void acksOfManyRunsAreSentInPartsWithAFewUnderWay() {
        List<ShardCommand> sent = new ArrayList<>();
        SettleBatcher batcher = ackOneByOne(20 * SettleBatcher.MAX_RUNS, 1, sent);
        assertThat(sent).hasSize(8).noneMatch(ShardCommand::isDeferrable);
        assertThat(batcher.gatheredCount()).isEqualTo(12);

        batcher.settled(SettleBatcher.MAX_RUNS);
        batcher.flush();
        assertThat(sent).hasSize(9);
        batcher.flushAll();
        assertThat(sent).hasSize(20).allMatch(settle -> SettleCommand.tagsOf(settle, 1_000) == SettleBatcher.MAX_RUNS);
    }

    @Test
    void acksOfFewLongRunsAreOneCommand() {
        List<ShardCommand> sent = new ArrayList<>();
        ackOneByOne(10_000, 200, sent);
        assertThat(sent).hasSize(1);
    }

    private static SettleBatcher ackOneByOne(int messages, int runLength, List<ShardCommand> sent) {
        SettleBatcher batcher = new SettleBatcher(new Patient(sent), 1);
        for (int run = 0; run < messages / runLength; run++) {
            batcher.delivered(runLength);
        }
        for (int tag = 1; tag <= messages; tag++) {
            batcher.add(Outcome.ACK, 0, tag, tag);
            batcher.frameDone();
        }
        batcher.flush();
        return batcher;
    }

    @Test
    void acksMayWaitUntilSoManyAreNotAppliedAndNothingElseMay() {
        List<ShardCommand> sent = new ArrayList<>();
        SettleBatcher batcher = new SettleBatcher(new Patient(sent), 1);
        for (int tag = 1; tag <= 5; tag++) {
            batcher.add(Outcome.ACK, 0, tag, tag);
            batcher.frameDone();
            batcher.flush();
        }
        batcher.settled(4);
        batcher.add(Outcome.REQUEUE, 0, 6, 6);
        batcher.frameDone();
        batcher.flush();
        batcher.settled(6);
        batcher.add(Outcome.ACK, 0, 7, 7);
        batcher.frameDone();
        batcher.flushAll();

        assertThat(sent)
                .extracting(ShardCommand::isDeferrable)
                .containsExactly(true, true, false, false, false, false, false);
    }

    @Test
    void aProgressReportDoesNotShareACommandWithClientTags() {
        List<SettleCommand> made = new ArrayList<>();
        SettleBatcher batcher = new SettleBatcher(
                new SettleBatcher.Target() {
                    @Override
                    public ShardCommand command(SettleCommand settle) {
                        made.add(settle);
                        return settle.from(1, 1, 1, 1);
                    }

                    @Override
                    public void send(ShardCommand command) {}

                    @Override
                    public boolean mayWait(long unappliedAcks) {
                        return false;
                    }
                },
                1);
        List<ClientTags> first = List.of(new ClientTags(1, 1, 1));
        List<ClientTags> second = List.of(new ClientTags(2, 2, 2));
        for (List<ClientTags> sent : List.of(first, List.<ClientTags>of(), List.<ClientTags>of(), second)) {
            batcher.addSent(sent);
            batcher.frameDone();
        }
        batcher.flush();

        assertThat(made)
                .containsExactly(
                        new SettleCommand(1, 1, 1, List.of(), first),
                        new SettleCommand(1, 3, 2, List.of(), List.of()),
                        new SettleCommand(1, 4, 1, List.of(), second));
        batcher.settled(4);
        assertThat(batcher.isIdle()).isTrue();
    }

    private record Patient(List<ShardCommand> sent) implements SettleBatcher.Target {
        @Override
        public ShardCommand command(SettleCommand settle) {
            return settle.from(1, 1, 1, 1);
        }

        @Override
        public void send(ShardCommand command) {
            sent.add(command);
        }

        @Override
        public boolean mayWait(long unappliedAcks) {
            return unappliedAcks < 3;
        }
    }

    @Test
    void aNackGivesItsReasonOnlyToItsFirstRanges() {
        List<SettleCommand> made = new ArrayList<>();
        SettleBatcher batcher = new SettleBatcher(
                new SettleBatcher.Target() {
                    @Override
                    public ShardCommand command(SettleCommand settle) {
                        made.add(settle);
                        return settle.from(1, 1, 1, 1);
                    }

                    @Override
                    public void send(ShardCommand command) {}

                    @Override
                    public boolean mayWait(long unappliedAcks) {
                        return false;
                    }
                },
                1);
        for (long first : new long[] {1, 1_001, 2_001, 3_001}) {
            batcher.add(new Settlement(Outcome.DISCARD, 0, first, first + 599), FailureReason.of("no", "me"));
            if (first > 2_000) {
                batcher.frameDone();
            }
        }
        batcher.flushAll();
        assertThat(made.stream().flatMap(each -> each.reasons().numbers().stream()))
                .containsExactly(1, 1, 0, 1);
    }
}
