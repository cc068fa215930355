package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.tenantmanager.api.Credential;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A binary client of the queue {@link #QUEUE} on an {@link AdapterRig}. A body is a key, a colon and a number. */
public final class PartitionClient {
    public static final String QUEUE = "g/q";
    public final FakeLink link = new FakeLink("10.0.0.1");
    public final ClientConnection connection;
    public int handle;
    private final AdapterRig rig;
    private int readCount;

    public record Got(long tag, String body, Deliver run) {
        public String key() {
            return body.substring(0, body.indexOf(':'));
        }
    }

    public PartitionClient(AdapterRig rig, byte[] resumeToken) {
        this(rig, resumeToken, Features.SETTLED);
    }

    public PartitionClient(AdapterRig rig, byte[] resumeToken, long features) {
        this(rig, rig.loop, resumeToken, features);
    }

    PartitionClient(AdapterRig rig, LoopContext loop, byte[] resumeToken, long features) {
        this.rig = rig;
        link.memory = loop.openMemory();
        connection = loop.connect(link);
        connection.open(new Login(new Credential.Key("acme", AdapterRig.KEY), "", 0, features, resumeToken));
    }

    public PartitionClient send(Frame frame) {
        connection.received(1);
        link.accept(connection, frame);
        rig.time.run();
        return this;
    }

    public PartitionClient subscribe(int prefetch, SubscriptionSpec spec) {
        return send(new Subscribe(1, prefetch, 0, QUEUE, spec)).subscribed();
    }

    public PartitionClient subscribed() {
        handle = link.last(Subscribed.class).handle();
        return this;
    }

    /** What came since the last call. */
    public List<Got> read() {
        List<Deliver> runs = link.all(Deliver.class);
        List<Got> got = new ArrayList<>();
        for (Deliver run : runs.subList(readCount, runs.size())) {
            int at = run.messages().position();
            for (int i = 0; i < run.count(); i++) {
                got.add(new Got(run.firstTag() + i, text(run.messages(), at), run));
                at += MessageFormat.sizeBytes(run.messages(), at);
            }
        }
        readCount = runs.size();
        return got;
    }

    static String text(ByteBuffer messages, int at) {
        return new String(MessageReader.body(messages, at), StandardCharsets.UTF_8);
    }

    public void ack(Got got) {
        send(new Ack(handle, Ranges.of(got.tag, got.tag)));
    }

    /** Acks until nothing comes, and returns the bodies. */
    public List<String> drain() {
        List<String> bodies = new ArrayList<>();
        for (List<Got> got = read(); !got.isEmpty(); got = read()) {
            got.forEach(each -> bodies.add(each.body));
            got.forEach(this::ack);
        }
        return bodies;
    }

    public int producerIn(int partition) {
        return send(new OpenProducer(1, false, Partitions.address("g", partition), ""))
                .link
                .last(ProducerOpened.class)
                .handle();
    }

    public void publish(int partition, String... bodies) {
        int producer = producerIn(partition);
        for (int i = 0; i < bodies.length; i++) {
            ByteBuffer message = MessageWriter.toBuffer(
                    Message.of(bodies[i]).withKey(bodies[i].split(":", 2)[0]));
            send(new Publish(producer, 0, i + 1, List.of(new Publish.Section("q", 1, message.remaining())), message));
        }
        assertThat(link.all(Reject.class)).isEmpty();
        send(new CloseProducer(producer, false));
    }

    public Received receive(SubscriptionSpec spec) {
        link.forget();
        return send(new Receive(7, 10, 0, 0, 0, QUEUE, spec)).link.last(Received.class);
    }
}
