package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A team routes, searches and undoes in the console, and each role sees only its own buttons. */
@ExtendWith(SluiceExtension.class)
class SelfServiceIT {
    private static final String ALIAS = "<i>celery@host";
    private static final String QUEUE = MappedNames.queue(ALIAS);

    @RegisterExtension
    static final Browser browser = new Browser();

    private LocalNode node;
    private Tenant shop;

    @BeforeEach
    void makeQueue(LocalCluster cluster, Tenant tenant) throws Exception {
        node = cluster.node(0);
        shop = tenant;
        shop.createQueue("amqp/" + QUEUE, JsonObject.of("alias", ALIAS).encode());
    }

    private JsonObject post(String path, String body) throws Exception {
        return new JsonObject(node.admin("POST", "/v1/tenants/" + shop.name() + path, body.replace('\'', '"')));
    }

    private void signIn(String key) {
        browser.open(node.http() + "/console/");
        browser.type("tenant", shop.name());
        browser.type("secret", key);
        browser.enter();
    }

    private void publish(int count) {
        var publisher = shop.connect().publisher("amqp");
        IntStream.range(0, count)
                .mapToObj(i ->
                        publisher.publish(QUEUE, Message.of("<b>order " + i).withKey("k" + i)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void anExchangeIsMadeBoundAndTried() throws Exception {
        signIn(shop.managingKey());
        browser.click("Exchanges");
        browser.click("New exchange");
        browser.type("name", "<b>events");
        browser.first("option[value=topic]").click();
        browser.click("Create exchange");
        browser.sees("<b>events topic");
        browser.click("New binding");
        browser.type("source", "<b>events");
        browser.type("destination", ALIAS);
        browser.type("key", "007.*");
        browser.enter();
        browser.sees("Unbind…");
        browser.type("exchange", "<b>events");
        browser.type("routingKey", "7.paid");
        browser.enter();
        browser.sees("reaches no queue");
        browser.type("routingKey", "007.paid");
        browser.enter();
        browser.sees("Nothing was published.\n" + ALIAS);
        browser.fitsAPhone("exchanges");
        assertThat(browser.barriers()).isEmpty();
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aQueueIsFoundByItsClientsNameAndSearchedToItsEnd() throws Exception {
        publish(600);
        signIn(shop.key());
        browser.sees(ALIAS + " is stuck with 600 messages");
        browser.go("tenant/" + shop.name() + "/queues?find=y@h");
        browser.sees("Take a message");
        browser.click("amqp/" + ALIAS);
        browser.sees("<b>order 0");
        browser.type("text", "ORDER 5");
        browser.enter();
        browser.sees("Found 100 in 589 of about 600");
        browser.click("Continue");
        browser.sees("Found 111 in all 600");
        browser.type("key", "k599");
        browser.enter();
        browser.sees("Found 1 in all 600");
        browser.sees("<b>order 599");
        browser.fitsAPhone("search");
    }

    @Test
    void dropsAreCountedFirstAndADeletionIsUndone() throws Exception {
        publish(57);
        signIn(shop.managingKey());
        browser.click("Policies");
        browser.type("name", "short");
        browser.type("pattern", "celery@");
        browser.type("definition", "max-length=100");
        browser.click("Save policy");
        browser.agree();
        browser.click("Edit");
        browser.fitsAPhone("policies");
        browser.type("definition", "max-length=10");
        browser.click("Save policy");
        browser.sees("Type short to continue");
        assertThat(browser.first("dialog .bad").getText()).contains("47");
        browser.click("Cancel");

        browser.click("Queues");
        browser.click("amqp/" + ALIAS);
        browser.sees("Policy short");
        browser.click("Delete queue");
        assertThat(browser.first("dialog li .bad").getText()).contains("57");
        browser.fitsAPhone("delete");
        browser.press("amqp/" + ALIAS);
        browser.agree();
        browser.sees("Soft-deleted items");
        browser.sees("amqp/" + ALIAS + " 57");
        browser.fitsAPhone("deleted");
        browser.click("Undelete…");
        browser.agree();
        browser.click("amqp/" + ALIAS);
        browser.sees("<b>order 0");
        undeleteAKeyAndMergeAQueue();
    }

    private void undeleteAKeyAndMergeAQueue() throws Exception {
        node.admin("DELETE", "/v1/tenants/" + shop.name() + "/groups/amqp/queues/" + QUEUE, "");
        shop.createQueue("amqp/" + QUEUE, JsonObject.of("alias", ALIAS).encode());
        post("/keys", "{'name':'pruned','permissions':['publish:amqp/x']}");
        node.admin("DELETE", "/v1/tenants/" + shop.name() + "/keys/pruned?keep=true", "");
        String all = "['manage:keys','publish:*/*','manage:*/*']";
        browser.click("Sign out");
        signIn(post("/keys", "{'name':'keeper','permissions':" + all + "}").getString("key"));
        browser.click("Queues");
        browser.sees("key pruned");
        browser.click("Undelete…");
        browser.agree();
        browser.sees("The API key pruned is undeleted");
        browser.click("Undelete…");
        browser.click("Or merge");
        browser.fitsAPhone("merge");
        browser.agree();
        browser.sees("is merged into");
    }

    @Test
    void messagesThatComeDuringTheQuestionAreAskedAboutAgain() throws Exception {
        signIn(shop.managingKey());
        browser.click("Queues");
        browser.click("amqp/" + ALIAS);
        browser.click("Purge queue");
        browser.sees("to continue");
        publish(57);
        browser.press("amqp/" + ALIAS);
        browser.agree();
        assertThat(browser.first("dialog li .bad").getText()).contains("57");
    }

    @Test
    void aKeyFindsDeviceKeysAndIsOfferedOnlyWhatItMayDo() throws Exception {
        post("/device-keys", "{'names':['door-1','meter-7'],'permissions':['publish:*/*']}");
        signIn(post("/keys", "{'name':'fleet','permissions':['manage:keys','publish:*/*']}")
                .getString("key"));
        browser.click("Queues");
        browser.sees(ALIAS);
        assertThat(browser.buttons()).containsExactly("Send");
        browser.go("tenant/" + shop.name() + "/keys?find=met");
        browser.sees("meter-7");
        assertThat(browser.text()).doesNotContain("door-1");
        assertThat(browser.buttons()).filteredOn("Revoke…"::equals).hasSize(2);
        browser.fitsAPhone("keys");
    }

    @Test
    void anOperatorHoldsExpiryAsATenantResumes() throws Exception {
        shop.connect()
                .publisher("amqp")
                .publish(QUEUE, Message.of("x").withTtlMs(3_600_000))
                .join();
        post("/suspend", "");
        browser.open(node.http() + "/console/#token=" + node.adminToken());
        browser.sees("Sign out");
        browser.go("tenant/" + shop.name());
        browser.click("Resume");
        browser.click("Hold expiry");
        browser.fitsAPhone("resume");
        browser.agree();
        browser.sees("Suspend…");
        assertThat(node.admin("GET", "/v1/tenants/" + shop.name() + "/expiry", ""))
                .contains("\"heldQueues\":1");
    }

    @Test
    void aViewerIsOfferedNoChange() throws Exception {
        String made = node.admin(
                "POST",
                "/v1/operators",
                JsonObject.of("name", shop.name(), "role", "viewer").encode());
        browser.open(node.http() + "/console/#token=" + new JsonObject(made).getString("token"));
        browser.sees("Sign out");
        for (String page : List.of(
                "now|Recent events",
                "tenants|Weight",
                "/connections|No client",
                "/|Recent events",
                "plans|storageBytes",
                "cluster|On disk",
                "new|needs the role",
                "queues?find=celery@|" + ALIAS,
                "/limits|In use",
                "/queues|" + ALIAS,
                "/queues/amqp/" + QUEUE + "|no message here",
                "/shards|Placement:",
                "/exchanges|No bindings",
                "/policies|no policy",
                "/sharing|offers no stream",
                "/keys|Device keys")) {
            String[] parts = page.split("\\|", 2);
            browser.go((page.startsWith("/") ? "tenant/" + shop.name() : "") + parts[0]);
            browser.sees(parts[1]);
            assertThat(browser.buttons()).as(page).allMatch(name -> name.matches("Trace|Show route|Show \\d+ more"));
            browser.fitsAPhone("viewer-" + parts[0].replaceAll("\\W", ""));
        }
        assertThat(browser.complaints()).isEmpty();
        node.admin("DELETE", "/v1/operators/" + shop.name(), "");
    }

    @Test
    void anOperatorUndeletesAGroupErasesAQueueAndIsToldWhatATenantHolds() throws Exception {
        publish(3);
        shop.createQueue("old/q");
        node.admin("DELETE", "/v1/tenants/" + shop.name() + "/groups/old/queues/q", "");
        node.admin("DELETE", "/v1/tenants/" + shop.name() + "/groups/amqp", "");
        browser.open(node.http() + "/console/#token=" + node.adminToken());
        browser.sees("Sign out");

        browser.go("tenant/" + shop.name() + "/queues");
        browser.click("Undelete…");
        browser.fitsAPhone("undelete-group");
        browser.agree();
        browser.sees("group amqp is undeleted");
        browser.click("Erase…");
        browser.sees("Erase old/q?");
        browser.fitsAPhone("erase");
        browser.press("erase");
        browser.agree();
        browser.go("tenant/" + shop.name() + "/history");
        browser.sees("undelete group");
        browser.sees("erase deleted");
        browser.fitsAPhone("history");
        browser.click("Delete tenant");
        assertThat(browser.first("dialog li .bad").getText()).contains("3 messages");
        assertThat(browser.first("dialog p .bad").getText()).contains("is in use");
        browser.fitsAPhone("delete-tenant");
        assertThat(node.admin("GET", "/v1/tenants/" + shop.name() + "/deleted", ""))
                .doesNotContain("old");
    }
}
