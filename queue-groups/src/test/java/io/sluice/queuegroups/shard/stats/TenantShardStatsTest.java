package io.sluice.queuegroups.shard.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.shard.RecordingMeters;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TenantShardStatsTest {
    @Test
    void showsHowManyMessagesFailForGoodAndHowManyKeysTheyBlock() {
        RecordingMeters meters = new RecordingMeters();
        TenantTotals oneShard = new TenantTotals(0, 0, 0, 0, 0, 3, 2, 0, 0, StateHeap.NONE, 0, QueueLevels.NONE);
        TenantShardStats.of(meters, "acme").holds(oneShard.plus(oneShard));
        assertThat(meters.gauge("acme/sluice_failing")).isEqualTo(6);
        assertThat(meters.gauge("acme/sluice_blocked_keys")).isEqualTo(4);
    }

    @Test
    void sumsUpWaitsShorterThanAMillisecond() {
        RecordingMeters meters = new RecordingMeters();
        TenantShardStats stats = TenantShardStats.of(meters, "acme");
        for (int i = 0; i < 10; i++) {
            stats.logged(2, 100, 250_000);
        }
        assertThat(meters.count("acme/sluice_log_wait_ms_total")).isEqualTo(2);
        assertThat(meters.count("acme/sluice_log_commands_total")).isEqualTo(20);
        assertThat(meters.count("acme/sluice_log_bytes_total")).isEqualTo(1_000);
    }

    @Test
    void tenantIsCountedUnderItsNameAsSoonAsTheNodeKnowsIt() {
        RecordingMeters meters = new RecordingMeters();
        Map<Long, String> names = new HashMap<>();
        NodeStats node = new NodeStats(
                meters,
                new TenantLookup() {
                    @Override
                    public int weight(long tenantId) {
                        return 1;
                    }

                    @Override
                    public String name(long tenantId) {
                        return names.getOrDefault(tenantId, "");
                    }
                },
                HeapAccount.unlimited());
        var totals = Map.of(7L, new TenantTotals(0, 0, 0, 0, 0, 3, 2, 0, 0, StateHeap.NONE, 0, QueueLevels.NONE));
        node.leading(0, totals, new EvictableStreams(totals));
        node.tenant(7).published(1);
        node.publish((shard, uses) -> {});

        names.put(7L, "acme");
        node.tenant(7).published(5);
        node.publish((shard, uses) -> {});
        assertThat(meters.count("acme/sluice_published_total")).isEqualTo(5);
        assertThat(meters.gauge("acme/sluice_failing")).isEqualTo(3);
    }
}
