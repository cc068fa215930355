package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.client.ConsumerOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Sampled;
import io.vertx.core.json.JsonObject;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** What people do in the console, each from the sign-in on. */
@ExtendWith(SluiceExtension.class)
class ConsoleIT {
    private static final String SCRIPT = "<img src=x onerror=\"document.title='broken in'\">";

    @RegisterExtension
    static final Browser browser = new Browser();

    private void signInAsOperator(LocalNode node) throws Exception {
        browser.open(node.http() + "/console/#token=" + node.adminToken());
        browser.sees("Sign out");
    }

    private void signIn(LocalNode node, String tenant, String key) {
        browser.open(node.http() + "/console/");
        browser.type("tenant", tenant);
        browser.type("secret", key);
        browser.enter();
    }

    @Test
    void anOperatorOnboardsATenantThatThenSendsAMessageAndLooksAtIt(LocalCluster cluster) throws Exception {
        LocalNode node = cluster.node(0);
        signInAsOperator(node);
        browser.go("new");
        browser.type("name", "hats");
        browser.sees("create tenant hats");
        browser.click("Create tenant");
        browser.sees("hats is ready");
        String key = browser.first("code.secret").getText();
        browser.click("Send");
        browser.sees("Confirmed in orders/created");
        browser.click("I have the API key");
        browser.sees("orders/created is stuck with 1 message and no consumer");
        browser.go("now");
        browser.sees("Log share");
        assertThat(node.admin("GET", "/v1/now", "")).contains("logShare");
        browser.go("new");
        browser.sees("Create tenant");
        browser.type("name", "hats");
        browser.click("Create tenant");
        browser.sees("hats exists already");

        browser.click("Sign out");
        signIn(node, "hats", key);
        browser.sees("hats is not throttled");
        browser.click("Queues");
        browser.type("body", SCRIPT);
        browser.click("Send");
        browser.sees("Confirmed in orders/created");

        browser.click("orders/created");
        browser.sees(SCRIPT);
        assertThat(browser.first("title").getAttribute("textContent")).isEqualTo("hats – Sluice");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aRepetitionShowsTheSecretOfALostResponse(LocalCluster cluster) throws Exception {
        LocalNode node = cluster.node(0);
        signInAsOperator(node);
        browser.go("new");
        browser.type("name", "berets");
        browser.sees("create tenant berets");
        browser.loseNextResponse("PUT");
        browser.click("Create tenant");
        browser.sees("To get its secret, do the same again");
        browser.fitsAPhone("lost-response");
        browser.click("Create tenant");
        browser.sees("berets is ready");
        browser.click("Send");
        browser.sees("Confirmed in orders/created");
        browser.click("I have the API key");

        browser.go("tenant/berets/keys");
        browser.type("name", "second");
        browser.loseNextResponse("POST");
        browser.click("Create API key");
        browser.sees("To get its secret, do the same again");
        browser.click("Create API key");
        browser.sees("slk_");
        String key = browser.first("code.secret").getText();
        browser.click("Sign out");
        signIn(node, "berets", key);
        browser.sees("berets is not throttled");
    }

    @Test
    void deadLettersAreSentBack(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/dead");
        shop.createQueue("orders/created", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"dead\"}");
        CountDownLatch failed = new CountDownLatch(1);
        try (var client = shop.connect();
                var orders = client.publisher("orders")) {
            orders.publish("created", Message.of("order 4711")).get(30, TimeUnit.SECONDS);
            try (var consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
                delivery.nack();
                failed.countDown();
            })) {
                assertThat(failed.await(30, TimeUnit.SECONDS)).isTrue();
            }
        }
        signInAsOperator(cluster.node(0));
        browser.go("tenant/" + shop.name() + "/queues/orders/dead");
        browser.sees("created: failed");
        assertThat(browser.text()).doesNotContain("order 4711");

        browser.click("Sign out");
        String key = "{\"name\":\"orders\",\"permissions\":[\"manage:orders/*\",\"consume:*/*\",\"publish:*/*\"]}";
        String made = cluster.node(0).admin("POST", "/v1/tenants/" + shop.name() + "/keys", key);
        signIn(cluster.node(0), shop.name(), new JsonObject(made).getString("key"));
        browser.sees("orders/dead has 1 failed message");
        browser.click("orders/dead");
        shop.createQueue("orders/created", "{\"maxBytes\": 1, \"deadLetterQueue\": \"dead\"}");
        browser.click("Send back");
        browser.sees("The message did not go back");
        shop.createQueue("orders/created", "{\"maxBytes\": 0, \"deadLetterQueue\": \"dead\"}");
        browser.click("Send all back");
        browser.sees("Send 1 message back");
        browser.agree();
        browser.sees("1 of 1 message went back");
        browser.sees("There is no message here");
    }

    @Test
    void anOperatorLooksInsideAndTheTenantSeesWhy(LocalCluster cluster, Tenant shop, @TempDir Path folder)
            throws Exception {
        shop.createQueue("orders/created");
        try (var client = shop.connect();
                var orders = client.publisher("orders")) {
            orders.publish("created", Message.of("order 4711")).get(30, TimeUnit.SECONDS);
            orders.publish("created", Message.of("order 12").withKey("Ada")).get(30, TimeUnit.SECONDS);
        }
        signInAsOperator(cluster.node(0));
        // What is no name must not get into a request.
        browser.go("tenant/../..%2F/%/" + shop.name() + "/queues/orders/created");
        browser.click("Look inside");
        browser.type("reason", "ticket 17");
        browser.enter();
        browser.otherTab();
        browser.sees("order 4711");
        browser.type("text", "ada");
        browser.enter();
        browser.sees("Found 1 in all 2 messages");
        assertThat(browser.text()).contains("order 12").doesNotContain("order 4711");
        assertThat(browser.download("Download", folder.resolve("orders-created.json")))
                .contains("order 12")
                .doesNotContain("order 4711");
        assertThat(browser.barriers()).isEmpty();
        browser.click("API keys");
        browser.sees("ticket 17");
        browser.click("History");
        browser.sees("make key " + shop.name() + ":operator-");
    }

    @Test
    void aSubscriptionOfAStreamIsMoved(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/history", "{\"form\": \"stream\", \"defaultSubscription\": \"audit\"}");
        try (var client = shop.connect();
                var orders = client.publisher("orders")) {
            orders.publish("history", Message.of("paid")).get(30, TimeUnit.SECONDS);
            var audit = client.receiver("orders/history");
            assertThat(audit.receive(1, 0).get(0).receipt().ack().get()).isTrue();
            signInAsOperator(cluster.node(0));
            browser.go("tenant/" + shop.name() + "/queues/orders/history");
            browser.click("Seek…");
            browser.sees("Move audit?");
            browser.agree();
            assertThat(audit.receive(1, 20_000).get(0).offset()).isEqualTo(1);
        }
    }

    @Test
    void aSubscriptionOfATopicIsSeenToFallBehindAndPurged(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/news", "{\"form\": \"topic\", \"subscriptions\": {\"billing\": \"orders.#\"}}");
        try (var client = shop.connect();
                var orders = client.publisher("orders")) {
            orders.publish("news", Message.of("paid").withKey("orders.eu.paid")).get(30, TimeUnit.SECONDS);
        }
        signInAsOperator(cluster.node(0));
        browser.go("tenant/" + shop.name() + "/queues/orders/news");
        browser.sees("orders.#");
        browser.click("Purge…");
        browser.sees("the purge drops 1 message");
        browser.press("billing");
        browser.agree();
        browser.sees("There is no message here.");
    }

    @Test
    void aGroupChangesItsStorage(LocalCluster cluster) throws Exception {
        LocalNode node = cluster.node(0);
        node.admin("PUT", "/v1/tenants/caps", "{\"groups\":[{\"name\":\"orders\",\"queues\":[{\"name\":\"new\"}]}]}");
        signInAsOperator(node);
        browser.go("tenant/caps/shards");
        browser.click("To memory…");
        browser.sees("Change the storage of caps/orders to memory?");
        browser.agree();
        browser.sees("To disk…");
        browser.go("tenant/caps/queues");
        browser.sees("orders/new");
        browser.sees("memory");
    }

    @Test
    void aChangeOfFormShowsWhatItDropsBeforeItIsForced(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/news", "{\"form\": \"topic\", \"subscriptions\": {\"audit\": \"#\"}}");
        signInAsOperator(cluster.node(0));
        browser.go("tenant/" + shop.name() + "/queues/orders/news");
        browser.click("Queue type: topic");
        browser.type("defaultSubscription", "main");
        browser.click("Change queue type…");
        browser.sees("subscription 'audit' is deleted");
        browser.press("orders/news");
        browser.agree();
        browser.sees("Queue type: work");
    }

    @Test
    void aKeyForClientsThatSignIsMadeAndRevokedWithTheOneThatMadeIt(LocalCluster cluster, Tenant shop)
            throws Exception {
        LocalNode node = cluster.node(0);
        shop.createQueue("orders/created");
        String keys = "/v1/tenants/" + shop.name() + "/keys";
        String boss = new JsonObject(node.admin(
                        "POST", keys, "{\"name\":\"boss\",\"permissions\":[\"manage:keys\",\"publish:*/*\"]}"))
                .getString("key");
        node.admin("DELETE", keys + "/test", "");
        signIn(node, shop.name(), boss);
        browser.sees("Sign out");
        browser.go("tenant/" + shop.name() + "/keys");
        browser.type("name", "sdk");
        browser.type("permissions", "publish:orders/*");
        browser.type("group", "orders");
        browser.click("Create API key");
        browser.sees("AWS_ACCESS_KEY_ID=SLQ");

        // The page is not loaded again, so it could remember the secret.
        browser.click("Sign out");
        browser.type("secret", node.adminToken());
        browser.enter();
        browser.sees("SLQ");
        assertThat(browser.text()).doesNotContain("AWS_SECRET_ACCESS_KEY");
        browser.click("Revoke…");
        browser.sees("Revoke boss?");
        browser.agree();
        browser.sees("Revoke sdk, too?");
        browser.agree();
        browser.sees("This tenant has no API key");
    }

    @Test
    void aWrongKeyIsToldAndARevokedOneIsSignedOut(LocalCluster cluster, Tenant shop) throws Exception {
        LocalNode node = cluster.node(0);
        signIn(node, shop.name(), "slk_wrong");
        browser.sees("tenant or key is not right");
        signIn(node, shop.name(), shop.key());
        browser.sees(shop.name() + " is not throttled");
        node.admin("DELETE", "/v1/tenants/" + shop.name() + "/keys/test", "");
        browser.sees("API key or admin token");
    }

    @Test
    void anOperatorSeesWhoIsConnectedAndWhatHoldsThemBack(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/created");
        CountDownLatch taken = new CountDownLatch(1);
        try (var client = shop.connect();
                var orders = client.publisher("orders");
                var consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
                    taken.countDown();
                    delivery.ack();
                })) {
            orders.publish("created", Message.of("order 4711")).get(30, TimeUnit.SECONDS);
            assertThat(taken.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(consumer).isNotNull();
            signInAsOperator(cluster.node(0));
            cluster.node(0).admin("POST", "/v1/tenants/" + shop.name() + "/keys/test/rotate", "{}");
            browser.go("connections");
            browser.click("Show the clients with an old secret");
            browser.sees("Only clients that use an old secret");
            browser.typeAndLeave("find", shop.name());
            browser.sees("orders/created");
            browser.click("Close…");
            browser.sees("are requeued at once");
            browser.click("Cancel");
        }
        browser.sees("No client matches");
    }

    @Test
    void anOperatorChangesALimitAndTheWeight(LocalCluster cluster, Tenant shop) throws Exception {
        signInAsOperator(cluster.node(0));
        browser.go("tenant/" + shop.name());
        browser.sees(shop.name() + " is not throttled");
        browser.click("Limits");
        browser.type("value", "1234");
        browser.enter();
        browser.sees("1,234/s");
        browser.type("weight", "7");
        browser.enter();
        browser.sees("plan unlimited and weight 7");
    }

    @Test
    void whatHappenedToATenantIsToldWithItsReason(LocalCluster cluster, Tenant shop) throws Exception {
        LocalNode node = cluster.node(0);
        shop.createQueue("orders/created", "{\"maxMessages\": 1, \"overflow\": \"drop-oldest\"}");
        try (var client = shop.connect();
                var orders = client.publisher("orders")) {
            orders.publish("created", Message.of("a")).get(30, TimeUnit.SECONDS);
            orders.publish("created", Message.of("b")).get(30, TimeUnit.SECONDS);
        }
        signIn(node, shop.name(), shop.key());
        browser.sees("orders/created is full and drops its oldest messages");
    }

    @Test
    void theOperatorSeesAndDeletesASessionWithItsQueue(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/created");
        ByteBuf frames = Unpooled.buffer();
        List.of(
                        new Connect(1, 1, 0, 60_000, shop.name(), shop.key(), "", new byte[0]),
                        new Claim(1, "orders", "<b>till 7", ClaimMode.RESUME, Claim.FOREVER, null),
                        Declare.make(2, "orders/replies", new LocalQueueSpec(true, false, 0, QueueOptions.DEFAULT, "")))
                .forEach(frame -> FrameEncoder.encode(frame, frames));
        URI node = URI.create("tcp://" + cluster.tcp().get(0));
        try (Socket client = new Socket(node.getHost(), node.getPort())) {
            client.getOutputStream().write(ByteBufUtil.getBytes(frames));
            signInAsOperator(cluster.node(0));
            browser.go("tenant/" + shop.name() + "/sessions");
            browser.sees("<b>till 7");
            browser.sees("replies");
            assertThat(browser.barriers()).isEmpty();
            browser.fitsAPhone("sessions");
            browser.click("replies");
            browser.sees("A client created this temporary queue");
            browser.sees("There is no message here");
            browser.fitsAPhone("local-queue");
            browser.click("Sessions");
            browser.click("Delete session…");
            browser.agree();
            browser.sees("0 in this group");
        }
    }

    @Test
    void aTenantSeesTheLagOfAConsumerGroup(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("kafka/orders", "{\"form\": \"stream\"}");
        try (var orders = shop.connect().publisher("kafka")) {
            for (int i = 0; i < 5; i++) {
                orders.publish("orders", Message.of("a")).get(30, TimeUnit.SECONDS);
            }
        }
        String id = "<b>billing/eu?a=1&b#50%+";
        KafkaCommit.send(cluster.node(0), shop, id, "orders", 2);
        KafkaCommit.send(cluster.node(0), shop, "x".repeat(200), "orders", 5);
        signIn(cluster.node(0), shop.name(), shop.key());
        browser.click("Consumer groups");
        browser.sees(id + " busy orders none 3 0");
        browser.fitsAPhone("consumer-groups");
        browser.click(id);
        browser.sees("orders 0 2 5 3 0");
        assertThat(browser.barriers()).isEmpty();
        browser.fitsAPhone("consumer-group");
        assertThat(browser.text()).doesNotContain("Reset offsets");
        browser.click("Sessions");
        browser.sees("That includes its consumer groups.");
        assertThat(browser.text()).doesNotContain("Delete session");
    }

    @Test
    void aTenantResetsOffsetsAfterAPreview(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("kafka/orders", "{\"form\": \"stream\"}");
        try (var orders = shop.connect().publisher("kafka")) {
            for (int i = 0; i < 5; i++) {
                orders.publish("orders", Message.of("a")).get(30, TimeUnit.SECONDS);
            }
        }
        KafkaCommit.send(cluster.node(0), shop, "<b>billing", "orders", 2);
        signIn(cluster.node(0), shop.name(), shop.managingKey());
        browser.click("Consumer groups");
        browser.click("<b>billing");
        browser.click("Reset offsets…");
        browser.type("to", "yesterday");
        browser.enter();
        browser.sees("must be earliest, latest");

        browser.type("to", "latest");
        browser.enter();
        browser.sees("The reset skips up to 3 messages.");
        browser.seesFirst("dialog td", "orders", "0", "2", "5", "0");
        browser.sees("orders 0 2 5 3 0");
        assertThat(browser.barriers()).isEmpty();
        browser.fitsAPhone("reset-offsets");
        browser.agree();
        browser.sees("orders 0 5 5 0 0");
    }

    @Test
    void aTenantSeesTheNumberOfMembersOfARocketMqGroup(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("kafka/orders", "{\"form\": \"stream\"}");
        String reset = "{\"id\": \"%ROCKETMQ%g\", \"topic\": \"orders\", \"to\": \"latest\", \"create\": true}";
        cluster.node(0).admin("POST", "/v1/tenants/" + shop.name() + "/groups/kafka/consumer-groups/reset", reset);
        signIn(cluster.node(0), shop.name(), shop.key());
        browser.click("Consumer groups");
        browser.click("%ROCKETMQ%g");
        browser.sees("This consumer group has 0 members.");
        assertThat(browser.text()).doesNotContain("State");
    }

    @Test
    void aTenantAbortsATransaction(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("kafka/orders", "{\"form\": \"stream\"}");
        String id = "<b>billing/eu?a=1&b#50%+" + "x".repeat(100);
        KafkaCommit.leaveOpen(cluster.node(0), shop, id, "orders");

        signIn(cluster.node(0), shop.name(), shop.managingKey());
        browser.go("tenant/" + shop.name() + "/queues/kafka/orders");
        browser.click("a transaction");
        browser.sees(id);
        browser.sees("orders: 0");
        assertThat(browser.barriers()).isEmpty();
        browser.fitsAPhone("transactions");
        browser.click("Abort…");
        browser.sees("Abort the transaction?");
        browser.agree();
        browser.sees("no unfinished Kafka transaction");
    }

    @Sampled(oneIn = 2)
    @ParameterizedTest
    @ValueSource(strings = {"light", "dark"})
    void everyPageCanBeUsedByPeopleWithADisability(String scheme, LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/dead");
        shop.createQueue("orders/created", "{\"deadLetterQueue\": \"dead\"}");
        signInAsOperator(cluster.node(0));
        String tenant = "tenant/" + shop.name();
        Map<String, String> pages = Map.ofEntries(
                Map.entry("now", "Recent events"),
                Map.entry("tenants", "Created"),
                Map.entry("new", "Create tenant"),
                Map.entry(tenant, "Stored"),
                Map.entry(tenant + "/queues", "orders/created"),
                Map.entry(tenant + "/queues/orders/dead", "There is no message here"),
                Map.entry(tenant + "/connections", "No client is connected"),
                Map.entry(tenant + "/limits", "publish.messagesPerSecond"),
                Map.entry(tenant + "/keys", "Permissions"),
                Map.entry(tenant + "/shards", "Queue group"),
                Map.entry("queues", "Dead-lettered"),
                Map.entry("connections", "Connections"),
                Map.entry("cluster", "Shards"),
                Map.entry("plans", "unlimited"),
                Map.entry("history", "What people changed"));
        browser.colours(scheme);
        for (Map.Entry<String, String> page : pages.entrySet()) {
            browser.go(page.getKey());
            browser.sees(page.getValue());
            assertThat(browser.barriers()).as(page.getKey() + " in " + scheme).isEmpty();
        }
    }

    @Test
    void theClusterPageShowsTheLoadInTheChosenTheme(LocalCluster cluster) throws Exception {
        browser.colours("light");
        signInAsOperator(cluster.node(0));
        browser.click("◐");
        signInAsOperator(cluster.node(0));
        browser.go("cluster");
        browser.sees("MB of ");
        browser.sees(" %");
        assertThat(browser.first("html").getCssValue("color-scheme")).isEqualTo("dark");
        assertThat(browser.barriers()).isEmpty();
        browser.click("◐");
        assertThat(browser.first("html").getCssValue("color-scheme")).isEqualTo("light dark");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aTenantIsFoundAndOpenedWithTheKeyboardAlone(LocalCluster cluster, Tenant shop) throws Exception {
        signInAsOperator(cluster.node(0));
        browser.press("gt");
        browser.sees("New tenant…");
        browser.press("/");
        browser.press(shop.name());
        browser.press(Keys.ENTER);
        browser.sees("plan unlimited");
        browser.press("?");
        browser.sees("next and previous row");
        browser.press(Keys.ESCAPE);
        browser.press("gh");
        browser.sees("What people changed");
    }

    @Nested
    class OwnNode {
        @RegisterExtension
        static final SluiceExtension OWN = SluiceExtension.nodes(1, "--log-shards", "2");

        @Test
        void aGroupIsMovedToAnotherShard() throws Exception {
            LocalNode node = OWN.cluster().node(0);
            node.admin("PUT", "/v1/tenants/hats", "{\"groups\":[{\"name\":\"orders\"}]}");
            signInAsOperator(node);
            browser.go("tenant/hats/shards");
            browser.click("Move…");
            browser.sees("Move hats/orders to shard 1?");
            browser.agree();
            browser.sees("to shard 0");

            browser.click("Dedicate a shard…");
            browser.sees("general → dedicated to hats");
            browser.agree();
            browser.sees("dedicated shard 0 on");
        }

        @Test
        void aNodeThatIsGoneIsToldUntilItIsBack() throws Exception {
            signInAsOperator(OWN.cluster().node(0));
            browser.sees("live");
            OWN.cluster().stop(0);
            browser.sees("no connection, trying again");
            browser.sees("The node does not respond.");
            OWN.cluster().start(0);
            browser.sees("live");
        }
    }
}
