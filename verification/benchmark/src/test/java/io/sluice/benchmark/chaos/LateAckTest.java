package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Violation.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Acks of pull consumers whose message has gone to another consumer. */
final class LateAckTest extends PlantedHistory {
    private static final int LEASE_MS = 8_000;

    private Held first;
    private Held second;

    private void deliverTwice(ProducerHistory lane, String queue, int afterMs) {
        publish(lane, 1);
        first = take(hand("puller", "red", queue), lane, 0, 1);
        judge.leased(first, LEASE_MS);
        clockUs.addAndGet(afterMs * 1_000L);
        second = take(hand("heir", "red", queue), lane, 0, 2);
    }

    private void assertClean() {
        judge.judgeEnd();
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
    }

    @Test
    void countsAfterTheOtherConsumerReturnedTheMessage() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.returned(second, 0);
        finish(first);
        assertClean();
    }

    @Test
    void mayHaveCountedWhereItsAnswerIsLost() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.returned(second, 0);
        judge.acked(first);
        judge.unanswered(first);
        assertClean();
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, true, 0",
        "true, false, false, 0",
        "false, false, true, 1",
        "false, false, false, 1",
        "true, true, true, 1"
    })
    void anAckThatWasGivenUpMayCountLaterOnlyWithALeaseAndWithoutOrderByKey(
            boolean leased, boolean byKey, boolean dies, int goneCount) {
        ProducerHistory lane = byKey ? keyed : plain;
        Hand acker = hand("acker", "red", byKey ? "keyed/q" : "plain/q");
        publish(lane, 1);
        first = take(acker, lane, 0, 1);
        if (leased) {
            judge.leased(first, LEASE_MS);
        }
        judge.acked(first);
        if (dies) {
            judge.gone(acker, PullLife.GRACE);
        } else {
            judge.unanswered(first);
        }
        clockUs.addAndGet(LEASE_MS * 1_000L);
        judge.returned(take(byKey ? keyedHand : plainHand, lane, 0, 2), 0);
        hasOnly(Kind.GONE, goneCount);
    }

    @Test
    void mayHaveCountedWhereTheNextDeliveryWasSeenFirst() {
        publish(plain, 1);
        judge.returned(take(plainHand, plain, 0, 2), 0);
        first = take(hand("puller", "red", "plain/q"), plain, 0, 1);
        judge.leased(first, 0);
        finish(first);
        assertClean();
    }

    @Test
    void excusesNoOtherMessage() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.acked(first);
        publish(plain, 1);
        judge.returned(take(plainHand, plain, 1, 1), 0);
        hasOnly(Kind.GONE, 1);
    }

    @Test
    void aLateDiscardExcusesNothing() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.returned(second, 0);
        judge.discarded(first);
        hasOnly(Kind.GONE, 1);
    }

    @Test
    void aLeaseThatEndedWithoutAnAckExcusesNothing() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.returned(second, 0);
        hasOnly(Kind.GONE, 1);
    }

    @Test
    void doesNotCountBesideTheAckOfTheOtherConsumer() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        finish(first);
        finish(second);
        hasOnly(Kind.SHARED, 1);
    }

    @Test
    void doesNotCountAfterTheAckOfTheOtherConsumer() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        finish(second);
        finish(first);
        hasOnly(Kind.SHARED, 1);
    }

    @Test
    void countsAfterFurtherConsumersHadTheMessage() {
        deliverTwice(plain, "plain/q", LEASE_MS);
        judge.leased(second, 0);
        judge.returned(take(plainHand, plain, 0, 3), 0);
        judge.returned(take(plainHand, plain, 0, 4), 0);
        finish(first);
        assertClean();
    }

    @Test
    void doesNotExcuseALeaseThatEndedEarly() {
        deliverTwice(plain, "plain/q", LEASE_MS - 1);
        judge.returned(second, 0);
        finish(first);
        assertThat(judge.count(Kind.SHARED)).isEqualTo(1);
    }

    @Test
    void doesNotCountWithOrderByKey() {
        deliverTwice(keyed, "keyed/q", LEASE_MS);
        judge.returned(second, 0);
        finish(first);
        assertThat(judge.count(Kind.SHARED)).isEqualTo(1);
    }
}
