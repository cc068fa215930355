package io.sluice.gateway.buffered;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * One client's share of the publishes that {@link BufferedProducers} buffer. It charges them to the client, and reports
 * when the client must stop publishing. <em>Confined to:</em> the connection's event loop.
 */
final class ClientShare implements BatchSender, BufferedPublishers.Callbacks {
    private final BufferedProducers owner;
    private final Inflow inflow;
    private BufferedPublishers.@Nullable Callbacks client;
    private BufferedPublishers.ProducerName producer = new BufferedPublishers.ProducerName("", "");
    private long bufferedBytes;
    private boolean full;

    ClientShare(BufferedProducers owner, Inflow inflow, BufferedPublishers.Callbacks client) {
        this.owner = owner;
        this.inflow = inflow;
        this.client = client;
    }

    @Override
    public void publish(String group, BufferedPublish publish) {
        if (client == null) {
            return;
        }
        if (!producer.group().equals(group)) {
            producer = new BufferedPublishers.ProducerName(group, "");
        }
        owner.publish(producer, publish, this);
    }

    /** Charges buffered bytes to the client. A negative number releases bytes. */
    void charge(int bytes) {
        bufferedBytes += bytes;
        if (client == null) {
            owner.chargeOrphaned(bytes);
            return;
        }
        inflow.charge(bytes);
        if (full ? bufferedBytes <= MAX_BUFFERED_BYTES / 2 : bufferedBytes >= MAX_BUFFERED_BYTES) {
            full = !full;
            client.full(full);
        }
    }

    @Override
    public @Nullable Hold publishHold() {
        return owner.hold();
    }

    @Override
    public boolean isFull() {
        return full;
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        if (client != null) {
            client.confirmed(publish);
        }
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        if (client != null) {
            client.rejected(publish, refusal);
        }
    }

    @Override
    public void unrouted(BufferedPublish publish, int firstIndex, int count) {
        if (client != null) {
            client.unrouted(publish, firstIndex, count);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client = null;
            inflow.charge(-bufferedBytes);
            owner.clientClosed(this, bufferedBytes);
        }
    }
}
