package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class AppendSequencerTest {
    private static final String GROUP = "peer-order";
    private static final PeerId SELF = new PeerId("follower", 1);
    private static final PeerId LEADER = new PeerId("leader", 1);

    @Test
    void onlyTheEndOfTheLeadersConnectionStartsTheElectionTimerAnew() throws Exception {
        try (FakeReplica replica = new FakeReplica(GROUP, SELF);
                AppendSequencer order = new AppendSequencer()) {
            replica.leader = LEADER;
            close(order, new PeerId("deposed", 1));
            assertThat(replica.timerResets).hasValue(0);
            close(order, LEADER);
            assertThat(replica.timerResets).hasValue(1);
        }
    }

    private static void close(AppendSequencer order, PeerId sender) throws Exception {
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
