package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories whose events reach the judge out of order, because a node or a client stalled. */
final class StalledHistoryTest extends PlantedHistory {
    private static final int NEXT_OF_KEY = ProducerHistory.KEYS;

    @Test
    void anOldDeliveryMayArriveAfterTheNextOneWasAcked() {
        publish(plain, 1);
        finish(plainHand, plain, 0, 2);
        judge.returned(take(hand("stalled", "red", "plain/q"), plain, 0, 1), 0);
        hasOnly(Kind.ACKED_AGAIN, 0);
    }

    @Test
    void anOldDeliveryMayArriveAfterTheNextOneWasDiscarded() {
        publish(plain, 1);
        judge.discarded(take(plainHand, plain, 0, 2));
        judge.returned(take(hand("stalled", "red", "plain/q"), plain, 0, 1), 0);
        hasOnly(Kind.GONE, 0);
    }

    @Test
    void anAckThatCrossesTheEndOfItsConsumerMayCount() {
        publishTwoOfAKey();
        Held held = take(keyedHand, keyed, 0, 1);
        judge.gone(keyedHand, Grace.NONE);
        judge.acked(held);
        finish(otherKeyedHand, keyed, NEXT_OF_KEY, 1);
        hasOnly(Kind.GONE, 0);
    }

    @Test
    void aDeliveryThatCrossesTheEndOfItsConsumerMayFollowOneToItsNextConnection() {
        publish(plain, 2);
        judge.gone(plainHand, Grace.NONE);
        Hand next = new Hand(plainHand.seat());
        finish(next, plain, 1, 1);
        take(plainHand, plain, 0, 1);
        finish(next, plain, 0, 2);
        hasOnly(Kind.REORDERED, 0);
    }

    @ParameterizedTest
    @CsvSource({"SHARED, true", "SHARED, false", "REORDERED, true", "REORDERED, false"})
    void aDeliveryBreaksTheOrderOfItsKeyUnlessItWasTakenBackOnItsWay(Kind kind, boolean takenBack) {
        publishTwoOfAKey();
        Held older = take(keyedHand, keyed, 0, 2);
        if (kind == Kind.REORDERED) {
            judge.returned(older, 0);
        }
        Held newer = take(otherKeyedHand, keyed, NEXT_OF_KEY, 1);
        judge.acked(newer);
        judge.unanswered(newer);
        finish(kind == Kind.REORDERED ? take(keyedHand, keyed, 0, 3) : older);
        if (takenBack) {
            finish(keyedHand, keyed, NEXT_OF_KEY, 2);
        }
        hasOnly(kind, takenBack ? 0 : 1);
    }

    @Test
    void aResultThatCrossesTheEndOfItsConnectionHasAnOutcome() {
        Results results = new Results(judge, "red");
        results.end();
        results.publish(1, "receipt");
        hasOnly(Kind.STUCK, 0);
    }

    @Test
    void aResultWhoseOutcomeTheShardForgotMayBeStored() {
        Results results = new Results(judge, "red");
        results.publish(1, "receipt");
        results.rejected(1, ErrorCode.INTERNAL);
        assertThat(judge.figures().unknown()).isEqualTo(1);
    }

    private void publishTwoOfAKey() {
        publish(keyed, NEXT_OF_KEY + 1);
        for (int number = 1; number < NEXT_OF_KEY; number++) {
            finish(keyedHand, keyed, number, 1);
        }
    }
}
