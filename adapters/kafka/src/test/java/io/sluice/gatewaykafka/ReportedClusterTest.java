package io.sluice.gatewaykafka;

import static io.sluice.gatewaykafka.ReportedCluster.State.HEALTHY;
import static io.sluice.gatewaykafka.ReportedCluster.State.SILENT;
import static io.sluice.gatewaykafka.ReportedCluster.State.STOPPING;
import static io.sluice.gatewaykafka.ReportedCluster.State.UNHEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.ReportedCluster.Member;
import io.sluice.gatewaykafka.ReportedCluster.Reports;
import io.sluice.gatewaykafka.ReportedCluster.State;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.protocol.FormatFeature;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportedClusterTest {
    private Reports reports = new Reports(List.of(), List.of(), List.of());
    private long nowNs;
    private int version = FormatFeature.GROUP_RELAY.since();
    private final ReportedCluster cluster = new ReportedCluster("c", 1, () -> reports, () -> version, () -> nowNs);

    @Test
    void tellsEachPortItsOwnAddresses() {
        report(2, new Member(1, "[::1]:1", "a:2", "east", HEALTHY), plain(2, HEALTHY));

        assertThat(cluster.brokers(false).all())
                .containsExactly(new Broker(1, "::1", 1, "east"), new Broker(2, "n2", 9092, null));
        assertThat(cluster.brokers(false).leader(0).id()).isEqualTo(2);
        assertThat(cluster.brokers(true).leader(0)).isEqualTo(new Broker(1, "a", 2, "east"));
        assertThat(cluster.coordinatorId(0))
                .as("clients of both ports reach it")
                .isEqualTo(1);
    }

    @Test
    void nodesAgreeOnSubstitutesForALeaderThatServesNoClients() {
        for (Member leader : List.of(plain(2, SILENT), plain(2, STOPPING), new Member(2, "", "", "", HEALTHY))) {
            report(2, plain(1, HEALTHY), leader, plain(3, HEALTHY), plain(4, UNHEALTHY));
            ReportedCluster other = new ReportedCluster("c", 3, () -> reports, () -> version, () -> nowNs);

            assertThat(ids()).containsExactly(1, 3, 4);
            assertThat(cluster.brokers(false).leaders())
                    .isEqualTo(other.brokers(false).leaders())
                    .extracting(Broker::id)
                    .containsOnly(1, 3);
            assertThat(cluster.coordinatorId(5)).isEqualTo(other.coordinatorId(5));
        }
    }

    @Test
    void anElectionMovesNoCoordinatorUntilItHasAWinner() {
        report(2, plain(1, HEALTHY), plain(2, HEALTHY), plain(3, HEALTHY));
        assertThat(cluster.coordinatorId(0)).isEqualTo(2);
        report(0, plain(1, HEALTHY), plain(2, UNHEALTHY), plain(3, HEALTHY));
        assertThat(cluster.coordinatorId(0)).isEqualTo(2);
        report(3, plain(1, HEALTHY), plain(2, HEALTHY), plain(3, HEALTHY));
        assertThat(cluster.coordinatorId(0)).isEqualTo(3);
    }

    @Test
    void aNodeThatHearsNoMajorityKeepsListingTheOthers() {
        report(0, plain(1, HEALTHY), plain(2, SILENT), plain(3, SILENT));
        assertThat(ids()).containsExactly(1, 2, 3);
    }

    @Test
    void aStoppingNodeListsItselfOnlyIfThereIsNoOther() {
        report(1, plain(1, STOPPING), plain(2, HEALTHY));
        assertThat(ids()).containsExactly(2);
        report(1, plain(1, STOPPING));
        assertThat(ids()).containsExactly(1);
    }

    @Test
    void nodesThatShareAnAddressAreOneBrokerAtThatPortWhoeverDies() {
        Broker one = new Broker(0, "balancer", 9093, null);
        for (State others : List.of(HEALTHY, STOPPING, SILENT)) {
            report(2, balanced(1, HEALTHY), balanced(2, others), balanced(3, others));
            assertThat(cluster.brokers(true).all()).containsExactly(one);
            assertThat(cluster.brokers(true).replicaIds(3)).containsExactly(0);
            assertThat(cluster.coordinator(true, 3)).isEqualTo(one);
            assertThat(List.of(cluster.brokerId(true), cluster.brokerId(false))).containsExactly(0, 1);
        }
        assertThat(ids()).containsExactly(1, 2, 3);
    }

    @Test
    void aNodeWithItsOwnAddressOmitsThoseThatShareOneAndStandsInForThem() {
        report(2, new Member(1, "n1:9092", "n1:9093", "", HEALTHY), balanced(2, HEALTHY), balanced(3, HEALTHY));
        assertThat(cluster.coordinatorId(0)).isEqualTo(2);
        assertThat(cluster.brokers(true).all())
                .containsExactly(new Broker(1, "n1", 9093, null))
                .contains(cluster.coordinator(true, 0));
    }

    @Test
    void anAddressIsNotSharedWithADeadNodeOrBeforeAllNodesRelay() {
        report(1, balanced(1, HEALTHY), balanced(2, SILENT), plain(3, HEALTHY));
        assertThat(cluster.brokerId(true)).isEqualTo(1);
        version--;
        report(1, balanced(1, HEALTHY), balanced(2, HEALTHY));
        assertThat(cluster.brokers(true).all()).extracting(Broker::id).containsExactly(1, 2);
    }

    private static Member balanced(int id, State state) {
        return new Member(id, "n" + id + ":9092", "balancer:9093", "zone" + id, state);
    }

    private List<Integer> ids() {
        return cluster.brokers(false).all().stream().map(Broker::id).toList();
    }

    private void report(int leaderId, Member... members) {
        reports = new Reports(List.of(members), Collections.nCopies(16, leaderId), List.of());
        nowNs += 1_000_000_000;
    }

    private static Member plain(int id, State state) {
        return new Member(id, "n" + id + ":9092", "", "", state);
    }
}
