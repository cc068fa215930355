package io.sluice.benchmark.chaos;

import java.util.function.LongSupplier;

/**
 * What a run is judged by: what its clients saw, how long they waited, and who took part. Safe for any thread.
 *
 * @param confirms of producers
 * @param deliveries of queues without order by key
 */
record Observations(Judge judge, Patience patience, Availability confirms, Availability deliveries, Turnout turnout) {
    static Observations of(Judge judge, Patience patience, LongSupplier clockUs) {
        return new Observations(
                judge,
                patience,
                new Availability(clockUs, patience),
                new Availability(clockUs, patience),
                new Turnout());
    }
}
