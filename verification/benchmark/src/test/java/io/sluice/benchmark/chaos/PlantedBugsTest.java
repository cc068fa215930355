package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A queue on three replicas, small enough to be right by inspection, and what the judge says when one of its promises
 * is broken.
 */
final class PlantedBugsTest {
    private static final int STEPS = 4_000;
    private static final long SEED = 7;

    @TempDir
    Path folder;

    private enum Bug {
        NONE,
        CONFIRM_BEFORE_COMMIT,
        SERVE_FROM_MINORITY,
        COUNT_NOT_RAISED,
        RETURNED_TO_THE_END,
        KEPT_BY_THE_DEAD,
        ACK_FORGOTTEN
    }

    /** @param token what the judge calls the delivery; null while no consumer has it */
    private record Held(int number, int count, Custody.@Nullable Held token) {
        Held again() {
            return new Held(number, count + 1, null);
        }
    }

    /** A leader with followers that copy its log; when a leader fails, entries that no follower has are lost. */
    private static final class Replicas {
        private final Bug bug;
        private final Judge judge;
        private final ProducerHistory lane;
        private final Judge.Seat seat;
        private Hand hand;
        private final Deque<Integer> uncommitted = new ArrayDeque<>();
        private Deque<Held> queue = new ArrayDeque<>();
        private final List<Held> checkedOut = new ArrayList<>();
        private boolean majority = true;

        Replicas(Bug bug, Judge judge) {
            this.bug = bug;
            this.judge = judge;
            this.lane = judge.lane("red", List.of("keyed/q"), true);
            this.seat = judge.seat("consumer", "red", "keyed/q");
            this.hand = new Hand(seat);
        }

        void publish() {
            int number = judge.published(lane);
            uncommitted.add(number);
            if (bug == Bug.CONFIRM_BEFORE_COMMIT) {
                judge.confirmed(lane, number);
            }
        }

        void commit() {
            if (majority || bug == Bug.SERVE_FROM_MINORITY) {
                for (Integer number = uncommitted.poll(); number != null; number = uncommitted.poll()) {
                    queue.add(new Held(number, 1, null));
                    if (bug != Bug.CONFIRM_BEFORE_COMMIT) {
                        judge.confirmed(lane, number);
                    }
                }
            }
        }

        /** What is not committed is forgotten, and so is a minority's work. */
        void leaderDies() {
            for (Integer number = uncommitted.poll(); number != null; number = uncommitted.poll()) {
                if (bug != Bug.CONFIRM_BEFORE_COMMIT) {
                    judge.unknown(lane, number);
                }
            }
        }

        void toggleMajority() {
            majority = !majority;
            if (majority) {
                judge.majorityIsBack();
            } else {
                judge.majorityIsGone();
            }
        }

        void deliver() {
            Held next = queue.poll();
            if (next != null) {
                ByteBuffer body = ByteBuffer.wrap(
                        ChaosBody.message(lane.id(), next.number(), 32).body());
                checkedOut.add(new Held(
                        next.number(),
                        next.count(),
                        judge.delivered(hand, body, ChaosBody.key(next.number()), next.count())));
            }
        }

        void ack() {
            for (Held held : checkedOut) {
                judge.acked(Objects.requireNonNull(held.token()));
                judge.applied(held.token());
            }
            if (bug == Bug.ACK_FORGOTTEN && checkedOut.size() > 1) {
                queue.addFirst(checkedOut.get(0).again());
            }
            checkedOut.clear();
        }

        void consumerDies() {
            judge.gone(hand, Custody.Grace.NONE);
            hand = new Hand(seat);
            Deque<Held> returned = new ArrayDeque<>();
            checkedOut.forEach(held -> returned.add(
                    bug == Bug.COUNT_NOT_RAISED ? new Held(held.number(), held.count(), null) : held.again()));
            checkedOut.clear();
            if (bug == Bug.KEPT_BY_THE_DEAD) {
                returned.pollLast();
            }
            if (bug == Bug.RETURNED_TO_THE_END) {
                // And what waits is returned unseen, behind later ones.
                Held first = queue.poll();
                if (first != null) {
                    queue.add(first);
                }
            }
            returned.addAll(queue);
            queue = returned;
        }

        boolean isEmpty() {
            return queue.isEmpty() && uncommitted.isEmpty();
        }
    }

    private Judge live(Bug bug) throws Exception {
        AtomicLong clock = new AtomicLong();
        try (Journal journal = new Journal(folder.resolve(bug.name()))) {
            Judge judge = new Judge(journal, clock::incrementAndGet, new Patience(clock::get, Long.MAX_VALUE / 4));
            Replicas replicas = new Replicas(bug, judge);
            Random random = new Random(SEED);
            for (int step = 0; step < STEPS; step++) {
                step(replicas, random.nextInt(100));
            }
            replicas.majority = true;
            judge.majorityIsBack();
            replicas.commit();
            while (!replicas.isEmpty()) {
                replicas.deliver();
                replicas.ack();
            }
            judge.judgeEnd();
            return judge;
        }
    }

    private static void step(Replicas replicas, int choice) {
        if (choice < 30) {
            replicas.publish();
        } else if (choice < 60) {
            replicas.commit();
        } else if (choice < 88) {
            replicas.deliver();
        } else if (choice < 94) {
            replicas.ack();
        } else if (choice < 96) {
            replicas.leaderDies();
        } else if (choice < 98) {
            replicas.toggleMajority();
        } else {
            replicas.consumerDies();
        }
    }

    @Test
    void findsNothingWithoutABug() throws Exception {
        Judge judge = live(Bug.NONE);
        assertThat(judge.isClean()).as("%s", judge.violations()).isTrue();
        assertThat(judge.figures().redelivered()).isPositive();
        assertThat(judge.figures().unknown()).isPositive();
    }

    @Test
    void findsAConfirmBeforeTheCommit() throws Exception {
        Judge judge = live(Bug.CONFIRM_BEFORE_COMMIT);
        assertThat(judge.count(Kind.LOST)).isPositive();
        assertThat(judge.count(Kind.CONFIRMED_WITHOUT_MAJORITY)).isPositive();
    }

    @Test
    void findsAMinorityThatServes() throws Exception {
        assertThat(live(Bug.SERVE_FROM_MINORITY).count(Kind.CONFIRMED_WITHOUT_MAJORITY))
                .isPositive();
    }

    @Test
    void findsADeliveryCountThatIsNotRaised() throws Exception {
        assertThat(live(Bug.COUNT_NOT_RAISED).count(Kind.DOUBLED)).isPositive();
    }

    @Test
    void findsAMessageThatLostItsPlace() throws Exception {
        assertThat(live(Bug.RETURNED_TO_THE_END).count(Kind.REORDERED)).isPositive();
    }

    @Test
    void findsAMessageThatADeadConsumerKeeps() throws Exception {
        assertThat(live(Bug.KEPT_BY_THE_DEAD).count(Kind.GONE)).isPositive();
    }

    @Test
    void findsAnAckThatIsForgotten() throws Exception {
        assertThat(live(Bug.ACK_FORGOTTEN).count(Kind.ACKED_AGAIN)).isPositive();
    }
}
