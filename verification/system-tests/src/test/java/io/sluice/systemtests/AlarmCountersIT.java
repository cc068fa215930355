package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Prometheus sees no increase in the first value of a series. */
class AlarmCountersIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    /** It needs a subscription. Its alarm waits 10 minutes, and does not need the first increase. */
    private static final String OF_SUBSCRIPTIONS = "sluice_subscription_consumed_total";

    /** Their rules count a new series whole, divide by it, or wait for minutes of increase. */
    private static final Set<String> MAY_START_LATE = Set.of(
            "sluice_rejected_total",
            "sluice_logins_refused_total",
            "sluice_confirmed_total",
            "sluice_forwarding_stalls_total");

    @Test
    void everyCounterOfAnAlarmExistsBeforeItsFirstEvent() throws Exception {
        TestNode node = new TestNode(sluice);
        String key = node.onboard("alarmed", new JsonObject(), "orders/created");
        try (SluiceClient client = node.connect("alarmed", key);
                Publisher publisher = client.publisher("orders")) {
            StoredTenant.publish(publisher, "created", Message.of("first"));
        }
        List<String> counters = Pattern.compile("sluice_\\w+_total")
                .matcher(Files.readString(Path.of("../../docs/alarms.yml")))
                .results()
                .map(MatchResult::group)
                .filter(name -> !name.equals(OF_SUBSCRIPTIONS) && !MAY_START_LATE.contains(name))
                .toList();

        // A confirm can overtake the shard's first count for the tenant.
        Eventually.succeeds(
                () -> assertThat(counters).contains("sluice_refused_total").isSubsetOf(series(node)));
    }

    private static List<String> series(TestNode node) throws IOException {
        return node.local()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> !line.contains("tenant=") || line.endsWith("tenant=\"alarmed\"} 0.0"))
                .map(line -> line.replaceFirst("[{ ].*", ""))
                .toList();
    }
}
