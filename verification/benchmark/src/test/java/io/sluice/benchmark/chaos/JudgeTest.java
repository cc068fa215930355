package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Journal.Place;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Histories with and without something wrong. */
final class JudgeTest {
    private static final int BODY_BYTES = 40;
    private static final int BOUND_US = 3_000;

    @TempDir
    Path folder;

    private final AtomicLong clockUs = new AtomicLong();
    private Journal journal;
    private Judge judge;
    private ProducerHistory plain;
    private ProducerHistory keyed;
    private Hand plainHand;
    private Hand keyedHand;
    private Hand otherKeyedHand;

    @BeforeEach
    void begin() throws Exception {
        journal = new Journal(folder.resolve("journal"));
        judge = new Judge(journal, clockUs::incrementAndGet, new Patience(clockUs::get, BOUND_US));
        plain = judge.lane("red", List.of("plain/q"), false);
        keyed = judge.lane("red", List.of("keyed/q"), true);
        plainHand = hand("one", "red", "plain/q");
        keyedHand = hand("two", "red", "keyed/q");
        otherKeyedHand = hand("three", "red", "keyed/q");
    }

    @AfterEach
    void end() throws Exception {
        journal.close();
    }

    private Hand hand(String name, String tenant, String queue) {
        return new Hand(judge.seat(name, tenant, queue));
    }

    private void publish(ProducerHistory lane, int count) {
        for (int i = 0; i < count; i++) {
            judge.confirmed(lane, judge.published(lane));
        }
    }

    /** Delivered and acked, and the ack applied. */
    private void finish(Hand hand, ProducerHistory lane, int number, int count) {
        Held held = take(hand, lane, number, count);
        judge.acked(held);
        judge.applied(held);
    }

    private Held take(Hand hand, ProducerHistory lane, int number, int count) {
        return Objects.requireNonNull(judge.delivered(hand, body(lane, number), ChaosBody.key(number), count));
    }

    private static ByteBuffer body(ProducerHistory lane, int number) {
        return ByteBuffer.wrap(ChaosBody.message(lane.id(), number, BODY_BYTES).body());
    }

    private void hasOnly(Kind kind, long count) {
        judge.judgeEnd();
        for (Kind each : Kind.values()) {
            assertThat(judge.count(each))
                    .as("%s in %s", each, judge.violations())
                    .isEqualTo(each == kind ? count : 0);
        }
    }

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

    /** What a client said of a message without a connection of its own may get lost: it returns by itself later. */
    @Test
    void expectsAReturnedMessageSoonerOnceTheServerHasAppliedThat() {
        publish(plain, 2);
        Held said = take(plainHand, plain, 0, 1);
        judge.returned(said, 100);
        Held applied = take(plainHand, plain, 1, 1);
        judge.returned(applied, 100);
        judge.returnApplied(applied, 0);
        clockUs.addAndGet(BOUND_US + 1_000);
        Hand heir = hand("heir", "red", "plain/q");
        finish(heir, plain, 0, 2);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        finish(heir, plain, 1, 2);
        hasOnly(Kind.LATE, 1);
    }

    /** 5 s or, where its node died too, 10 s; 2 s for another consumer to get free, and 3 s for the cluster. */
    @Test
    void expectsWhatADeadConsumerHeldWithinTheNodesGrace() {
        assertThat(JavaLife.GRACE).isEqualTo(new Grace(7_000, 12_000));
        assertThat(JsonLife.GRACE).isEqualTo(new Grace(9_500, 14_500));
        Patience patience = new Patience(clockUs::get, ChaosFault.KILL_NODE.boundUs());
        patience.calm();
        Judge timed = new Judge(journal, clockUs::get, patience);
        ProducerHistory lane = timed.lane("red", List.of("plain/q"), false);
        Hand heir = new Hand(timed.seat("heir", "red", "plain/q"));
        for (int number = 0; number < 2; number++) {
            timed.confirmed(lane, timed.published(lane));
            clockUs.addAndGet(60_000_000);
            Hand dead = new Hand(timed.seat("dead", "red", "plain/q"));
            String key = ChaosBody.key(number);
            assertThat(timed.delivered(dead, body(lane, number), key, 1)).isNotNull();
            timed.gone(dead, JavaLife.GRACE);
            clockUs.addAndGet(10_000_000 + number);
            assertThat(timed.isClean()).isTrue();
            assertThat(timed.delivered(heir, body(lane, number), key, 2)).isNotNull();
        }
        assertThat(timed.count(Kind.LATE)).isEqualTo(1);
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
    void findsWhatCameAgainTooLate() {
        publish(plain, 3);
        Hand heir = hand("heir", "red", "plain/q");
        take(plainHand, plain, 0, 1);
        judge.returned(take(plainHand, plain, 1, 1), 2);
        judge.returned(take(plainHand, plain, 2, 1), 0);
        judge.gone(plainHand, new Grace(2, 9));
        clockUs.addAndGet(BOUND_US + 1_000);
        finish(heir, plain, 0, 2);
        finish(heir, plain, 1, 2);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        finish(heir, plain, 2, 2);
        hasOnly(Kind.LATE, 1);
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
