package io.sluice.simulation;

import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Nack;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/** A consumer that processes one message after the other. It is slow at times, and returns some messages. */
final class SimWorker {
    private final World world;
    private final SimSubscriber subscriber;
    private final KeyedDestination destination;
    private final double nackChance;
    private final ArrayDeque<Delivery> held = new ArrayDeque<>();

    /** By generation and key, the last settlement that returned a message. */
    private final Map<String, Long> returned = new HashMap<>();

    /** @param nackChance 0 unless the queue has order by key */
    SimWorker(SimClient client, String queue, SubscriptionSpec spec, KeyedDestination destination, double nackChance) {
        this.world = client.cluster.world;
        this.destination = destination;
        this.nackChance = nackChance;
        this.subscriber = new SimSubscriber(client, queue, spec, this::delivered);
    }

    boolean hasSubscribed() {
        return subscriber.hasSubscribed();
    }

    private void delivered(Delivery delivery) {
        Deliver frame = delivery.frame();
        destination.arrived(frame.partition(), delivery.key(), delivery.body(), frame.deliveryCount());
        // Else it was on its way when an earlier one of its key was returned, and went back with it.
        if (subscriber.appliedBefore(frame) >= returned.getOrDefault(line(delivery), 0L)) {
            held.add(delivery);
            if (held.size() == 1) {
                workLater();
            }
        }
    }

    private static String line(Delivery delivery) {
        return delivery.generation() + " " + delivery.frame().partition() + " " + delivery.key();
    }

    /** A long pause makes the gateway recall what waits for this consumer. */
    private void workLater() {
        world.after(world.drawNs(100, world.chance(0.03) ? 900_000 : 20_000), this::work);
    }

    private void work() {
        Delivery next = held.remove();
        if (next.isCurrent() && world.chance(nackChance)) {
            next.settle(Nack.Outcome.REQUEUE, 0);
            returned.put(line(next), subscriber.settlementCount());
            held.removeIf(later -> line(later).equals(line(next)));
        } else if (next.isCurrent()) {
            destination.processed(next.frame().partition(), next.key(), next.body());
            next.ack();
        }
        if (!held.isEmpty()) {
            workLater();
        }
    }
}
