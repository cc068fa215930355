package io.sluice.benchmark.chaos;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a run is judged by: what its clients saw, how long they waited, and who took part. Safe for any thread.
 *
 * @param confirms of producers
 * @param deliveries of queues without order by key
 * @param protocols confirms of the other protocols' producers
 * @param commits of Kafka's consumer group, in each partition
 */
record Observations(
        Judge judge,
        Patience patience,
        Availability confirms,
        Availability deliveries,
        Availability protocols,
        Availability commits,
        Turnout turnout) {
    private static final long MOST_WAIT_US = 30_000_000;

    static Observations of(Judge judge, Patience patience, LongSupplier clockUs) {
        return new Observations(
                judge,
                patience,
                new Availability(clockUs, patience),
                new Availability(clockUs, patience),
                new Availability(clockUs, patience),
                new Availability(clockUs, patience),
                new Turnout());
    }

    /** Waits until every producer, every plain queue and every kind of traffic has had another message. */
    void awaitAllClients() throws InterruptedException {
        long sinceUs = patience.nowUs();
        Map<String, Long> before = turnout.messages();
        before.values().removeIf(count -> count == 0);
        Supplier<List<Object>> idle = () -> Stream.concat(
                        Stream.of(confirms, deliveries, protocols, commits)
                                .flatMap(each -> each.idleSince(sinceUs).stream()),
                        turnout.idleSince(before).stream())
                .toList();
        awaitDuringFault(() -> idle.get().isEmpty(), () -> idle.get() + " did not go on");
    }

    /** Returns false, with a violation, if the condition does not come to hold. */
    boolean awaitDuringFault(BooleanSupplier condition, Supplier<String> problem) throws InterruptedException {
        for (long endUs = patience.nowUs() + MOST_WAIT_US; !condition.getAsBoolean(); Thread.sleep(20)) {
            if (patience.nowUs() > endUs) {
                judge.violation(Violation.Kind.STUCK, problem.get() + " while the fault lasted");
                return false;
            }
        }
        return true;
    }
}
