package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.Ranges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SettlementsTest {
    private final Settlements settlements = new Settlements();

    @Test
    void gathersAcksOfATurnIntoOneFrame() {
        assertThat(settlements.ack(0, 1, 1)).isTrue();
        assertThat(settlements.ack(0, 2, 2)).isFalse();
        settlements.ack(0, 4, 5);
        settlements.ack(0, 3, 3);
        assertThat(settlements.drain(9)).containsExactly(new Ack(9, Ranges.of(1, 5)));
        assertThat(settlements.ack(0, 6, 6)).isTrue();
    }

    @Test
    void keepsDifferentWaysOfGivingBackApart() {
        settlements.nack(0, 1, 1, Outcome.REQUEUE, -1);
        settlements.nack(0, 2, 2, Outcome.REQUEUE, -1);
        settlements.nack(0, 3, 3, Outcome.DISCARD, 0);
        assertThat(settlements.drain(1))
                .containsExactly(
                        new Nack(1, Outcome.REQUEUE, -1, Ranges.of(1, 2)),
                        new Nack(1, Outcome.DISCARD, 0, Ranges.of(3, 3)));
    }

    @Test
    void givesBackOnlyWhatTheApplicationHadNotDecidedAbout() {
        settlements.ack(0, 3, 4);
        settlements.nack(0, 6, 6, Outcome.DISCARD, 0);
        settlements.ack(0, 9, 12);
        assertThat(settlements.nackUndecided(0, 2, 10, Outcome.RELEASE, 0, frame -> {}))
                .isFalse();
        assertThat(settlements.drain(1))
                .containsExactlyInAnyOrder(
                        new Ack(1, Ranges.ofBounds(3, 4, 9, 12)),
                        new Nack(1, Outcome.DISCARD, 0, Ranges.of(6, 6)),
                        new Nack(1, Outcome.RELEASE, 0, Ranges.ofBounds(2, 2, 5, 5, 7, 8)));
        assertThat(settlements.nackUndecided(0, 20, 21, Outcome.RELEASE, 0, frame -> {}))
                .isTrue();
    }

    @Test
    void sendsAgainOnlyWhatWasNotReportedApplied() {
        for (int tag = 1; tag <= 3; tag++) {
            settlements.ack(0, tag, tag);
            settlements.drain(1);
        }
        settlements.settled(2);
        assertThat(settlements.resumed(5)).containsExactly(new Ack(5, Ranges.of(3, 3)));
        settlements.ack(0, 4, 4);
        settlements.drain(5);
        // Under the new handle the resent frame is number 1.
        settlements.settled(1);
        assertThat(settlements.resumed(6)).containsExactly(new Ack(6, Ranges.of(4, 4)));
    }

    @Test
    void completesAReceiptWhenItsAckIsReportedApplied() {
        CompletableFuture<Void> first = receipt(1);
        CompletableFuture<Void> sameFrame = receipt(3);
        settlements.drain(1);
        CompletableFuture<Void> later = receipt(2);
        settlements.drain(1);
        assertThat(first).isNotDone();
        settlements.settled(1);
        assertThat(first).isCompleted();
        assertThat(sameFrame).isCompleted();
        assertThat(later).isNotDone();
        settlements.resumed(4);
        settlements.settled(1);
        assertThat(later).isCompleted();
    }

    @Test
    void failsReceiptsWhoseOutcomeNobodyLearns() {
        CompletableFuture<Void> sent = receipt(1);
        settlements.drain(1);
        CompletableFuture<Void> unsent = receipt(2);
        settlements.restarted();
        CompletableFuture<Void> late = receipt(3);
        assertThat(code(sent)).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(code(unsent)).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(code(late)).isEqualTo(ErrorCode.NOT_FOUND);
    }

    private CompletableFuture<Void> receipt(long tag) {
        CompletableFuture<Void> receipt = new CompletableFuture<>();
        settlements.ack(0, tag, receipt);
        return receipt;
    }

    private static ErrorCode code(CompletableFuture<Void> failed) {
        return ((SluiceException) failed.handle((done, failure) -> failure).join()).code();
    }

    @Test
    void givesBackBeforeItAcksSoThatWhatLiesBehindInAKeyIsNotDoneFirst() {
        settlements.ack(0, 2, 2);
        settlements.nack(0, 1, 1, Outcome.REQUEUE, 0);
        assertThat(settlements.drain(1))
                .containsExactly(new Nack(1, Outcome.REQUEUE, 0, Ranges.of(1, 1)), new Ack(1, Ranges.of(2, 2)));
    }

    @Test
    void knowsUpToWhichRepeatedFrameAReturnIsOpen() {
        settlements.ack(0, 1, 1);
        settlements.drain(1);
        assertThat(settlements.lastRepeatedReturn()).isZero();
        settlements.nack(0, 2, 2, Outcome.REQUEUE, 0);
        settlements.ack(0, 3, 3);
        settlements.drain(1);
        assertThat(settlements.lastRepeatedReturn()).isEqualTo(2);
        settlements.settled(2);
        assertThat(settlements.lastRepeatedReturn()).isZero();
    }

    @Test
    void forgetsDecisionsOfAnOlderSubscription() {
        settlements.ack(0, 1, 1);
        assertThat(settlements.restarted()).isEqualTo(1);
        assertThat(settlements.ack(0, 2, 2)).isFalse();
        assertThat(settlements.nack(0, 2, 2, Outcome.REQUEUE, 0)).isFalse();
        assertThat(settlements.drain(1)).isEmpty();
    }

    @Test
    void staysBoundedWhenTheServerReportsNothing() {
        for (int tag = 1; tag <= Settlements.MAX_KEPT + 100; tag++) {
            settlements.ack(0, tag, tag);
            settlements.drain(1);
        }
        assertThat(settlements.resumed(2)).hasSize(Settlements.MAX_KEPT);
    }

    @Test
    void mergesTagsInAnyOrderWithoutLosingOne() {
        long firstSeed = Long.getLong("sluice.test.seed", 0);
        for (long seed = firstSeed; seed < firstSeed + Long.getLong("sluice.test.seeds", 50); seed++) {
            Random random = new Random(seed);
            List<Integer> tags = new ArrayList<>();
            BitSet wanted = new BitSet();
            for (int i = 0; i < 12_000; i++) {
                int tag = random.nextInt(30_000);
                if (!wanted.get(tag)) {
                    wanted.set(tag);
                    tags.add(tag);
                }
            }
            Collections.shuffle(tags, random);
            TagRanges ranges = new TagRanges();
            tags.forEach(tag -> ranges.add(tag, tag));
            BitSet got = new BitSet();
            for (Ranges portion : ranges.drain()) {
                assertThat(portion.count()).isLessThanOrEqualTo(Ranges.MAX_COUNT);
                for (int i = 0; i < portion.count(); i++) {
                    got.set((int) portion.first(i), (int) portion.last(i) + 1);
                }
            }
            assertThat(got).isEqualTo(wanted);
        }
    }
}
