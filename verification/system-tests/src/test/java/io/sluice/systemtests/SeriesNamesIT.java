package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What our alarms and our dashboard ask Prometheus for exists. */
class SeriesNamesIT {
    /** Its own node, since only the busiest queues have series. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final Pattern NAME = Pattern.compile("\\b(?:sluice|process|jvm)_[a-z_]+");

    /**
     * A node alone has no grid, this one has no TLS, and a young one may have had no garbage collection.
     * {@code KafkaLagIT} checks the series of consumer groups, and {@code StuckQueuesTest} what is left out.
     * {@code TransactionRoutesIT} checks those of old transactions, {@code RejectionMetricsIT} refused logins,
     * {@code StalledPartitionsTest} stalled partitions, and {@code CrossShardTransactionIT} stalled outboxes.
     * {@code LinkMetricsIT} checks the series of links.
     */
    private static final Set<String> LATER = Set.of(
            "sluice_limits_grid_available",
            "sluice_grid_missing_nodes",
            "sluice_stuck_left_out",
            "sluice_transaction_age_seconds",
            "sluice_consumer_group_lag",
            "sluice_consumer_group_offset",
            "sluice_consumer_group_missed",
            "sluice_consumer_group_stalled_seconds",
            "sluice_logins_refused_total",
            "sluice_forwarding_stalls_total",
            "sluice_link_up",
            "sluice_link_stalled_seconds",
            "sluice_link_last_gap_timestamp_seconds",
            "sluice_certificate_expiry_timestamp_seconds",
            "jvm_gc_pause_seconds_sum");

    private static final String DROPPED = "sluice_dropped_total";
    private static final List<String> OF_TENANTS_ONLY = List.of("sluice_queue_up", "sluice_queue_only_delays");

    @Test
    void alarmsAndDashboardNameSeriesThatANodeHas(Tenant shop) throws Exception {
        LocalCluster cluster = sluice.cluster();
        LocalNode node = cluster.node(0);
        Set<String> named = names(Files.readString(Path.of("../../docs/alarms.yml")));
        named.addAll(names(Files.readString(Path.of("../../deploy/grafana-dashboard.json"))));
        assertThat(named).hasSizeGreaterThan(20).contains(DROPPED);
        named.removeAll(LATER);
        named.removeAll(OF_TENANTS_ONLY);

        shop.createQueue("orders/dead");
        shop.createQueue("orders/created", "{\"deadLetterQueue\": \"dead\", \"maxDeliveries\": 1}");
        shop.createQueue("orders/events", "{\"form\": \"topic\", \"subscriptions\": {\"billing\": \"#\"}}");
        node.admin("PATCH", "/v1/tenants/" + shop.name(), "{\"owner\": \"Team \\\"A\\\"\"}");
        SluiceClient client = shop.connect();
        Set<String> beforeAPurge = new TreeSet<>(named);
        beforeAPurge.remove(DROPPED);
        try (Publisher orders = client.publisher("orders")) {
            orders.publish("events", Message.of("e")).get(30, TimeUnit.SECONDS);
            publishOverARateAndALimit(node, shop, orders);
            nackOneAndAckOne(client);
            // Series of a tenant begin with the first whole unit, and waits for the log are counted in ms.
            awaitSeries(node, beforeAPurge, () -> publish(orders, "c"));
        }
        // Only now is the dead letter certain to be in its queue, and to have been seen there.
        node.admin("POST", "/v1/tenants/" + shop.name() + "/groups/orders/queues/dead/purge", "");
        awaitSeries(node, named, () -> {});
        String tenant = "tenant=\"" + shop.name() + "\"}";
        List<String> lines = List.of(
                "sluice_tenant_owner{contact=\"\",owner=\"Team \\\"A\\\"\"," + tenant + " 1.0",
                "sluice_queue_new_dead_letters{queue=\"orders/created\"," + tenant + " 1.0",
                "sluice_subscription_unattended{queue=\"orders/events\",subscription=\"billing\"," + tenant + " 1.0");
        Eventually.holds(
                () -> node.admin("GET", "/metrics", "").lines().toList().containsAll(lines),
                () -> "a node lacks one of " + lines);
        Eventually.passes(() -> assertThat(node.admin("GET", "/v1/tenants/" + shop.name() + "/metrics", ""))
                .contains(OF_TENANTS_ONLY.stream().map(name -> name + "{").toList())
                .contains("sluice_queue_unattended{tenant=\"" + shop.name() + "\",queue=\"orders/events\"} 1\n"));
    }

    private interface Step {
        void run() throws Exception;
    }

    /** @param eachTime done before each look */
    private static void awaitSeries(LocalNode node, Set<String> named, Step eachTime) {
        Set<String> missing = new TreeSet<>();
        Eventually.holds(
                () -> {
                    eachTime.run();
                    missing.addAll(named);
                    missing.removeAll(names(node.admin("GET", "/metrics", "")));
                    return missing.isEmpty();
                },
                () -> "a node does not have " + missing);
    }

    /** The first message is larger than all that the rate ever saves up, so it leaves a debt however slow this is. */
    private static void publishOverARateAndALimit(LocalNode node, Tenant shop, Publisher orders) throws Exception {
        String limits = "{'limits':{'messageBytes':1000,'publish.bytesPerSecond':{'rate':1000,'burst':1}}}";
        node.admin("PATCH", "/v1/tenants/" + shop.name(), limits.replace('\'', '"'));
        publish(orders, "a".repeat(600));
        publish(orders, "b");
        assertThatThrownBy(() -> publish(orders, "c".repeat(2_000))).hasMessageContaining("messageBytes");
    }

    private static void publish(Publisher orders, String text) throws Exception {
        orders.publish("created", Message.of(text)).get(30, TimeUnit.SECONDS);
    }

    private static void nackOneAndAckOne(SluiceClient client) throws Exception {
        CountDownLatch settled = new CountDownLatch(2);
        try (Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            if (settled.getCount() == 2) {
                delivery.nack();
            } else {
                delivery.ack();
            }
            settled.countDown();
        })) {
            assertThat(settled.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        for (Matcher found = NAME.matcher(text); found.find(); ) {
            names.add(found.group());
        }
        return names;
    }
}
