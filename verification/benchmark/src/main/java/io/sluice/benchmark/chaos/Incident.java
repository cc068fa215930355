package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Availability.Gaps;

/**
 * A fault that was made and healed.
 *
 * @param target name of the target, for people
 * @param fromUs when it began; what happened before the next one belongs to it
 * @param recovered whether every client went on
 * @param confirmed messages, from its beginning until the next one
 * @param doubled deliveries under a count that was seen before
 * @param confirms longest pauses between confirms, of producers
 * @param deliveries longest pauses between deliveries, of queues without order by key
 * @param protocols longest pauses between confirms, of the other protocols' producers
 * @param commits longest pauses between commits, of Kafka's consumer group in a partition
 */
record Incident(
        ChaosFault fault,
        String target,
        long fromUs,
        boolean recovered,
        long confirmed,
        long refused,
        long doubled,
        Gaps confirms,
        Gaps deliveries,
        Gaps protocols,
        Gaps commits) {
    @Override
    public String toString() {
        return ("%7.1f s  %s %s: %,d confirmed, none for %.1f s, one producer none for %.1f s, one queue no"
                        + " delivery for %.1f s, another protocol no confirm for %.1f s,"
                        + " Kafka's group no commit for %.1f s")
                .formatted(
                        fromUs / 1e6,
                        fault.label(),
                        target.isEmpty() ? "failed" : target,
                        confirmed,
                        confirms.allUs() / 1e6,
                        confirms.oneUs() / 1e6,
                        deliveries.oneUs() / 1e6,
                        protocols.oneUs() / 1e6,
                        commits.oneUs() / 1e6);
    }
}
