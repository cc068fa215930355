package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Event;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader reports of scheduled and prepared messages. */
final class DeferredMetricsTest extends DeferringRig {
    private final RecordingMeters meters = new RecordingMeters();
    private final NodeStats node = new NodeStats(meters, new Tenants(), HeapAccount.unlimited());
    private final ShardStats stats =
            new ShardStats(0, node, new DroppedMessages("shard-0", node, meters.events()), gone -> {});

    private static final class Tenants implements TenantLookup {
        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "acme";
        }
    }

    private void look() {
        while (stats.update(group.home().machine) || stats.walk(group.home().machine, group.home().nowMs)) {
            // As the leader does.
        }
    }

    private double sum(String series) {
        look();
        return meters.series("sluice_queue_" + series, 10).values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    private List<Event> parkedEvents() {
        look();
        return meters.events().find("acme", event -> event.kind() == Event.Kind.PREPARED_PARKED, 10);
    }

    @Test
    void aBusyQueueShowsBothKinds() {
        stats.leading();
        look();
        schedule(OTHER, 1, 60_000);
        schedule(OTHER, 2, 60_000);
        prepare(OTHER, 3, "shop");
        assertThat(List.of(sum("scheduled"), sum("prepared"), sum("parked"))).containsExactly(2.0, 1.0, 0.0);
        decide(OTHER, 1, Decision.CANCEL);
        decide(OTHER, 3, Decision.ROLL_BACK);
        assertThat(List.of(sum("scheduled"), sum("prepared"), sum("oldest_prepared_age_seconds")))
                .containsExactly(1.0, 0.0, 0.0);
    }

    /** The queue does not change under the new leader, so only its late message can give it series. */
    @Test
    void aNewLeaderFindsAPreparedMessageThatNobodyChecks() {
        prepare(OTHER, 1, "shop");
        look();
        stats.leading();
        assertThat(sum("prepared")).isZero();
        group.pass(601_000);
        assertThat(sum("oldest_prepared_age_seconds")).isBetween(601.0, 602.0);
        assertThat(parkedEvents()).isEmpty();
    }

    @Test
    void aParkedMessageIsAnEventUntilItIsDecided() {
        stats.leading();
        prepare(OTHER, 1, "shop");
        for (int check = 0; check <= Deferral.MAX_CHECKS; check++) {
            assertThat(parkedEvents()).isEmpty();
            group.pass(Deferral.CHECK_INTERVAL_MS);
            response(checking("key", "shop"));
        }
        assertThat(sum("parked")).isEqualTo(1);
        decide(OTHER, 1, Decision.ROLL_BACK);
        assertThat(sum("parked")).isZero();
        assertThat(parkedEvents()).singleElement().satisfies(event -> {
            assertThat(event.count()).isOne();
            assertThat(event.text()).contains(event.subject(), "sluice prepared list");
        });
    }
}
