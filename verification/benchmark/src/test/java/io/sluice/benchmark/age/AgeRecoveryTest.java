package io.sluice.benchmark.age;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class AgeRecoveryTest {
    private long second;
    private final AgeRecovery recovery = new AgeRecovery(() -> ns(second));

    private static long ns(long seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void countsOnlyMessagesThatWereDueAfterTheKillAndClientsThatShouldRun() {
        AgeRecovery.Client consumer = recovery.add("consumer", false);
        AgeRecovery.Client cutOff = recovery.add("idle", true);
        cutOff.connected(true);
        recovery.add("idle", true).connected(true);
        recovery.add("consumer", false).wanted(false);

        second = 10;
        recovery.killing("n2");
        recovery.killed();
        cutOff.connected(false);
        second = 12;
        consumer.completed(ns(9), true);
        second = 13;
        recovery.ready();
        cutOff.connected(true);
        assertThat(recovery.isComplete()).isFalse();
        second = 15;
        consumer.completed(ns(11), true);

        assertThat(recovery.isComplete()).isTrue();
        assertThat(recovery.finish())
                .containsSubsequence(
                        "Node n2 was ready 3.0 s after its kill."
                                + " Of 3 clients, half worked after 3.0 s, and 99 % after 5.0 s.",
                        "| consumer | 1 | 5.0 | 5.0 | 4.0 |", "| idle | 2 | 0.0 | 3.0 | – |");
    }
}
