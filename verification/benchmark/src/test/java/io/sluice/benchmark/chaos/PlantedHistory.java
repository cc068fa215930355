package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A judge, and the steps from which tests make histories for it. */
abstract class PlantedHistory {
    static final int BODY_BYTES = 40;
    static final int BOUND_US = 3_000;

    @TempDir
    Path folder;

    final AtomicLong clockUs = new AtomicLong();
    Journal journal;
    Judge judge;
    ProducerHistory plain;
    ProducerHistory keyed;
    Hand plainHand;
    Hand keyedHand;
    Hand otherKeyedHand;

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

    Hand hand(String name, String tenant, String queue) {
        return new Hand(judge.seat(name, tenant, queue));
    }

    void publish(ProducerHistory lane, int count) {
        for (int i = 0; i < count; i++) {
            judge.confirmed(lane, judge.published(lane));
        }
    }

    /** Delivered and acked, and the ack applied. */
    void finish(Hand hand, ProducerHistory lane, int number, int count) {
        finish(take(hand, lane, number, count));
    }

    /** Acked, and the ack applied. */
    void finish(Held held) {
        judge.acked(held);
        judge.applied(held);
    }

    Held take(Hand hand, ProducerHistory lane, int number, int count) {
        return Objects.requireNonNull(judge.delivered(hand, body(lane, number), ChaosBody.key(number), count));
    }

    static ByteBuffer body(ProducerHistory lane, int number) {
        return ByteBuffer.wrap(ChaosBody.message(lane.id(), number, BODY_BYTES).body());
    }

    void hasOnly(Kind kind, long count) {
        judge.judgeEnd();
        for (Kind each : Kind.values()) {
            assertThat(judge.count(each))
                    .as("%s in %s", each, judge.violations())
                    .isEqualTo(each == kind ? count : 0);
        }
    }
}
