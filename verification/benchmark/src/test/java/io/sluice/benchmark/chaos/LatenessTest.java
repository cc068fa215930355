package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** By when a message has to come again. */
final class LatenessTest extends PlantedHistory {
    private static final long QUIET_US = 60_000_000;
    private static final Grace GRACE = PullLife.GRACE;

    /** What a client said of a message without a connection of its own may get lost: it returns by itself later. */
    @Test
    void expectsAReturnedMessageSoonerOnceTheServerHasAppliedThat() {
        clockUs.addAndGet(QUIET_US);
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
    void findsWhatCameAgainTooLate() {
        clockUs.addAndGet(QUIET_US);
        publish(plain, 3);
        Hand heir = hand("heir", "red", "plain/q");
        take(plainHand, plain, 0, 1);
        judge.returned(take(heir, plain, 1, 1), 2);
        judge.returned(take(heir, plain, 2, 1), 0);
        judge.gone(plainHand, new Grace(2, 9));
        clockUs.addAndGet(BOUND_US + 1_000);
        finish(heir, plain, 0, 2);
        finish(heir, plain, 1, 2);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        finish(heir, plain, 2, 2);
        hasOnly(Kind.LATE, 1);
    }

    @Test
    void onlyAReturnThatIsNotKnownToBeAppliedGetsTheGraceOfItsLostConsumer() {
        clockUs.addAndGet(QUIET_US);
        onlyTheAppliedReturnIsLate(() -> judge.gone(plainHand, GRACE));
    }

    @Test
    void onlyAReturnThatIsNotKnownToBeAppliedMayGoWithAFailingNode() {
        onlyTheAppliedReturnIsLate(() -> {});
    }

    private void onlyTheAppliedReturnIsLate(Runnable afterTheReturns) {
        publish(plain, 2);
        Held applied = take(plainHand, plain, 0, 1);
        judge.returned(applied, 0);
        judge.returnApplied(applied, 0);
        judge.returned(take(plainHand, plain, 1, 1), 0);
        afterTheReturns.run();
        clockUs.addAndGet(1_000_000);
        Hand heir = hand("heir", "red", "plain/q");
        finish(heir, plain, 1, 2);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        finish(heir, plain, 0, 2);
        hasOnly(Kind.LATE, 1);
    }

    @Test
    void aMessageMayWaitBehindOlderOnesButNotBehindNewerOnes() {
        clockUs.addAndGet(QUIET_US);
        publish(plain, 7);
        List<Held> taken = IntStream.range(0, 7)
                .mapToObj(number -> take(plainHand, plain, number, 1))
                .toList();
        taken.forEach(held -> judge.returned(held, 0));

        for (int number : List.of(0, 1, 2, 6)) {
            clockUs.addAndGet(BOUND_US * 2 / 3);
            finish(plainHand, plain, number, 2);
        }
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        clockUs.addAndGet(BOUND_US * 2 / 3);
        List.of(3, 4, 5).forEach(number -> finish(plainHand, plain, number, 2));

        hasOnly(Kind.LATE, 3);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void aMessageOfAnotherProducerIsNewerOnlyIfItWasPublishedAfterTheConfirm(boolean together, int lateCount) {
        clockUs.addAndGet(QUIET_US);
        ProducerHistory other = judge.lane("red", List.of("plain/q"), false);
        judge.published(plain);
        if (together) {
            judge.published(other);
        }
        judge.confirmed(plain, 0);
        judge.confirmed(other, together ? 0 : judge.published(other));
        judge.returned(take(plainHand, plain, 0, 1), 0);

        clockUs.addAndGet(BOUND_US * 2 / 3);
        finish(plainHand, other, 0, 1);
        clockUs.addAndGet(BOUND_US * 2 / 3);
        finish(plainHand, plain, 0, 2);

        hasOnly(Kind.LATE, lateCount);
    }

    @ParameterizedTest
    @CsvSource({"16, 0", "2, 1"})
    void aMessageMayWaitWhileTheRestOfAnOlderKeyIsDelivered(int newer, int lateCount) {
        clockUs.addAndGet(QUIET_US);
        publish(keyed, ProducerHistory.KEYS + 1);
        judge.returned(take(keyedHand, keyed, 1, 1), 0);
        finish(keyedHand, keyed, 0, 1);

        clockUs.addAndGet(BOUND_US * 2 / 3);
        finish(keyedHand, keyed, newer, 1);
        clockUs.addAndGet(BOUND_US * 2 / 3);
        finish(keyedHand, keyed, 1, 2);

        assertThat(judge.count(Kind.LATE)).isEqualTo(lateCount);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "true, false, 1", "false, true, 1"})
    void aRedeliveryMayWaitForAConsumerThatAFaultKeepsSilentWhileOthersAreServed(
            boolean fault, boolean othersServed, int lateCount) {
        clockUs.addAndGet(fault ? 0 : QUIET_US);
        publish(plain, 4);
        Held held = take(plainHand, plain, 0, 1);
        judge.returned(held, 0);
        judge.returnApplied(held, 0);
        Hand other = hand("other", "red", "plain/q");
        for (int number = 1; number < 4; number++) {
            clockUs.addAndGet(BOUND_US * 2 / 3);
            finish(othersServed ? other : plainHand, plain, number, 1);
        }

        finish(plainHand, plain, 0, 2);

        hasOnly(Kind.LATE, lateCount);
    }

    @Test
    void aConsumerThatIsLostMuchLaterExcusesNoReturn() {
        publish(plain, 1);
        judge.returned(take(plainHand, plain, 0, 1), 0);
        clockUs.addAndGet(QUIET_US);
        judge.gone(plainHand, GRACE);
        finish(hand("heir", "red", "plain/q"), plain, 0, 3);
        hasOnly(Kind.LATE, 1);
    }

    @Test
    void aDeliveryThatNobodySawGetsTheGraceOfALostConsumerOfItsQueue() {
        clockUs.addAndGet(QUIET_US);
        publish(plain, 2);
        judge.returned(take(plainHand, plain, 0, 1), 0);
        judge.returned(take(plainHand, plain, 1, 1), 0);
        judge.gone(hand("lost", "red", "plain/q"), GRACE);
        clockUs.addAndGet(GRACE.ms() * 1_000);
        finish(plainHand, plain, 0, 3);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        clockUs.addAndGet(BOUND_US + 1_000);
        finish(plainHand, plain, 1, 3);
        hasOnly(Kind.LATE, 1);
    }

    @Test
    void aSkippedCountExcusesNothingWhereItsQueueLostNoConsumer() {
        clockUs.addAndGet(QUIET_US);
        publish(plain, 1);
        judge.returned(take(plainHand, plain, 0, 1), 0);
        judge.gone(keyedHand, GRACE);
        clockUs.addAndGet(BOUND_US + 1_000);
        finish(plainHand, plain, 0, 3);
        hasOnly(Kind.LATE, 1);
    }
}
