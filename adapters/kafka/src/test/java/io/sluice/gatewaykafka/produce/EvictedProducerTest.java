package io.sluice.gatewaykafka.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The retries of an idempotent producer whose batch history was evicted. */
class EvictedProducerTest extends ProduceFixture {
    private static final String LOOPBACK = "127.0.0.1";

    private final Map<SocketChannel, AdapterRig.Socket> connections = new LinkedHashMap<>();
    private boolean losesResponses;

    private void evict() {
        long groupId = rig.node.shards.last(CommandType.PUBLISH).groupId();
        rig.node.shards.submit(new EvictProducersCommand(EvictProducersCommand.Kind.BATCH_HISTORIES, Long.MAX_VALUE, 9)
                .forGroup(AdapterRig.ACME, groupId));
    }

    @Test
    void theErrorIsFatalEvenIfTheShardsFirstResponseIsLost() {
        send(7, 1, 0);
        evict();
        rig.node.shards.drop(ShardEvent.Rejected.class, 1);
        send(7, 1, 0);
        rig.node.shards.announce(new ShardEvent.LeaderChanged(0));
        assertThat(outcomesAfter(1_000)).containsExactly(0, "PRODUCER_FENCED");
    }

    @Test
    void theJavaClientStoresNeitherOfTwoBatchesInFlightAgain() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(new InetSocketAddress(LOOPBACK, 0))) {
            server.configureBlocking(false);
            int port = server.socket().getLocalPort();
            rig.cluster.set(new Brokers(List.of(new Broker(1, LOOPBACK, port, null)), List.of()));
            KafkaProducer<String, String> producer = producer(port);
            try {
                // The first call blocks until the client has the metadata.
                var first = CompletableFuture.supplyAsync(() -> List.of(publish(producer)));
                relayUntil(server, () -> first.isDone() && first.join().get(0).isDone());
                losesResponses = true;
                List<Future<RecordMetadata>> inFlight = List.of(publish(producer), publish(producer));
                relayUntil(server, () -> rig.node.shards.count(CommandType.PUBLISH) == 3);
                evict();
                disconnect();
                losesResponses = false;
                relayUntil(server, () -> inFlight.stream().allMatch(Future::isDone));
                send(PLAIN, 1, 0);
                assertThat(outcomes()).containsExactly(3);
                assertThatThrownBy(inFlight.get(0)::get).hasMessageContaining("evicted");
                assertThatThrownBy(inFlight.get(1)::get).hasCauseInstanceOf(ProducerFencedException.class);
            } finally {
                producer.close(Duration.ZERO);
                disconnect();
            }
        }
    }

    private static KafkaProducer<String, String> producer(int port) {
        String login = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"acme\" password=\""
                + AdapterRig.KEY + "\";";
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                LOOPBACK + ":" + port,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                login,
                "batch.size",
                0,
                "linger.ms",
                0);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** The record is so large that it gets a batch of its own. */
    private static Future<RecordMetadata> publish(KafkaProducer<String, String> producer) {
        return producer.send(new ProducerRecord<>("t", 0, AdapterRig.NOW_MS, "key", "v".repeat(500)));
    }

    /** Passes bytes between the client's sockets and the rig, which only this thread may call. */
    private void relayUntil(ServerSocketChannel server, BooleanSupplier done) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!done.getAsBoolean()) {
            assertThat(endNs - System.nanoTime()).as("time left").isPositive();
            SocketChannel accepted = server.accept();
            if (accepted != null) {
                accepted.configureBlocking(false);
                connections.put(accepted, rig.connect().socket);
            }
            for (var each : connections.entrySet()) {
                ByteBuffer request = ByteBuffer.allocate(4_096);
                if (each.getKey().read(request) > 0) {
                    each.getValue().send(Unpooled.wrappedBuffer(request.flip()));
                }
                if (!losesResponses && each.getValue().in.isReadable()) {
                    each.getValue()
                            .in
                            .readBytes(each.getKey(), each.getValue().in.readableBytes());
                }
            }
            Sleep.ms(1, "the client's thread needs the core");
        }
    }

    private void disconnect() throws IOException {
        for (var each : connections.entrySet()) {
            each.getKey().close();
            each.getValue().close();
        }
        connections.clear();
    }
}
