package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;

/** The adapter over one shard, with the topic {@link #TOPIC}. Its clients write and parse with Pulsar's own classes. */
final class PulsarRig {
    static final String TOPIC = "persistent://public/default/t";
    static final String STREAM = "pulsar/t";
    static final String SUBSCRIPTION = "s";

    final AdapterRig node;

    final LoopProtocol loop;

    PulsarRig() {
        this(new AdapterRig());
    }

    PulsarRig(AdapterRig node) {
        this.node = node;
        node.admin.makeQueue(STREAM, Map.of("form", "stream", "maxDeliveries", 1_000_000L));
        loop = new PulsarProtocol(
                        List.of(new Endpoint.Tcp(0)), node.tenants, node.admin, () -> AdapterRig.NOW_MS, Runnable::run)
                .open(node.loop);
    }

    /** Returns a client that has not logged in. */
    WireClient socket() {
        return new WireClient(this, node.connect(loop));
    }

    WireClient connect() {
        return connect("Pulsar-Java-v4.2.4", "acme:" + AdapterRig.KEY);
    }

    WireClient connect(String version, String token) {
        WireClient client = socket();
        client.ask(WireClient.connect(version, token), Type.CONNECTED);
        return client;
    }

    /** The shard removes all consumers, as if their node had died. */
    void loseNode() {
        node.shards.submit(new GatewayLostCommand(1, 1, 0).forShard());
    }

    long ledger() {
        return node.tenants
                .tenant(AdapterRig.ACME)
                .groups()
                .get("pulsar")
                .queues()
                .get("t")
                .queueId();
    }

    /** Stores the numbers from 0 on as bodies, so that each body is its entry. */
    void fill(int count) {
        WireClient writer = connect().withProducer();
        writer.send(0, IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new));
        writer.next(Type.SEND_RECEIPT);
        writer.socket.close();
    }

    /** Returns the lowest entry that {@link #SUBSCRIPTION} has not acked. */
    long firstUnackedEntry() {
        return node.subscriptions(STREAM).get(0).offset() - 1;
    }

    /** Returns the bodies of the stream. */
    List<String> stored() {
        WireClient reader = connect();
        reader.ask(WireClient.subscribe(SubType.Exclusive, 1, subscribe -> subscribe.setDurable(false)));
        reader.flow(100_000);
        List<String> bodies =
                reader.deliveries().stream().map(WireClient.Received::text).toList();
        reader.socket.close();
        return bodies;
    }
}
