package io.sluice.tenantmanager.samples;

import static io.sluice.tenantmanager.samples.SampledTenants.tenant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.sluice.metrics.Event;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Events;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventDetectorTest {
    private final Events events = new Events(() -> 0);
    private final EventDetector watch =
            new EventDetector(events, (tenant, limit) -> tenant.equals("apart"), tenant -> " Ask " + tenant + ".");

    private record Cluster(boolean alive, String leader) implements ClusterView {
        @Override
        public List<Node> nodes() {
            return List.of(new Node("n2", "", "", "", alive, 100, !alive));
        }

        @Override
        public List<Shard> shards() {
            return List.of(new Shard("shard-0", leader, List.of(), 0));
        }
    }

    private void look(int times, Cluster cluster, TenantSample... tenants) {
        for (int i = 0; i < times; i++) {
            watch.look(List.of(tenants), cluster);
        }
    }

    private List<Event> all() {
        return events.find(null, any -> true, 100);
    }

    @Test
    void tellsWhichLimitsOfWhomAreReached() {
        TenantSample held = tenant("fast", Map.of(SampledMetric.HELD_BY_PUBLISH_MESSAGES, 940.0));
        TenantSample hardly = tenant("calm", Map.of(SampledMetric.HELD_BY_PUBLISH_MESSAGES, 9.0));
        TenantSample refused = tenant("full", Map.of(SampledMetric.REFUSED_FOR_STORAGE_BYTES, 12.0));
        look(3, new Cluster(true, "n1"), held, hardly, refused);
        assertThat(all())
                .extracting(Event::kind, Event::tenant, Event::subject, Event::count)
                .containsExactlyInAnyOrder(
                        tuple(Kind.RATE_REACHED, "fast", "publish.messagesPerSecond", 3L),
                        tuple(Kind.QUOTA_USED_UP, "full", "storageBytes", 36L));
        assertThat(all())
                .filteredOn(event -> event.text().endsWith("drops. Ask full."))
                .hasSize(1);
    }

    @Test
    void namesTheGridWhereThatHoldsATenantBack() {
        Map<SampledMetric, Double> held = Map.of(SampledMetric.HELD_BY_PUBLISH_MESSAGES, 940.0);

        look(1, new Cluster(true, "n1"), tenant("fast", held), tenant("apart", held));

        assertThat(all())
                .extracting(Event::tenant, event -> event.text().substring(0, 17))
                .containsExactlyInAnyOrder(tuple("fast", "The limit publish"), tuple("apart", "Hazelcast is slow"));
    }

    @Test
    void nodesThatWereNotHeardOfYetAreNotLost() {
        look(5, new Cluster(false, ""));
        look(10, new Cluster(true, "n1"));
        assertThat(all()).isEmpty();
    }

    @Test
    void tellsWhatHappensToNodesAndWhoLeads() {
        look(20, new Cluster(true, "n2"));
        look(4, new Cluster(false, ""));
        look(1, new Cluster(true, "n1"));
        assertThat(all())
                .extracting(Event::kind, Event::subject, Event::count)
                .containsExactlyInAnyOrder(
                        tuple(Kind.NODE_LOST, "n2", 4L),
                        tuple(Kind.DISK_SHORT, "n2", 4L),
                        tuple(Kind.SHARD_WITHOUT_LEADER, "shard-0", 4L),
                        tuple(Kind.LEADER_CHANGED, "shard-0", 1L));
    }
}
