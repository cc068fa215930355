package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PeerOrderTest {
    private static final String GROUP = "peer-order";
    private static final PeerId SELF = new PeerId("follower", 1);
    private static final PeerId LEADER = new PeerId("leader", 1);

    private final AtomicInteger timerResets = new AtomicInteger();
    private final Node replica = (Node) Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (self, method, arguments) -> switch (method.getName()) {
                case "getNodeId" -> new NodeId(GROUP, SELF);
                case "getGroupId" -> GROUP;
                case "getLeaderId" -> LEADER;
                case "getOptions" -> new NodeOptions();
                case "getLastAppliedLogIndex" -> 0L;
                case "resetElectionTimeoutMs" -> timerResets.incrementAndGet();
                case "equals" -> true;
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @Test
    void onlyTheEndOfTheLeadersConnectionStartsTheElectionTimerAnew() throws Exception {
        NodeManager.getInstance().addAddress(SELF.getEndpoint());
        NodeManager.getInstance().add(replica);
        try (PeerOrder order = new PeerOrder()) {
            close(order, new PeerId("deposed", 1));
            assertThat(timerResets).hasValue(0);
            close(order, LEADER);
            assertThat(timerResets).hasValue(1);
        } finally {
            NodeManager.getInstance().remove(replica);
            NodeManager.getInstance().removeAddress(SELF.getEndpoint());
        }
    }

    private static void close(PeerOrder order, PeerId sender) throws Exception {
        AppendEntriesRequest heartbeat = AppendEntriesRequest.newBuilder()
                .setGroupId(GROUP)
                .setServerId(sender.toString())
                .setPeerId(SELF.toString())
                .buildPartial();
        order.run(heartbeat, Runnable::run, () -> {}, () -> {});
        order.closed(heartbeat);
        CompletableFuture<Boolean> after = new CompletableFuture<>();
        order.run(heartbeat, Runnable::run, () -> after.complete(true), () -> {});
        after.get(10, TimeUnit.SECONDS);
    }
}
