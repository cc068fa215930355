package io.sluice.app.cluster;

import io.sluice.gatewaykafka.spi.NodeBus;
import io.vertx.core.eventbus.EventBus;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Lets Kafka's adapters reach each other over the event bus. Safe for any thread.
 *
 * @param ids the id of the node with a number; the bus finds a node by the id in an address
 */
record KafkaBus(EventBus bus, String self, IntFunction<String> ids) implements NodeBus {
    private static final String ADDRESS = "kafka.relay@";

    @Override
    public void send(int nodeId, byte[] message) {
        bus.send(ADDRESS + ids.apply(nodeId), message);
    }

    @Override
    public void listen(Consumer<byte[]> receiver) {
        bus.<byte[]>consumer(ADDRESS + self, message -> receiver.accept(message.body()));
    }
}
