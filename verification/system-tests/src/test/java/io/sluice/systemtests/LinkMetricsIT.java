package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The series of a link on a node with the default settings, and in the metrics of its two tenants. */
@Timeout(180)
class LinkMetricsIT {
    private static final String STREAM = "orders/events";
    private static final String INBOX = "inbox/secret";
    private static final String UP = "sluice_link_up";
    private static final String LAG = "sluice_link_lag";
    private static final String STALLED = "sluice_link_stalled_seconds";
    private static final String MISSED = "sluice_link_missed";
    private static final String LAST_GAP = "sluice_link_last_gap_timestamp_seconds";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    /** A route of metrics, and all labels that the link has there. */
    private record View(String path, String labels) {
        String text() throws IOException {
            return sluice.cluster().node(0).admin("GET", path, "");
        }

        /** Returns the link's values by the name of their series. */
        Map<String, Double> values() throws IOException {
            return text().lines()
                    .filter(line -> line.contains(labels))
                    .map(line -> line.split(Pattern.quote(labels), 2))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> Double.parseDouble(parts[1])));
        }
    }

    @Test
    void theOperatorAndBothTenantsSeeAStallAndAGap() throws Exception {
        Team shop = Team.named(sluice.cluster(), "shop").define(STREAM, "'form':'stream','maxMessages':2");
        Team billing = Team.named(sluice.cluster(), "billing").define(INBOX, "");
        billing.asOperator("PATCH", "", "{'limits':{'messageBytes':1000}}");
        shop.publish(STREAM, List.of(Message.of("x".repeat(2_000)), Message.of("small")));
        shop.offer(STREAM, billing, "'history':true").ok();
        String source = "source=\"shop:orders/events\"";
        View node = new View("/metrics", "{" + source + ",tenant=\"billing\"}");
        View reader = new View("/v1/tenants/billing/metrics", "{tenant=\"billing\"," + source + "}");
        View owner = new View("/v1/tenants/shop/metrics", "{tenant=\"shop\"," + source + ",reader=\"billing\"}");
        assertThat(owner.text()).doesNotContain("sluice_link");

        billing.accept(shop, STREAM, INBOX).ok();
        billing.awaitLink("'state':'stalled','lag':2");
        for (View view : List.of(node, reader, owner)) {
            assertThat(view.values()).containsAllEntriesOf(Map.of(LAG, 2.0, MISSED, 0.0, LAST_GAP, 0.0));
            assertThat(view.values().get(STALLED)).isGreaterThanOrEqualTo(5);
        }
        assertThat(owner.values()).containsEntry(UP, 1.0).containsKeys(seriesOfAlerts());
        assertThat(owner.text().lines().filter(line -> line.contains("billing") || line.contains("inbox")))
                .hasSameSizeAs(List.of(UP, LAG, STALLED, MISSED, LAST_GAP));

        double beforeS = System.currentTimeMillis() / 1e3;
        shop.publish(STREAM, "retention removes the large message");
        billing.awaitLink("'state':'running','lag':0,'missed':1");
        for (View view : List.of(node, reader, owner)) {
            assertThat(view.values()).containsAllEntriesOf(Map.of(LAG, 0.0, MISSED, 1.0, STALLED, 0.0));
            assertThat(view.values().get(LAST_GAP)).isBetween(beforeS - 60, beforeS + 600);
        }

        billing.call("DELETE", Team.path(INBOX), "").ok();
        Eventually.succeeds(() -> assertThat(List.of(node.values(), reader.values(), owner.values()))
                .containsExactly(Map.of(), Map.of(UP, 0.0), Map.of(UP, 0.0)));
        shop.call("DELETE", "/offers/" + STREAM + "/billing", "").ok();
        assertThat(owner.text()).doesNotContain("sluice_link");
    }

    private static String[] seriesOfAlerts() throws IOException {
        return Pattern.compile("sluice_link_\\w+")
                .matcher(Files.readString(Path.of("../../docs/alarms.yml")))
                .results()
                .map(MatchResult::group)
                .toArray(String[]::new);
    }
}
