package io.sluice.mixed.table;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.clients.PulsarJavaClient;
import io.sluice.mixed.judge.Holder;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.run.Operation;
import io.sluice.protocol.SubscriptionMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A consumer on its own connection, which holds its messages until an operation settles them. */
final class Worker {
    private static final int PROMISED_WAIT_MS = 700;
    private static final int FIRST_WAIT_MS = 50;
    private static final int NEXT_WAIT_MS = 10;

    /** Its client asks for messages only after it has subscribed. */
    private static final int PULSAR_WAIT_MS = 200;

    /** After this time without an ack, a Failover consumer that has lost its role loses its messages too. */
    private static final Duration PULSAR_HANDOVER = Duration.ofSeconds(10);

    final Operation origin;

    private final Judge judge;
    private final Client client;
    private final Holder holder;
    private final Deque<Client.Delivery> held = new ArrayDeque<>();
    private int waitMs;

    Worker(Stage stage, Operation operation) throws Exception {
        origin = operation;
        judge = stage.judge(operation);
        Protocol protocol = Protocol.valueOf(operation.text("protocol"));
        boolean names = Set.of(Protocol.BINARY, Protocol.NAMED, Protocol.JSON, Protocol.HTTP, Protocol.EVENT_BUS)
                .contains(protocol);
        String subscription =
                names && !judge.formOf(operation.target()).equals("work") ? operation.text("subscription") : "";
        // A kept session of MQTT goes on with its filters, so each queue has its own.
        client = protocol.connect(
                stage.door(operation),
                String.join(
                        "-",
                        operation.key(),
                        operation.text("slot"),
                        operation.text("group"),
                        operation.text("queue")));
        waitMs = judge.promisesMessage(operation.target()) ? PROMISED_WAIT_MS : FIRST_WAIT_MS;
        if (client instanceof PulsarJavaClient pulsar) {
            PulsarRows.setType(pulsar, operation);
            waitMs = PULSAR_WAIT_MS;
            subscription = pulsar.subscriptionFor(operation.text("subscription"));
        }
        holder = judge.subscribed(operation, subscription);
        if (protocol == Protocol.PULSAR && operation.text("type").equals("Failover")) {
            holder.mayEndAfter(PULSAR_HANDOVER);
        }
        try {
            client.setMode(SubscriptionMode.parse(operation.text("mode")));
            client.setPriority(operation.number("priority"));
            client.subscribe(operation.target(), subscription);
        } catch (Exception e) {
            close(true);
            throw e;
        }
    }

    /** Takes what has come. A message that comes later is taken by a later operation. */
    int take() throws Exception {
        int count = 0;
        for (; held.size() < Client.PREFETCH; count++) {
            Client.Delivery delivery = client.next(waitMs);
            waitMs = NEXT_WAIT_MS;
            if (delivery == null) {
                break;
            }
            judge.delivered(origin, holder, delivery.body());
            held.add(delivery);
        }
        return count;
    }

    int settle(Client.Settlement how, int most) throws Exception {
        int count = 0;
        for (; count < most && !held.isEmpty(); count++) {
            handOver(how == Client.Settlement.ACK).settler().settle(how);
        }
        return count;
    }

    /** Returns its unsettled messages, apart from those with a lease. */
    Stream<String> pushedBodies() {
        boolean pulls = Set.of("HTTP", "SQS").contains(origin.text("protocol"));
        return pulls ? Stream.empty() : held.stream().map(Client.Delivery::body);
    }

    /** The receipt of its oldest message, if that has one, for a transaction to ack. */
    List<String> receipts() {
        return held.isEmpty() || held.peek().receipt().isEmpty()
                ? List.of()
                : List.of(handOver(true).receipt());
    }

    private Client.Delivery handOver(boolean ack) {
        Client.Delivery delivery = held.remove();
        holder.settling(delivery.body(), ack);
        if (ack && client.acks()) {
            judge.ledger().acking(delivery.body());
        }
        return delivery;
    }

    boolean setPrefetch(int count, int bytes) throws Exception {
        return client.setPrefetch(count, bytes);
    }

    boolean resume() throws Exception {
        holder.reconnected();
        return client.resume();
    }

    void close(boolean abruptly) {
        holder.ended();
        Stage.close(client, abruptly);
    }
}
