package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Journal.Place;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Histories with and without something wrong. */
final class JudgeTest extends PlantedHistory {
    @Test
    void aTopicOwesEachMessageToEachSubscription() {
        ProducerHistory topic = judge.lane("red", List.of("topic/q first", "topic/q second"), false);
        publish(topic, 2);
        Hand first = hand("four", "red", "topic/q first");
        Hand second = hand("five", "red", "topic/q second");
        finish(first, topic, 0, 1);
        finish(second, topic, 0, 1);
        finish(first, topic, 1, 1);
        hasOnly(Kind.LOST, 1);
    }

    @Test
    void findsNothingInAnHonestHistory() {
        publish(plain, 40);
        publish(keyed, 40);
        judge.returned(take(plainHand, plain, 0, 1), 0);
        judge.returned(take(otherKeyedHand, keyed, 0, 1), 0);
        finish(keyedHand, keyed, 0, 2);
        for (int i = 1; i < 40; i++) {
            finish(plainHand, plain, i, 1);
            finish(i % ProducerHistory.KEYS < 8 ? keyedHand : otherKeyedHand, keyed, i, 1);
        }
        finish(plainHand, plain, 0, 2);
        judge.judgeEnd();
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        assertThat(judge.confirmedUnseen()).isZero();
        assertThat(judge.figures()).isEqualTo(new Judge.Figures(80, 80, 82, 2, 0, 0));
    }

    @Test
    void findsWhatWasConfirmedAndNeverCame() {
        publish(plain, 3);
        finish(plainHand, plain, 0, 1);
        finish(plainHand, plain, 2, 1);
        assertThat(judge.confirmedUnseen()).isEqualTo(1);
        hasOnly(Kind.LOST, 1);
    }

    @Test
    void doesNotCallLostWhatMayNotHaveBeenStored() {
        judge.unknown(plain, judge.published(plain));
        judge.unknown(plain, judge.published(plain));
        finish(plainHand, plain, 0, 1);
        judge.judgeEnd();
        assertThat(judge.isClean()).isTrue();
    }

    @Test
    void findsASecondDeliveryUnderTheSameCountToWhomeverItGoes() {
        publish(keyed, 1);
        judge.returned(take(keyedHand, keyed, 0, 2), 0);
        judge.returned(take(otherKeyedHand, keyed, 0, 1), 0);
        judge.returned(take(otherKeyedHand, keyed, 0, 2), 0);
        finish(keyedHand, keyed, 0, 3);
        hasOnly(Kind.DOUBLED, 1);
    }

    @Test
    void findsAKeyOutOfOrderOverTwoConsumers() {
        publish(keyed, 2 * ProducerHistory.KEYS);
        finish(keyedHand, keyed, ProducerHistory.KEYS, 1);
        finish(otherKeyedHand, keyed, 0, 1);
        assertThat(judge.count(Kind.REORDERED)).isEqualTo(1);
    }

    @Test
    void findsAProducerOutOfOrderWithinAConsumerButNotOverTwo() {
        publish(plain, 10);
        Hand another = hand("four", "red", "plain/q");
        finish(plainHand, plain, 5, 1);
        finish(another, plain, 4, 1);
        finish(plainHand, plain, 2, 2);
        assertThat(judge.isClean()).isTrue();
        finish(plainHand, plain, 3, 1);
        assertThat(judge.count(Kind.REORDERED)).isEqualTo(1);
    }

    @Test
    void findsWhatCameToAWrongTenant() {
        publish(plain, 1);
        finish(hand("spy", "blue", "plain/q"), plain, 0, 1);
        hasOnly(Kind.WRONG_TENANT, 1);
    }

    @Test
    void findsBodiesThatNobodyPublishedSo() {
        publish(plain, 2);
        assertThat(judge.delivered(plainHand, body(plain, 2), ChaosBody.key(2), 1))
                .isNull();
        ByteBuffer changed = body(plain, 0);
        changed.put(BODY_BYTES - 1, (byte) (changed.get(BODY_BYTES - 1) ^ 1));
        judge.discarded(Objects.requireNonNull(judge.delivered(plainHand, changed, ChaosBody.key(0), 1)));
        judge.discarded(Objects.requireNonNull(judge.delivered(plainHand, body(plain, 1), "another key", 1)));
        assertThat(judge.delivered(plainHand, ByteBuffer.allocate(3), "", 1)).isNull();
        hasOnly(Kind.INVENTED, 4);
    }

    @Test
    void findsDeliveriesOfWhatWasRefusedInEitherOrder() {
        judge.published(plain);
        judge.published(plain);
        judge.refused(plain, 0, 7);
        finish(plainHand, plain, 0, 1);
        finish(plainHand, plain, 1, 1);
        judge.refused(plain, 1, 7);
        hasOnly(Kind.INVENTED, 2);
    }

    @Test
    void findsAConfirmOfWhatWasPublishedWithoutAMajority() {
        int before = judge.published(plain);
        judge.majorityIsGone();
        judge.confirmed(plain, before);
        assertThat(judge.isClean()).isTrue();
        int without = judge.published(plain);
        int afterwards = judge.published(plain);
        ProducerHistory opened = judge.lane("blue", List.of("plain/q"), false);
        int first = judge.published(opened);
        judge.confirmed(plain, without);
        judge.confirmed(opened, first);
        judge.majorityIsBack();
        judge.confirmed(plain, afterwards);
        assertThat(judge.count(Kind.CONFIRMED_WITHOUT_MAJORITY)).isEqualTo(2);
    }

    @Test
    void findsSecondOutcomesAndMissingOnes() {
        publish(plain, 1);
        finish(plainHand, plain, 0, 1);
        judge.confirmed(plain, 0);
        assertThat(judge.count(Kind.SECOND_OUTCOME)).isEqualTo(1);
        judge.published(plain);
        judge.judgeEnd();
        assertThat(judge.count(Kind.STUCK)).isEqualTo(1);
    }

    @Test
    void tellsTheStoryOfAMessage() {
        publish(plain, 2);
        finish(plainHand, plain, 1, 1);
        Place place = new Place(plain.id(), 1);
        assertThat(journal.stories(Set.of(place)).get(place))
                .extracting(line -> line.replaceFirst(".* s ", ""))
                .containsExactly(
                        "PUBLISHED by its producer",
                        "CONFIRMED by its producer",
                        "DELIVERED by one, delivery count 1",
                        "ACKED by one",
                        "APPLIED by one");
    }

    @Test
    void findsWhatWasReturnedAndNeverCameAgain() {
        publish(plain, 3);
        judge.returned(take(plainHand, plain, 0, 1), 0);
        take(plainHand, plain, 1, 1);
        judge.gone(plainHand, Grace.NONE);
        finish(hand("heir", "red", "plain/q"), plain, 2, 1);
        hasOnly(Kind.GONE, 2);
    }

    @Test
    void doesNotMissWhatWasAckedByAConsumerThatDied() {
        publish(plain, 1);
        judge.acked(take(plainHand, plain, 0, 1));
        judge.gone(plainHand, Grace.NONE);
        judge.judgeEnd();
        assertThat(judge.isClean()).isTrue();
    }

    @Test
    void findsAMessageThatComesAfterItsAckWasApplied() {
        publish(plain, 1);
        finish(plainHand, plain, 0, 1);
        finish(plainHand, plain, 0, 2);
        hasOnly(Kind.ACKED_AGAIN, 1);
    }

    @Test
    void findsAMessageInTwoHands() {
        publish(plain, 2);
        Held first = take(plainHand, plain, 0, 1);
        Held lost = take(plainHand, plain, 1, 1);
        Hand other = hand("other", "red", "plain/q");
        finish(other, plain, 0, 2);
        finish(other, plain, 1, 2);
        judge.acked(first);
        judge.applied(first);
        // The server took this one from a consumer that was out of reach.
        judge.acked(lost);
        judge.notApplied(lost);
        hasOnly(Kind.SHARED, 1);
    }

    @Test
    void expectsNothingOfADeliveryThatTheNextOneOvertook() {
        publish(keyed, 1);
        Held again = take(otherKeyedHand, keyed, 0, 2);
        Held overtaken = take(keyedHand, keyed, 0, 1);
        judge.acked(overtaken);
        judge.acked(again);
        judge.applied(again);
        judge.applied(overtaken);
        judge.judgeEnd();
        assertThat(judge.isClean()).isTrue();
    }

    @Test
    void aDeliveryThatCrossesTheEndOfItsConsumerIsInOrder() {
        publish(keyed, ProducerHistory.KEYS + 1);
        take(keyedHand, keyed, 0, 1);
        judge.gone(keyedHand, Grace.NONE);
        take(keyedHand, keyed, ProducerHistory.KEYS, 1);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
    }

    @Test
    void findsAKeyInTwoHands() {
        publish(keyed, ProducerHistory.KEYS + 1);
        Held first = take(keyedHand, keyed, 0, 1);
        finish(otherKeyedHand, keyed, ProducerHistory.KEYS, 1);
        for (int i = 1; i < ProducerHistory.KEYS; i++) {
            finish(otherKeyedHand, keyed, i, 1);
        }
        assertThat(judge.isClean()).isTrue();
        judge.acked(first);
        judge.applied(first);
        hasOnly(Kind.SHARED, 1);
    }

    @Test
    void findsALaterMessageOfAKeyDoneBeforeOneThatWasReturned() {
        publish(keyed, ProducerHistory.KEYS + 1);
        judge.returned(take(keyedHand, keyed, 0, 1), 0);
        finish(otherKeyedHand, keyed, ProducerHistory.KEYS, 1);
        assertThat(judge.count(Kind.REORDERED)).isEqualTo(1);
    }

    @Test
    void expectsAgainWhatLayBehindAReturnedMessageOfItsKey() {
        publish(keyed, 2 * ProducerHistory.KEYS);
        for (int i = 1; i < ProducerHistory.KEYS; i++) {
            finish(keyedHand, keyed, i, 1);
            finish(keyedHand, keyed, i + ProducerHistory.KEYS, 1);
        }
        Held first = take(keyedHand, keyed, 0, 1);
        Held second = take(keyedHand, keyed, ProducerHistory.KEYS, 1);
        judge.returned(first, 0);
        judge.acked(second);
        judge.applied(second);
        finish(otherKeyedHand, keyed, 0, 2);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        // The second has to come again too, and does not.
        hasOnly(Kind.GONE, 1);
    }

    @Test
    void findsAMessageThatItsConsumerGetsThoughItReturnedOneBeforeItOfItsKey() {
        publish(keyed, ProducerHistory.KEYS + 1);
        judge.returned(take(keyedHand, keyed, 0, 1), 0);
        take(keyedHand, keyed, ProducerHistory.KEYS, 1);
        assertThat(judge.count(Kind.REORDERED)).isEqualTo(1);
    }
}
