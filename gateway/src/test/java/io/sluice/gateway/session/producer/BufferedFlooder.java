package io.sluice.gateway.session.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.LoopContext;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.Credential;

/** A client that knows no publish credit, as one that speaks JSON, and publishes whenever its socket is read. */
final class BufferedFlooder implements ClientLink, BufferedPublishers.Callbacks {
    private static final QueueAddress QUEUE = QueueAddress.of("orders/created");
    private static final BufferedPublishers.Bounds HELD = BufferedPublishers.Bounds.ofBytes(256 << 10);
    private static final int EACH_MS = 10;

    private final boolean reject;
    private final Runnable confirmed;
    private final FakeWire wire;
    private final ClientConnection connection;
    private final BufferedPublishers publishers;

    /**
     * @param reject whether it rather wants to be rejected than to wait
     * @param confirmed called for each message that is
     */
    BufferedFlooder(LoopContext loop, ManualLoop time, boolean reject, Runnable confirmed) {
        this.reject = reject;
        this.confirmed = confirmed;
        wire = new FakeWire(loop.openMemory(), time::nowNs);
        connection = loop.connect(this);
        publishers = loop.publishers(connection, wire, this, HELD);
        connection.open(Login.of(new Credential.Key("acme", "key-of-acme"), connection.silenceMs(0)));
    }

    /** @param batches as AMQP and MQTT do */
    void publish(String queue, String body, boolean batches) {
        BufferedPublish publish = new BufferedPublish(null, queue, 0, false, MessageWriter.toBuffer(Message.of(body)));
        if (batches) {
            publishers.sender(wire, this).publish(QUEUE.group(), publish);
        } else {
            publishers.publish(QUEUE, "", publish);
        }
    }

    /** What it does in a millisecond. */
    void step() {
        for (int i = 0; i < EACH_MS && wire.isReading(); i++) {
            connection.received(1);
            publishers.publish(
                    QUEUE,
                    "",
                    new BufferedPublish(null, "created", 0, reject, MessageWriter.toBuffer(Message.of("m"))));
        }
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public LinkTraits traits() {
        return LinkTraits.of("other");
    }

    @Override
    public void refused(Refusal refusal) {
        throw refusal;
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        confirmed.run();
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        assertThat(refusal.code).isEqualTo(ErrorCode.THROTTLED);
    }

    @Override
    public void close() {}

    @Override
    public void abort() {}
}
