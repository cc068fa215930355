package io.sluice.queuegroups.shard.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.log.api.LogClock;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportAsk.Step;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The memory of exports from two shards that one node leads. */
class ShardExportsTest {
    private static final long MB = 1 << 20;
    private static final long TENANT = 7;

    private final Vertx vertx = Vertx.vertx();
    private final HeapAccount heap = new HeapAccount(250 * MB);
    private final List<ShardStateMachine> machines = new ArrayList<>();
    private final ShardExports first = shard();
    private final ShardExports second = shard();

    private ShardExports shard() {
        TenantLookup tenants = new TenantLookup() {
            @Override
            public int weight(long tenantId) {
                return 1;
            }

            @Override
            public String name(long tenantId) {
                return "acme";
            }

            @Override
            public HeapAccount heap() {
                return heap;
            }
        };
        var here = new GroupMover.Here(0, vertx.getOrCreateContext(), null, null, null, null, 1 << 20, () -> 0);
        var machine = new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("shard-0", () -> 0, () -> 0), () -> 0);
        machines.add(machine);
        return new ShardExports(here, machine, tenants, id -> heap.heldBytes(id, HeapUse.BACKLOG) / 2, MB);
    }

    private static Future<ExportPart> ask(ShardExports shard, Step step, long exportId) {
        return shard.answer(new ExportAsk(step, exportId, TENANT, List.of(), 0));
    }

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void theCopyIsChargedBeforeItIsCaptured() {
        heap.charge(TENANT, HeapUse.BACKLOG, 4 * MB);
        ask(first, Step.PAUSE, 1);
        assertThat(heap.heldBytes(TENANT, HeapUse.BUFFERS)).isEqualTo(8 * MB);

        ask(first, Step.CLOSE, 1);
        assertThat(heap.heldBytes(TENANT, HeapUse.BUFFERS)).isZero();
    }

    @Test
    void anExportOfAnEarlierTermGivesTheLoanBack() {
        heap.charge(TENANT, HeapUse.BACKLOG, 110 * MB);
        ask(first, Step.PAUSE, 1);
        first.closeOfEarlierTerms();
        assertThat(ask(second, Step.PAUSE, 2).failed()).isTrue();

        machines.get(0).onLeading(2);
        first.closeOfEarlierTerms();
        assertThat(ask(second, Step.PAUSE, 2).succeeded()).isTrue();
    }

    @Test
    void aFullTenantIsExportedOnceAtATimeAndTakesNoRoomFromOthers() {
        heap.charge(TENANT, HeapUse.BACKLOG, 110 * MB);
        long shareBytes = heap.shareBytes();
        assertThat(ask(first, Step.PAUSE, 1).succeeded()).isTrue();
        assertThat(ask(second, Step.PAUSE, 1).succeeded()).isTrue();
        assertThat(heap.shareBytes()).isEqualTo(shareBytes);

        ask(first, Step.CLOSE, 1);
        assertThat(ask(first, Step.PAUSE, 2).cause()).hasMessageContaining("no memory for another export");
        second.releaseMemory();
        assertThat(ask(first, Step.PAUSE, 2).succeeded()).isTrue();
    }
}
