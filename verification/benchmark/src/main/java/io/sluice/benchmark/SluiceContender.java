package io.sluice.benchmark;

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

/** One node with its defaults, and the Java client. */
final class SluiceContender implements Contender {
    private final Server server;
    private final String key;

    SluiceContender(Options options) throws IOException {
        server = Server.start(options);
        key = server.onboard("bench", List.of("q"), new JsonObject());
    }

    @Override
    public String name() {
        return "Sluice";
    }

    @Override
    public String terms() {
        return "a confirmed message is forced to disk. The Java client acks each batch.";
    }

    @Override
    public ProcessHandle process() {
        return ProcessHandle.of(server.node().pid()).orElseThrow();
    }

    @Override
    public Clients connect(PeerLoad load) {
        SluiceClient in = server.client("bench", key);
        SluiceClient out = server.client("bench", key);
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
                out.close();
                in.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
