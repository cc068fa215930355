package io.sluice.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks what one queue or subscription delivers: all that is due, nothing else, and no second copy. */
final class Destination {
    private final World world;
    private final String name;
    private final Set<String> allowed = new HashSet<>();
    private final Set<String> due = new LinkedHashSet<>();
    private final Map<String, Set<Integer>> deliveryCounts = new HashMap<>();

    Destination(World world, String name) {
        this.world = world;
        this.name = name;
    }

    /** The message may arrive. */
    void allow(String body) {
        allowed.add(body);
    }

    /** The message must arrive, if it was allowed to. */
    void expect(String body) {
        if (allowed.contains(body) && !deliveryCounts.containsKey(body)) {
            due.add(body);
        }
    }

    /** The message must not arrive, or have arrived. */
    void forbid(String body) {
        allowed.remove(body);
        if (deliveryCounts.containsKey(body)) {
            world.violation(name + " must not get " + body);
        }
    }

    /** A redelivery has a higher count. A second copy begins at 1 again. */
    void arrived(Delivery delivery) {
        arrived(delivery.body(), delivery.frame().deliveryCount());
    }

    void arrived(String body, int deliveryCount) {
        if (!allowed.contains(body)) {
            world.violation(name + " must not get " + body);
        }
        if (!deliveryCounts.computeIfAbsent(body, first -> new HashSet<>()).add(deliveryCount)) {
            world.violation(name + " got a second copy of " + body);
        }
        due.remove(body);
    }

    /** Acks soon, so that faults meet unacked messages. */
    void consume(Delivery delivery) {
        arrived(delivery);
        world.after(world.drawNs(100, 30_000), delivery::ack);
    }

    int count() {
        return deliveryCounts.size();
    }

    Stream<String> missing() {
        return due.stream().limit(1).map(body -> name + " never got " + due.size() + " messages, first " + body);
    }
}
