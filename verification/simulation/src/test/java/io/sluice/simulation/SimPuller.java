package io.sluice.simulation;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Receives with and without a wait, and acks by receipt. Now and then it lets a lease expire. */
final class SimPuller implements SimClient.Use {
    private static final int LEASE_MS = 2_000;

    private final World world;
    private final SimClient client;
    private final String address;
    private final SubscriptionSpec spec;
    private final KeyedDestination destination;
    private boolean answered;
    private boolean once;

    SimPuller(SimClient client, String queue, SubscriptionSpec spec, KeyedDestination destination) {
        this.world = client.cluster.world;
        this.client = client;
        this.address = client.group.name + "/" + queue;
        this.spec = spec;
        this.destination = destination;
        client.add(this);
    }

    /** It only makes the subscription. */
    SimPuller once() {
        once = true;
        return this;
    }

    boolean hasSubscribed() {
        return answered;
    }

    @Override
    public void connected() {
        receive();
    }

    private void receive() {
        if ((!once || !answered) && !client.cluster.isResting()) {
            int waitMs = answered && world.chance(0.7) ? 1_500 : 0;
            client.request(
                    id -> new Receive(id, 1 + world.random.nextInt(20), 0, waitMs, LEASE_MS, address, spec),
                    this::take);
        }
    }

    private void take(Frame answer) {
        if (answer instanceof Received received) {
            answered = true;
            process(received);
        } else if (answer instanceof Failure failure && !failure.code().retryable()) {
            world.violation("a receive from " + address + " is refused: " + failure);
        }
        client.later(this::receive);
    }

    private void process(Received received) {
        boolean forgets = world.chance(0.03);
        List<byte[]> receipts = new ArrayList<>();
        for (Received.Item item : received.items()) {
            String key = MessageFormat.key(item.message(), 0);
            String body = new String(MessageReader.body(item.message(), 0), StandardCharsets.UTF_8);
            destination.arrived(received.partition(), key, body, item.deliveryCount());
            if (!forgets) {
                destination.processed(received.partition(), key, body);
                receipts.add(item.receipt());
            }
        }
        if (!receipts.isEmpty()) {
            client.request(id -> new SettleReceipts(id, SettleReceipts.Action.ACK, 0, receipts), settled -> {});
        }
    }

    @Override
    public void received(Frame frame) {}

    @Override
    public void lost() {}
}
