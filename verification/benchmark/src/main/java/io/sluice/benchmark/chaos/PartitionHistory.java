package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.protocol.Partitions;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Judges one subscription of a queue with partitions. Unlike for the {@link Judge}, a key has its order in each
 * partition, since it may change its partition when the queue grows.
 *
 * <p>A key has one publisher, and its messages have rising numbers. Safe for any thread.
 */
final class PartitionHistory {
    private final String name;
    private final boolean lastValues;
    private final BiConsumer<Kind, String> violations;
    private final BitSet confirmed = new BitSet();
    private final BitSet refused = new BitSet();
    private final BitSet seen = new BitSet();
    private final Map<Integer, BitSet> seenByCount = new HashMap<>();
    private final Map<Line, Integer> highest = new HashMap<>();

    private record Line(String key, int partition) {}

    /** @param lastValues whether it is of a state queue, where a message replaces the earlier ones of its key */
    PartitionHistory(String name, boolean lastValues, BiConsumer<Kind, String> violations) {
        this.name = name;
        this.lastValues = lastValues;
        this.violations = violations;
    }

    synchronized void confirmed(int number) {
        confirmed.set(number);
    }

    synchronized void refused(int number) {
        refused.set(number);
    }

    /** @param mostPartitions the queue has had each count from {@link PartitionTraffic#FIRST_COUNT} to this one */
    synchronized void delivered(int number, int partition, int deliveryCount, int mostPartitions) {
        String key = ChaosBody.key(number);
        String what = name + ": message " + number + " in partition " + partition;
        if (IntStream.rangeClosed(PartitionTraffic.FIRST_COUNT, mostPartitions)
                .noneMatch(count -> Partitions.ofKey(key, count) == partition)) {
            violations.accept(Kind.WRONG_TENANT, what + ", where its key does not belong");
        }
        BitSet underCount = seenByCount.computeIfAbsent(deliveryCount, first -> new BitSet());
        if (underCount.get(number)) {
            violations.accept(Kind.DOUBLED, what + " under count " + deliveryCount);
        }
        int last = highest.merge(new Line(key, partition), number, Math::max);
        if (last > number && (lastValues || !seen.get(number))) {
            violations.accept(Kind.REORDERED, what + " after " + last);
        }
        underCount.set(number);
        seen.set(number);
    }

    /** The confirmed messages that have still to come. */
    synchronized BitSet missing() {
        BitSet missing = (BitSet) confirmed.clone();
        missing.andNot(seen);
        if (lastValues) {
            for (int last : highest.values()) {
                for (int replaced = last; replaced >= 0; replaced -= ProducerHistory.KEYS) {
                    missing.clear(replaced);
                }
            }
        }
        return missing;
    }

    synchronized void judgeEnd() {
        missing().stream().forEach(number -> violations.accept(Kind.LOST, name + ": message " + number));
        refused.stream()
                .filter(seen::get)
                .forEach(number -> violations.accept(Kind.INVENTED, name + ": message " + number + " was refused"));
    }
}
