package io.sluice.gatewaykafka.spi;

import java.util.function.Consumer;

/** Carries messages between the adapters of the nodes. It may lose or delay them. Safe for any thread. */
public interface NodeBus {
    /** @param nodeId the receiver's number in the cluster */
    void send(int nodeId, byte[] message);

    /** Called once. The receiver gets the messages for this node, on any thread. */
    void listen(Consumer<byte[]> receiver);
}
