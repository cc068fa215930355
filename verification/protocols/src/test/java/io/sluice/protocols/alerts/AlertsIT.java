package io.sluice.protocols.alerts;

import io.sluice.local.LocalCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes each {@link FlowFault} on real nodes, side by side, and finds its alert in a real Prometheus with the shipped
 * rules. No alert may be pending for a healthy tenant on the same node.
 *
 * <p>The property {@code sluice.test.alerts} is the number of minutes to wait, at least 10. An alert with a longer
 * delay only has to be pending. With 33 minutes, all must fire.
 */
@EnabledIfSystemProperty(named = "sluice.test.alerts", matches = "\\d+", disabledReason = "runs only when asked")
class AlertsIT {
    private static final System.Logger LOG = System.getLogger(AlertsIT.class.getName());
    private static final String TENANTS = "tenants";

    /** For the start of a fault, the scrapes and the evaluations. */
    private static final int SLACK_MINUTES = 2;

    private final int minutes = Integer.getInteger("sluice.test.alerts");
    private final List<FaultyTeam> teams = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    Path dir;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void eachFaultRaisesItsAlert() throws Exception {
        try (LocalCluster main = start(TENANTS, 1, "--amqp-port=0", "--kafka-port=0", "--log-shards=2");
                LocalCluster full = start(NodeFaults.FULL, 1, "--log-reserve-bytes=1TB");
                LocalCluster four = start(NodeFaults.SHRINKING, 4);
                PrometheusServer prometheus = new PrometheusServer(
                        dir.resolve("prometheus"),
                        Map.of(
                                TENANTS,
                                main.node(0).adminToken(),
                                NodeFaults.FULL,
                                full.node(0).adminToken(),
                                NodeFaults.SHRINKING,
                                four.node(0).adminToken(),
                                NodeFaults.REFUSING,
                                "an-expired-token"));
                AutoCloseable clients = this::closeTeams) {
            prometheus.discover(TENANTS, main.nodes());
            prometheus.discover(NodeFaults.FULL, full.nodes());
            prometheus.discover(NodeFaults.REFUSING, full.nodes());
            prometheus.discover(NodeFaults.SHRINKING, four.nodes());
            prometheus.await("up{cluster='" + TENANTS + "'} == 1");
            startTeams(main);
            softly.errorsCollected().forEach(error -> LOG.log(Level.WARNING, error));
            long endS = System.currentTimeMillis() / 1_000 + 60L * minutes;
            FutureTask<Boolean> shrinking = new FutureTask<>(() -> {
                NodeFaults.shrink(four, prometheus);
                return true;
            });
            shrinking.run();
            for (int left = minutes; left >= 0; left--) {
                prometheus.await("vector(time()) > " + (endS - 60L * left));
            }
            judge(prometheus, shrinking);
        }
    }

    private LocalCluster start(String name, int count, String... flags) throws IOException {
        return LocalCluster.start(
                LocalCluster.Spec.of(dir.resolve(name), "256m", count)
                        .withFlags(List.of("--log-segment-bytes=16MB", "--log-tail-cache-bytes=8MB"))
                        .withFlags(List.of(flags)),
                Duration.ofMinutes(2));
    }

    private void startTeams(LocalCluster cluster) throws Exception {
        FaultyTeam healthy = team(cluster, "healthy");
        ConsumerFaults.healthy(healthy);
        KafkaFaults.healthy(healthy);
        for (FlowFault fault : FlowFault.values()) {
            if (fault.cluster.isEmpty()) {
                FaultyTeam team = team(cluster, fault.tenant());
                softly.assertThatCode(() -> fault.cause.start(team))
                        .as("starting: " + fault.text)
                        .doesNotThrowAnyException();
            }
        }
    }

    private FaultyTeam team(LocalCluster cluster, String name) throws IOException {
        FaultyTeam team = new FaultyTeam(cluster, name);
        teams.add(team);
        return team;
    }

    private void judge(PrometheusServer prometheus, FutureTask<Boolean> shrinking) throws Exception {
        softly.assertThatCode(shrinking::get).doesNotThrowAnyException();
        for (FlowFault fault : FlowFault.values()) {
            int dueMinutes = fault.delayMinutes + SLACK_MINUTES;
            List<JsonObject> alerts = prometheus.alerts(fault.matchers());
            String state = prometheus.hasFired(fault) ? "fired" : alerts.isEmpty() ? "absent" : "pending";
            LOG.log(Level.INFO, "{0}: {1} {2}", fault.tenant(), fault.alert, state);
            if (fault.cluster.equals(NodeFaults.NOWHERE)) {
                continue;
            }
            if (dueMinutes <= minutes) {
                softly.assertThat(state).as(fault.text).isEqualTo("fired");
            } else if (dueMinutes - AlertTableTest.forMinutes(fault) <= minutes) {
                softly.assertThat(state).as(fault.text).isNotEqualTo("absent");
            }
        }
        softly.assertThat(prometheus.alerts("tenant='healthy'")).isEmpty();
        softly.assertThat(prometheus.alerts("cluster='" + TENANTS + "',severity='page',alertstate='firing'"))
                .isEmpty();
        softly.assertThat(prometheus.query("sluice_queue_consumed_total{tenant='healthy',queue='g/q'} > 100"))
                .isNotEmpty();
        softly.assertAll();
    }

    private void closeTeams() throws Exception {
        for (FaultyTeam team : teams) {
            team.close();
        }
    }
}
