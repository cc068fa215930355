package io.sluice.simulation;

import io.sluice.protocol.GroupForm;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks one subscription of a queue with partitions: each message is in its key's partition, arrives once, and is
 * processed after the earlier ones of its key there. A state queue may skip values, but not the last one.
 *
 * <p>A key has one publisher at a time, and a body is a rising number.
 */
final class KeyedDestination {
    private final World world;
    private final SimPartitions partitions;
    private final String name;
    private final Destination arrivals;
    private final boolean skips;
    private final Set<Integer> processed = new HashSet<>();
    private final Map<String, Integer> highest = new HashMap<>();
    private final Map<String, TreeSet<Integer>> confirmed = new TreeMap<>();
    private final Map<Integer, Integer> countByPartition = new HashMap<>();

    KeyedDestination(World world, SimPartitions partitions, String subscription) {
        this.world = world;
        this.partitions = partitions;
        this.name = partitions.queue + " '" + subscription + "'";
        this.arrivals = new Destination(world, name);
        this.skips = partitions.form == GroupForm.STATE;
    }

    void published(int number) {
        arrivals.allow("" + number);
    }

    void refused(int number) {
        arrivals.forbid("" + number);
    }

    void confirmed(String key, int number) {
        confirmed.computeIfAbsent(key, first -> new TreeSet<>()).add(number);
    }

    void arrived(int partition, String key, String body, int deliveryCount) {
        arrivals.arrived(body, deliveryCount);
        if (!partitions.mayHold(partition, key)) {
            world.violation(name + " got " + key + " from the wrong partition " + partition);
        }
    }

    /** Its ack may get lost, so this can happen again. */
    void processed(int partition, String key, String body) {
        int number = Integer.parseInt(body);
        boolean first = processed.add(number);
        int last = highest.merge(key + " " + partition, number, Math::max);
        if (last > number && (first || skips)) {
            world.violation(name + " is out of order: " + number + " after " + last + " of " + key + " in partition "
                    + partition);
        }
        countByPartition.merge(partition, first ? 1 : 0, Integer::sum);
    }

    /** Of the messages that were processed. */
    int countIn(int partition) {
        return countByPartition.getOrDefault(partition, 0);
    }

    Stream<String> missing() {
        List<Integer> due = confirmed.values().stream()
                .flatMap(numbers -> skips ? Stream.of(numbers.last()) : numbers.stream())
                .filter(number -> !processed.contains(number))
                .sorted()
                .toList();
        return due.stream()
                .limit(1)
                .map(first -> name + " never processed " + due.size() + " messages, first " + first);
    }
}
