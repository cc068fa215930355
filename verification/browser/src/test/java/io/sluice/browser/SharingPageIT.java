package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two teams share a stream, each in its own tab and with its own API key. */
@ExtendWith(SluiceExtension.class)
class SharingPageIT {
    private static final String FILTER = "<b>paid.*";
    private static final String TOO_LARGE = "x".repeat(2_000);

    @RegisterExtension
    static final Browser browser = new Browser();

    private LocalNode node;
    private Tenant shop;
    private Tenant billing;

    @Test
    void aStreamIsOfferedAcceptedUnblockedAndRevoked(LocalCluster cluster, Tenant owner, Tenant reader)
            throws Exception {
        node = cluster.node(0);
        shop = owner;
        billing = reader;
        prepare();
        browser.open(node.http() + "/console/");
        String permissions = "{'name':'sharing','permissions':['manage:keys','consume:*/*']}";
        signIn(shop, admin("POST", shop, "/keys", permissions).getString("key"));
        offer();
        String ownersTab = browser.openTab(node.http() + "/console/");
        signIn(billing, billing.managingKey());
        accept();
        // Retention removes the first message, and the third blocks the link.
        publish("order 4");

        // The link takes some seconds to count as stalled.
        String readersTab = browser.openTab(node.http() + "/console/");
        signIn(billing, billing.key());
        browser.sees("To skip a message, an API key needs the permission manage:inbox/orders");
        assertThat(browser.buttons()).isEmpty();
        browser.toTab(ownersTab);
        openQueueAndReturn("orders/events", "This stream is offered to " + billing.name() + " (stalled");
        browser.sees("stalled for");
        assertThat(browser.text()).doesNotContain("inbox", "refuses");
        browser.fitsAPhone("sharing-owner");

        seeOperatorsOverview();
        browser.toTab(readersTab);
        skip();
        browser.toTab(ownersTab);
        changeAndRevoke();
        seeIgnoredFilter();
        browser.toTab(readersTab);
        remove();
        assertThat(browser.complaints()).isEmpty();
    }

    private JsonObject admin(String method, Tenant tenant, String path, String body) throws IOException {
        return new JsonObject(node.admin(method, "/v1/tenants/" + tenant.name() + path, body.replace('\'', '"')));
    }

    private void prepare() throws IOException {
        shop.createQueue("orders/events", "{\"form\":\"stream\",\"maxMessages\":3}");
        shop.createQueue("orders/jobs");
        billing.createQueue("inbox/orders");
        billing.createQueue("inbox/topic", "{\"form\":\"topic\"}");
        admin("PATCH", billing, "", "{'limits':{'messageBytes':1000}}");
        publish(TOO_LARGE, "order 2", TOO_LARGE);
        var publisher = shop.connect().publisher("orders");
        for (int i = 0; i < 6; i++) {
            String queue = "unattended-" + i + (i == 0 ? "x".repeat(50) : "");
            shop.createQueue("orders/" + queue, "{\"partitions\":2}");
            publisher.publish(queue, Message.of("one")).join();
            publisher.publish(queue, Message.of("two")).join();
        }
    }

    private void publish(String... bodies) {
        var publisher = shop.connect().publisher("orders");
        for (String body : bodies) {
            publisher.publish("events", Message.of(body).withKey("<b>paid.1")).join();
        }
    }

    /** Other tests share the node, so their queues may be listed too. */
    private void seeOperatorsOverview() throws IOException {
        browser.openTab(node.http() + "/console/#token=" + node.adminToken());
        browser.sees(
                "The link of " + billing.name() + " from " + shop.name() + ":orders/events has copied nothing for");
        browser.first(".stalls button").click();
        browser.sees(shop.name() + "/orders/unattended-");
        assertThat(browser.texts(".stalls li a")).hasSizeGreaterThan(6).doesNotHaveDuplicates();
        assertThat(browser.texts(".finding.fine")).isEmpty();
        browser.fitsAPhone("overview-stalls");
        assertThat(browser.barriers()).isEmpty();
        browser.click("The link of " + billing.name());
        browser.sees("is stalled: the target refuses");
        browser.go("tenant/" + billing.name());
        browser.sees("1 stalled link: " + shop.name() + ":orders/events");
        assertThat(browser.texts(".finding.fine")).isEmpty();
        browser.fitsAPhone("tenant-stalls");
    }

    private void seeIgnoredFilter() throws IOException {
        admin("PUT", shop, "/offers/orders/events/nobody", "{'filter':'paid,refunded'}");
        browser.click("Overview");
        browser.click("1 setting");
        browser.sees("A comma matches only a comma");
        assertThat(browser.text()).contains("orders/events", "(operator)");
        browser.fitsAPhone("ignored-settings");
    }

    private void signIn(Tenant tenant, String key) {
        browser.type("tenant", tenant.name());
        browser.type("secret", key);
        browser.enter();
        browser.click("Sharing");
    }

    private void openQueueAndReturn(String queue, String text) {
        browser.click(queue);
        browser.sees(text);
        browser.click("Sharing");
    }

    private void offer() {
        browser.first("option[value='orders/events']").click();
        assertThat(browser.texts("#offer option")).containsExactly("Choose…", "orders/events");
        browser.type("to", billing.name());
        browser.type("filter", FILTER);
        browser.click("With history");
        browser.click("Save offer");
        browser.sees("whose keys match " + FILTER + ", also earlier ones");
        browser.agree();
        browser.sees("message keys " + FILTER + ", with history");
    }

    private void accept() throws IOException {
        browser.sees("message keys " + FILTER + ", with history");
        browser.first("option[value='inbox/topic']").click();
        browser.click("Accept offer");
        browser.sees("Warning: topic inbox/topic declares no subscription");
        browser.fitsAPhone("sharing-accept");
        browser.click("Cancel");
        browser.first("option[value='inbox/orders']").click();
        browser.click("Accept offer");
        browser.agree();
        browser.sees("into inbox/orders");
    }

    private void skip() throws IOException {
        browser.sees("is stalled: the target refuses the message at offset 3");
        browser.fitsAPhone("sharing-stalled");
        assertThat(browser.barriers()).isEmpty();
        browser.click("Skip offset 3 of partition 0");
        browser.agree();
        browser.sees("The message is skipped");
    }

    private void changeAndRevoke() {
        browser.click("Edit");
        assertThat(browser.barriers()).isEmpty();
        browser.type("filter", " ");
        browser.enter();
        browser.sees(FILTER + " → #");
        browser.agree();
        browser.sees("all messages, with history");
        browser.sees("running 0 2");
        browser.click("Revoke");
        browser.sees("has accepted it");
        browser.agree();
        browser.sees("This tenant offers no stream");
    }

    private void remove() throws IOException {
        browser.click("inbox/orders");
        browser.sees("This queue is fed by a link from " + shop.name() + ":orders/events (revoked)");
        browser.sees("order 2");
        browser.fitsAPhone("sharing-queue");
        browser.click("Overview");
        browser.sees("(1 offset)");
        browser.sees("or skip the message. (for ");
        browser.click("Sharing");
        browser.sees("is revoked: the offer was revoked");
        browser.click("Remove");
        browser.agree();
        browser.sees("This tenant has no link");
    }
}
