package io.sluice.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventuallyTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    /** Returns an attempt that throws these failures in turn, and then returns true. */
    private static Callable<Boolean> failing(Throwable... failures) {
        Queue<Throwable> left = new ArrayDeque<>(List.of(failures));
        return () -> {
            Throwable next = left.poll();
            if (next instanceof Error error) {
                throw error;
            } else if (next instanceof Exception exception) {
                throw exception;
            }
            return true;
        };
    }

    @Test
    void pollsInTheCallersThreadUntilTheStateIsReached() {
        Thread caller = Thread.currentThread();
        Eventually.holds(() -> attempts.incrementAndGet() == 2 && caller.equals(Thread.currentThread()));
        Eventually.passes(() -> assertThat(attempts.incrementAndGet()).isEqualTo(4));
        assertThat(Eventually.gets(() -> attempts.incrementAndGet() < 6 ? null : "there"))
                .isEqualTo("there");
        assertThat(attempts).hasValue(6);
    }

    @Test
    void triesAgainOnlyAfterTheFailuresThatItsMethodNames() {
        AssertionError wrong = new AssertionError("wrong");
        IllegalStateException bug = new IllegalStateException("bug");
        IOException refused = new IOException("GET /x: 500 failed");

        assertThatThrownBy(() -> Eventually.holds(failing(wrong))).isSameAs(wrong);
        assertThatThrownBy(() -> Eventually.holds(failing(bug))).isSameAs(bug);
        assertThatThrownBy(() -> Eventually.answered(failing(refused))).hasCause(refused);
        assertThatThrownBy(() -> Eventually.passes(failing(wrong, bug)::call)).isSameAs(bug);
        assertThatThrownBy(() -> Eventually.gets(failing(bug, refused, wrong))).isSameAs(wrong);
        assertThatThrownBy(() -> Eventually.despite(refused::equals, failing(refused, bug)))
                .isSameAs(bug);
        assertThat(Eventually.succeeds(failing(wrong, bug, refused))).isTrue();
    }

    @Test
    void triesAgainWhileANodeIsUnavailable() {
        Eventually.holds(failing(new IOException("GET /x: 503 no leader"), new RuntimeException("UNAVAILABLE: wait")));
    }

    @Test
    void showsTheLastResultAtTheDeadline() {
        Duration brief = Duration.ofMillis(20);
        IOException refused = new IOException("refused");

        assertThat(Eventually.holdsWithin(brief, () -> false)).isFalse();
        assertThatThrownBy(() -> Eventually.gets(brief, () -> false)).hasMessageEndingWith("the last result was false");
        assertThatThrownBy(() -> Eventually.gets(Duration.ZERO, failing(refused)))
                .hasMessageStartingWith("gave up")
                .hasCause(refused);
    }

    @Test
    void anInterruptEndsAWaitAndShowsTheLastFailedAssertion() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Eventually.passes(() -> assertThat("one").isEqualTo("two")))
                .hasMessageContainingAll("interrupted", "one", "two");
        assertThatThrownBy(() -> Sleep.ms(60_000, "a lease expires")).hasMessageEndingWith("a lease expires");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void pausesGrow() {
        Eventually.holdsWithin(Duration.ofMillis(300), () -> attempts.incrementAndGet() < 0);

        assertThat(attempts).hasValueLessThan(20);
    }
}
