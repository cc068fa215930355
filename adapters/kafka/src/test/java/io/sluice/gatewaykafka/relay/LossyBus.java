package io.sluice.gatewaykafka.relay;

import static java.util.Objects.requireNonNull;

import io.sluice.gatewaykafka.spi.NodeBus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A bus between adapters in the test's thread. Kinds of messages are named as in {@link RelayMessage.Kind}. */
public final class LossyBus {
    /** The kinds of all messages so far. */
    public final List<String> sent = new ArrayList<>();

    /** Each entry loses the next message of that kind. */
    public final List<String> toLose = new ArrayList<>();

    /** Nodes that neither hear nor are heard. */
    public final Set<Integer> cutOff = new HashSet<>();

    public int largestBytes;

    private final Map<Integer, Consumer<byte[]>> receivers = new HashMap<>();

    public NodeBus of(int selfId) {
        return new NodeBus() {
            @Override
            public void send(int nodeId, byte[] message) {
                String kind =
                        requireNonNull(RelayMessage.decode(message)).kind().name();
                sent.add(kind);
                largestBytes = Math.max(largestBytes, message.length);
                if (!toLose.remove(kind) && !cutOff.contains(nodeId) && !cutOff.contains(selfId)) {
                    requireNonNull(receivers.get(nodeId)).accept(message);
                }
            }

            @Override
            public void listen(Consumer<byte[]> receiver) {
                receivers.put(selfId, receiver);
            }
        };
    }
}
