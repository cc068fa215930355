package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.protocol.Repetition;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A team looks at the messages of its queues. */
@ExtendWith(SluiceExtension.class)
class MessagesPageIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)> 50%/ü";
    private static final long HOUR_MS = 3_600_000;
    private static final String BODIES = "td summary code";

    @RegisterExtension
    static final Browser browser = new Browser();

    private LocalNode node;
    private Tenant shop;

    @BeforeEach
    void take(LocalCluster cluster, Tenant tenant) {
        node = cluster.node(0);
        shop = tenant;
    }

    private void openQueues() throws IOException {
        browser.zone("Asia/Kolkata");
        browser.open(node.http() + "/console/");
        browser.type("tenant", shop.name());
        browser.type("secret", shop.managingKey());
        browser.enter();
        browser.click("Queues");
    }

    @Test
    void scheduledMessagesAreCountedAndFound() throws Exception {
        shop.createQueue("orders/unpaid");
        var publisher = shop.connect().publisher("orders");
        IntStream.range(0, 120)
                .mapToObj(i ->
                        publisher.defer("unpaid", Message.of("remind " + i), Deferral.afterDelay("r" + i, HOUR_MS)))
                .toList()
                .forEach(CompletableFuture::join);
        publisher
                .defer("unpaid", Message.of("cancel"), Deferral.afterDelay(MARKUP + " order-17", 48 * HOUR_MS))
                .join();
        publisher
                .defer("unpaid", Message.of("paid order-17"), Deferral.prepared("p", "shop", HOUR_MS))
                .join();
        publisher.publish("unpaid", Message.of("created order-17")).join();
        openQueues();
        browser.sees("orders/unpaid");
        assertThat(browser.texts("tbody td").get(browser.texts("th").indexOf("Scheduled")))
                .isEqualTo("121");
        browser.fitsAPhone("queues-scheduled");

        browser.click("orders/unpaid");
        browser.type("text", "ORDER-17");
        browser.enter();
        browser.sees("Found 3 in all 123 messages");
        assertThat(browser.texts(BODIES)).containsExactly("created order-17", "cancel", "paid order-17");
        assertThat(browser.texts("td bdi")).contains(MARKUP + " order-17");
        assertThat(browser.texts("td time")).hasSize(4).allMatch(time -> time.endsWith(" GMT+5:30"));
        browser.fitsAPhone("search-scheduled");
        assertThat(browser.barriers()).isEmpty();
        browser.click("Cancel…");
        browser.agree();
        browser.sees("The message is cancelled");
        assertThat(browser.buttons()).doesNotContain("Cancel…");

        // The ready message has no consumer.
        Eventually.gets(() -> {
            JsonObject now = new JsonObject(node.admin("GET", "/v1/now", ""));
            return now.getJsonObject("stuckQueues").encode().contains("orders/unpaid")
                    && !now.getJsonObject("finding").getString("severity").equals("fine");
        });
    }

    @Test
    void messagesAreMadeDueAndSchedulesArePausedResumedAndCancelled() throws Exception {
        shop.createQueue("orders/reports");
        var publisher = shop.connect().publisher("orders");
        publisher
                .defer("reports", Message.of("once"), Deferral.afterDelay("later", HOUR_MS))
                .join();
        publisher
                .repeat("reports", Message.of("often"), "often", Repetition.every(Duration.ofMinutes(90)))
                .join();
        Repetition yearly = Repetition.cron("30 2 1 1 *", ZoneId.of("America/Argentina/Buenos_Aires"));
        publisher
                .repeat("reports", Message.of("<b>yearly</b>"), MARKUP + "W".repeat(100), yearly)
                .join();
        openQueues();
        browser.sees("+2 repeating");
        browser.click("orders/reports");
        browser.click("Scheduled");
        browser.click("Make due…");
        browser.agree();
        browser.sees("The message is due");

        browser.click("Repeating");
        browser.sees("every 90 min");
        assertThat(browser.text())
                .contains(MARKUP, "30 2 1 1 *", "in America/Argentina/Buenos_Aires", "11:00 GMT+5:30");
        browser.first("tbody button").click();
        browser.seesFirst("td strong", "paused");
        browser.fitsAPhone("schedules");
        assertThat(browser.barriers()).isEmpty();
        browser.click("Resume");
        browser.sees("The schedule is resumed");
        Eventually.gets(() -> browser.texts("td strong").isEmpty());
        browser.click("Send now…");
        browser.sees("The schedule often sends one message");
        browser.agree();
        browser.sees("The schedule is sending");
        browser.click("Cancel…");
        browser.agree();
        browser.seesFirst(BODIES, "<b>yearly</b>");
        browser.click("Ready");
        browser.seesFirst(BODIES, "once", "often");
    }

    @Test
    void aStreamShowsTheNewestMessagesOfAllPartitionsFirst() throws Exception {
        shop.createQueue("orders/events", "{\"form\":\"stream\",\"partitions\":3}");
        var client = shop.connect();
        var publishers = List.of(client.publisher("orders~0"), client.publisher("orders~2"));
        List<String> newestFirst = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            // The large bodies end the first page early.
            Message message = Message.of("event " + i + " ".repeat(i > 10 ? 70_000 : 0));
            publishers.get(i % 3 == 0 ? 1 : 0).publish("events", message).join();
            newestFirst.addFirst("event " + i);
            long publishedMs = System.currentTimeMillis();
            Eventually.gets(() -> System.currentTimeMillis() > publishedMs + 2);
        }
        openQueues();
        browser.click("orders/events");
        browser.click("Newest first");
        browser.sees("event 30");
        assertThat(browser.texts("th")).containsSequence("Partition", "Offset", "Published");
        assertThat(browser.text()).containsPattern("2 10 \\S+ GMT\\+5:30[^\\n]*\\s+event 30");
        List<String> seen = new ArrayList<>(bodies());
        browser.fitsAPhone("stream-newest");
        assertThat(browser.barriers()).isEmpty();

        publishers.getFirst().publish("events", Message.of("event 31")).join();
        browser.click("Next");
        browser.sees("From the newest");
        seen.addAll(bodies());
        assertThat(seen).isEqualTo(newestFirst);
        assertThat(browser.buttons()).doesNotContain("Next");

        browser.click("Partition 0");
        browser.sees("Messages of partition 0");
        browser.click("Newest first");
        browser.seesFirst(BODIES, "event 31");
        publishers.getFirst().publish("events", Message.of("event 32")).join();
        browser.click("Refresh");
        browser.seesFirst(BODIES, "event 32", "event 31");

        String queues = "/v1/tenants/" + shop.name() + "/groups/orders/queues/";
        assertThat(node.admin("GET", queues + "events/messages/newest?limit=1", ""))
                .contains("\"position\":22", "\"partition\":0")
                .doesNotContain("body");
        shop.createQueue("orders/jobs");
        assertThatThrownBy(() -> node.admin("GET", queues + "jobs/messages/newest", ""))
                .hasMessageContaining("not a stream");
    }

    @Test
    void deadLettersSayWhyTheyFailedAndGoBackByReason() throws Exception {
        shop.createQueue("orders/dead", "{\"partitions\":2}");
        shop.createQueue("orders/jobs", "{\"deadLetterQueue\":\"dead\",\"partitions\":2}");
        var client = shop.connect();
        String longReason = MARKUP + " \u202Eright to left " + "W".repeat(600);
        var consumer = client.consumer("orders/jobs", ConsumerOptions.DEFAULT, delivery -> {
            String body = new String(delivery.body(), StandardCharsets.UTF_8);
            delivery.discard(body.startsWith("order") ? "IOException: " + body + " is locked" : longReason);
        });
        var publisher = client.publisher("orders");
        List.of("order 1", "other", "order 22", "order 333")
                .forEach(body -> publisher.publish("jobs", Message.of(body)).join());
        String queues = "/v1/tenants/" + shop.name() + "/groups/orders/queues/";
        Eventually.gets(() -> node.admin("GET", queues + "dead", "").contains("\"depth\":4"));
        consumer.close();
        openQueues();
        browser.click("orders/dead");
        browser.sees("IOException: order 22 is locked");
        assertThat(browser.text()).contains(MARKUP).containsPattern("GMT\\+5:30, consumer \\S");
        browser.fitsAPhone("dead-letters");

        browser.click("By reason");
        browser.sees("Examined all 4 messages");
        assertThat(browser.texts(".cards td.number")).containsExactly("3", "1");
        assertThat(browser.text()).contains("IOException: order # is locked", "jobs: discarded by a consumer");
        browser.first("td summary").click();
        browser.fitsAPhone("dead-letters-by-reason");
        assertThat(browser.barriers()).isEmpty();
        browser.click("Send back…");
        browser.sees("Send 3 messages back?");
        browser.agree();
        browser.sees("3 messages went back");
        browser.sees("Examined all 1 message.");
        Eventually.gets(() -> node.admin("GET", queues + "jobs", "").contains("\"depth\":3"));
        assertThat(browser.texts("main img")).isEmpty();
    }

    private static List<String> bodies() {
        return browser.texts(BODIES).stream()
                .map(body -> body.replaceAll("[\\s…]+$", ""))
                .toList();
    }
}
