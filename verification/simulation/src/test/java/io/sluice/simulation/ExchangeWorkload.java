package io.sluice.simulation;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.Message;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.ChangeRouting;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.RoutingChanged;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A topic exchange with overlapping bindings, an alternate exchange, a dead-letter exchange, and a binding that comes
 * and goes. Each queue gets one copy of exactly the messages that are routed to it.
 */
final class ExchangeWorkload implements Workload {
    private static final String EXCHANGE = "events";
    private static final int CHANGE_EVERY = 6;

    private final Cluster cluster;
    private final SimGroup group;
    private final Map<String, Destination> queues = new LinkedHashMap<>();
    private final ArrayDeque<RoutingChange> changes = new ArrayDeque<>(List.of(
            new RoutingChange.DeclareExchange(
                    new ExchangeSpec(EXCHANGE, ExchangeType.TOPIC, true, false, false, "amq.fanout")),
            new RoutingChange.Bind(BindingSpec.of(EXCHANGE, "always", "order.*")),
            new RoutingChange.Bind(BindingSpec.of(EXCHANGE, "always", "order.#")),
            new RoutingChange.Bind(BindingSpec.of("amq.fanout", "discarded", "")),
            new RoutingChange.Bind(BindingSpec.of("amq.direct", "dead", "other"))));
    private SimClient admin;
    private boolean changing;
    private boolean bound;
    /** A change without an answer may still be applied at any time, so its binding is not used again. */
    private int bindingNumber;

    private int number;
    private int changeCount;

    ExchangeWorkload(Cluster cluster) {
        this.cluster = cluster;
        group = cluster.control.group("beta", "amqp", 1);
        for (String queue : List.of("always", "sometimes", "discarded", "dead")) {
            group.queue(queue, queue.equals("discarded") ? Map.of("deadLetterExchange", "amq.direct") : Map.of());
            queues.put(queue, new Destination(cluster.world, "the queue '" + queue + "'"));
        }
    }

    @Override
    public void begin() {
        admin = cluster.client(group);
        SimClient client = cluster.client(group);
        queues.forEach((queue, destination) -> new SimSubscriber(client, queue, SubscriptionSpec.NONE, delivery -> {
            destination.arrived(delivery);
            delivery.settle(queue.equals("discarded") ? Nack.Outcome.DISCARD : null, 0);
        }));
        SimProducer producer = new SimProducer(cluster.client(group), "events");
        producer.repeat(250, () -> {
            if (!changing && changes.isEmpty()) {
                publish(producer);
            } else if (!changing && producer.openCount() == 0 && admin.ready()) {
                change();
            }
        });
    }

    /** Only between publishes, since a change may overtake them. */
    private void change() {
        changing = true;
        admin.request(id -> new ChangeRouting(id, group.name, changes.element()), answer -> {
            changing = false;
            if (answer instanceof RoutingChanged) {
                changes.remove();
                changeCount++;
            } else if (number > 0) {
                changes.remove();
                bindingNumber++;
                bound = false;
            }
        });
    }

    private void publish(SimProducer producer) {
        String body = "event " + ++number;
        // Checks of progress need a message for every queue within a few seconds.
        boolean matches = cluster.world.chance(0.9) && number % 4 != 0;
        String key = "order." + bindingNumber;
        List<String> targets =
                !matches ? List.of("discarded", "dead") : bound ? List.of("always", "sometimes") : List.of("always");
        targets.forEach(queue -> queues.get(queue).allow(body));
        Message message = Message.of(body).withKey(matches ? key : "other");
        producer.publishIfRoom(
                SimProducer.to(Publish.Section.routed(Routing.to(EXCHANGE)), message),
                () -> targets.forEach(queue -> queues.get(queue).expect(body)),
                () -> targets.forEach(queue -> queues.get(queue).forbid(body)));
        if (number % CHANGE_EVERY == 0) {
            bound = !bound;
            BindingSpec binding = BindingSpec.of(EXCHANGE, "sometimes", key);
            changes.add(bound ? new RoutingChange.Bind(binding) : new RoutingChange.Unbind(binding));
        }
    }

    @Override
    public Stream<String> missing() {
        return queues.values().stream().flatMap(Destination::missing);
    }

    @Override
    public Map<String, Integer> counts() {
        return Map.of(
                "changes of routing",
                changeCount,
                "messages over a new binding",
                queues.get("sometimes").count(),
                "dead letters",
                queues.get("dead").count());
    }
}
