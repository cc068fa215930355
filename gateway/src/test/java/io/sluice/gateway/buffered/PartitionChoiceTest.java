package io.sluice.gateway.buffered;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.tenantmanager.api.Credential;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each test begins with a publish to partition 0 that was lost on its way to the shard. */
class PartitionChoiceTest implements ClientLink, BufferedPublishers.Callbacks {
    private static final QueueAddress QUEUE = QueueAddress.of("g/q");

    private final AdapterRig rig = new AdapterRig();
    private final FakeLink peer = new FakeLink("127.0.0.1");
    private final ClientConnection connection = rig.loop.connect(this);
    private final BufferedPublishers publishers =
            rig.loop.publishers(connection, peer, this, BufferedPublishers.Bounds.ofBytes(1 << 20));
    private final List<Object> confirmed = new ArrayList<>();

    PartitionChoiceTest() {
        rig.admin.makeQueue(QUEUE.toString(), Map.of("partitions", 2L));
        connection.open(Login.of(new Credential.Key("acme", AdapterRig.KEY), 0));
        rig.shards.drop(CommandType.PUBLISH, 1);
        publish(to(0, "late"));
    }

    private static BufferedPublish to(int partition, String id) {
        String key = IntStream.range(0, 99)
                .mapToObj(i -> "k" + i)
                .filter(each -> Partitions.ofKey(each, 2) == partition)
                .findFirst()
                .orElse("");
        return new BufferedPublish(
                id,
                QUEUE.queue(),
                0,
                false,
                MessageWriter.toBuffer(Message.of("x").withKey(key)));
    }

    private void publish(BufferedPublish publish) {
        publishers.publish(QUEUE, "", publish);
        rig.time.pass(5);
    }

    @Test
    void silentPartitionDelaysOnlyItsKeys() {
        publish(to(1, "other"));
        assertThat(confirmed).containsExactly("other");
    }

    @Test
    void transactionFollowsDirectPublishesAndLaterOnesFollowIt() {
        publish(BufferedPublish.atomic("transaction", List.of(to(0, "")), List.of(), List.of()));
        publish(to(1, "after"));
        publish(to(0, "last"));
        assertThat(confirmed).isEmpty();
        rig.time.pass(4_000);
        // A direct one would be confirmed. This one waits in its outbox, which nothing empties here.
        assertThat(confirmed).containsExactly("late", "transaction", "last");
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        confirmed.add(publish.id());
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        throw refusal;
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
    public Peer peer() {
        return peer;
    }

    @Override
    public void close() {}

    @Override
    public void abort() {}
}
