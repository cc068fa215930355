package io.sluice.queuegroups.shard.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.shard.append.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AbortedShedderTest implements TenantLookup {
    private static final long TENANT = 7;

    @Override
    public int weight(long tenantId) {
        return 1;
    }

    @Override
    public String name(long tenantId) {
        return "acme";
    }

    @Test
    void aTenantThatIsShortOfHeapHasOneCommandUnderWayForEachStream() {
        HeapAccount heap = new HeapAccount(250L << 20);
        List<Pending> proposed = new ArrayList<>();
        AbortedShedder shedder = new AbortedShedder(this, heap, proposed::add);
        Map<Long, Set<QueueId>> streams = Map.of(TENANT, Set.of(new QueueId(1, 2)));
        shedder.step(streams);
        assertThat(proposed).isEmpty();

        heap.charge(TENANT, HeapUse.BACKLOG, 110L << 20);
        shedder.step(streams);
        shedder.step(streams);
        assertThat(proposed).hasSize(1);

        proposed.get(0).done().done(new IllegalStateException("not logged"));
        shedder.step(streams);
        assertThat(proposed).hasSize(2);
    }
}
