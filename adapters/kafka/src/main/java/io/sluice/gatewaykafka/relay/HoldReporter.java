package io.sluice.gatewaykafka.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.protocol.FormatFeature;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reports to coordinators which relayed connections of one event loop are held, from
 * {@link FormatFeature#RELAYED_HOLDS} on. A report is {@code u8 continues}, and an i64 id for each held connection.
 * {@link ReportedHolds} reads it. <em>Confined to:</em> the loop.
 */
final class HoldReporter {
    static final long NO_ID = 0;
    static final int REPORT_MS = 500;

    private static final Set<KafkaApi> OF_MEMBERS = Set.of(
            KafkaApi.JOIN_GROUP,
            KafkaApi.SYNC_GROUP,
            KafkaApi.HEARTBEAT,
            KafkaApi.CONSUMER_GROUP_HEARTBEAT,
            KafkaApi.OFFSET_COMMIT);

    private final KafkaNode node;
    private final Timers timers;
    private final NodeBus bus;
    private final int loopIndex;
    private final Map<KafkaClient, Reported> connections = new LinkedHashMap<>();

    /** The nodes that expect a further report. */
    private Set<Integer> expecting = Set.of();

    /** Starts at random, so that ids from an earlier start of this node are not reused. */
    private long lastId = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

    private record Reported(long id, ConnectionHold hold) {}

    HoldReporter(KafkaNode node, Timers timers, NodeBus bus, int loopIndex) {
        this.node = node;
        this.timers = timers;
        this.bus = bus;
        this.loopIndex = loopIndex;
    }

    /** The id by which reports name the connection of that request, or {@link #NO_ID}. */
    long idOf(KafkaClient client, KafkaApi api) {
        if (!OF_MEMBERS.contains(api)
                || !FormatFeature.RELAYED_HOLDS.isIn(node.directory().version())) {
            return NO_ID;
        }
        if (connections.isEmpty()) {
            timers.after(REPORT_MS, this::report);
        }
        return connections.computeIfAbsent(client, absent -> new Reported(++lastId, client.hold())).id;
    }

    private void report() {
        connections.keySet().removeIf(client -> client.gateway().hasEnded());
        Map<Integer, ByteBuf> reports = new HashMap<>();
        connections.forEach((client, connection) -> {
            ByteBuf report = reports.computeIfAbsent(
                    RelaySender.otherCoordinator(node, client),
                    id -> Unpooled.buffer(1).writeBoolean(true));
            if (connection.hold.isHeld()) {
                report.writeLong(connection.id);
            }
        });
        reports.remove(RelaySender.NOBODY);
        Set<Integer> continued = Set.copyOf(reports.keySet());
        expecting.forEach(
                id -> reports.computeIfAbsent(id, absent -> Unpooled.buffer(1).writeBoolean(false)));
        expecting = continued;
        RelayMessage.CallId from = new RelayMessage.CallId(node.cluster().selfId(), loopIndex, 0);
        reports.forEach((id, report) ->
                bus.send(id, new RelayMessage(RelayMessage.Kind.HOLDS, from, ByteBufUtil.getBytes(report)).encode()));
        if (!connections.isEmpty()) {
            timers.after(REPORT_MS, this::report);
        }
    }
}
