package io.sluice.benchmark.peers;

import io.sluice.benchmark.nodes.Cluster;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublishCallback;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/** Nodes with their defaults, and the Java client. Its two connections last, as those of an application do. */
final class SluiceContender implements Contender {
    private final String name;
    private final Cluster cluster;
    private final SluiceClient in;
    private final SluiceClient out;

    SluiceContender(String name, Cluster cluster) throws IOException {
        this.name = name;
        this.cluster = cluster;
        String key = cluster.onboard("bench", List.of("q"), new JsonObject());
        this.in = cluster.consuming("bench", key);
        this.out = cluster.producing("bench", key);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String terms() {
        return "a confirmed message is fsynced on a majority of its nodes. The Java client acks each batch.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return cluster.nodes().nodes().stream()
                .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                .toList();
    }

    @Override
    public Clients connect(PeerLoad load) {
        Consumer consumer = in.batchConsumer(
                "bench/q",
                ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20).withCallbacksOnEventLoop(true),
                batch -> {
                    batch.forEach(delivery -> load.received(delivery.bodyView()));
                    batch.ackAll();
                });
        Publisher publisher = out.publisher("bench", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
        PublishCallback outcome = (sequence, rejection) -> load.answered(rejection);
        return new Clients() {
            @Override
            public void send(byte[] body) {
                publisher.publish("q", Message.of(body), outcome);
            }

            @Override
            public void close() {
                publisher.close();
                consumer.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        out.close();
        in.close();
        cluster.close();
    }
}
