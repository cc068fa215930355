package io.sluice.gatewaykafka.relay;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Brings the messages of the {@link NodeBus} to the event loops of a node. Safe for any thread. */
public final class GroupRelay {
    private final KafkaNode node;
    private final NodeBus bus;

    /** If a loop is added late, a call may be looked for on another one. Its sender then tries again. */
    private final List<LoopParts> loops = new CopyOnWriteArrayList<>();

    private record LoopParts(LoopServices services, RelaySender sender, RelayServer server) {}

    /** Records the event for a refusal. */
    @FunctionalInterface
    public interface Events {
        void report(String tenant, String client, String what);
    }

    public GroupRelay(KafkaNode node, NodeBus bus) {
        this.node = node;
        this.bus = bus;
    }

    /** Adds an event loop, which from now on also serves the requests of other nodes with these handlers. */
    public synchronized RelaySender open(LoopServices services, Map<KafkaApi, KafkaHandler> handlers, Events events) {
        RelaySender sender = new RelaySender(node, services.timers(), handlers, bus, loops.size());
        loops.add(new LoopParts(services, sender, new RelayServer(node, services, handlers, bus, events)));
        if (loops.size() == 1) {
            bus.listen(this::received);
        }
        return sender;
    }

    private void received(byte[] bytes) {
        RelayMessage message = RelayMessage.decode(bytes);
        if (message == null) {
            return;
        }
        LoopParts loop = loops.get(Math.floorMod(message.call().loopIndex(), loops.size()));
        if (message.kind().forCoordinator) {
            loop.services.execute(() -> loop.server.received(message));
        } else {
            loop.services.execute(() -> loop.sender.received(message));
        }
    }
}
