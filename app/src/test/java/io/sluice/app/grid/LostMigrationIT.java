package io.sluice.app.grid;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.partition.operation.MigrationOperation;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.PacketDecoder;
import com.hazelcast.map.IMap;
import com.hazelcast.spi.impl.operationservice.impl.responses.Response;
import io.sluice.local.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A member joins, and the response to the migration of one partition does not arrive. */
final class LostMigrationIT {
    /** Our timeouts add up to 15 s. With Hazelcast's own timeout for calls, the stall lasts for more than 60 s. */
    private static final int PATIENCE_S = 50;

    private final List<HazelcastInstance> members = new ArrayList<>();
    private final CompletableFuture<Long> migration = new CompletableFuture<>();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();

    @AfterEach
    void end() {
        members.forEach(member -> member.getLifecycleService().terminate());
    }

    @Test
    void callsContinueAndTheBucketsKeepTheirValues() throws Exception {
        List<Integer> ports = FreePorts.choose(6);
        IMap<Integer, Integer> buckets = start(0, ports, this::dropsResponse).getMap(GridBuckets.MAP);
        IntStream.range(0, 300).forEach(key -> buckets.set(key, key));

        start(1, ports, this::notesMigration);
        lost.get(60, SECONDS);
        List<CompletableFuture<Integer>> calls = IntStream.range(0, 300)
                .mapToObj(key -> buckets.putAsync(key, -1).toCompletableFuture())
                .toList();

        CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).get(PATIENCE_S, SECONDS);
        assertThat(calls.stream().map(CompletableFuture::join))
                .containsExactlyElementsOf(IntStream.range(0, 300).boxed().toList());
    }

    private boolean notesMigration(Node node, Packet packet) {
        if (!migration.isDone()
                && !packet.isFlagRaised(Packet.FLAG_OP_RESPONSE)
                && node.getSerializationService().toObject(packet) instanceof MigrationOperation first) {
            migration.complete(first.getCallId());
        }
        return false;
    }

    private boolean dropsResponse(Node node, Packet packet) {
        return packet.isFlagRaised(Packet.FLAG_OP_RESPONSE)
                && node.getSerializationService().toObject(packet) instanceof Response response
                && response.getCallId() == migration.getNow(-1L)
                && lost.complete(null);
    }

    /** @param drops sees each operation and response that arrives */
    private HazelcastInstance start(int index, List<Integer> ports, BiPredicate<Node, Packet> drops) throws Exception {
        var settings = Grid.hazelcast(SecuredMember.config(index, ports).cluster());
        members.add(HazelcastInstanceFactory.newHazelcastInstance(settings, null, new DefaultNodeContext() {
            @Override
            public NodeExtension createNodeExtension(Node node) {
                return new Lossy(node, drops);
            }
        }));
        return members.get(index);
    }

    private static final class Lossy extends DefaultNodeExtension {
        private final BiPredicate<Node, Packet> drops;

        Lossy(Node node, BiPredicate<Node, Packet> drops) {
            super(node);
            this.drops = drops;
        }

        @Override
        @SuppressWarnings("rawtypes")
        public InboundHandler[] createInboundHandlers(
                EndpointQualifier qualifier, ServerConnection connection, ServerContext server) {
            PacketDecoder decoder = new PacketDecoder(connection, packet -> {
                if (packet.getPacketType() != Packet.Type.OPERATION || !drops.test(node, packet)) {
                    node.getNodeEngine().getPacketDispatcher().accept(packet);
                }
            });
            return new InboundHandler[] {decoder};
        }
    }
}
