package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@ExtendWith(SluiceExtension.class)
class PartitionsPageIT {
    @RegisterExtension
    static final Browser browser = new Browser();

    @Test
    void partitionsAreSetShownAndAdded(LocalCluster cluster, Tenant shop) throws Exception {
        browser.open(cluster.node(0).http() + "/console/");
        browser.type("tenant", shop.name());
        browser.type("secret", shop.managingKey());
        browser.enter();
        browser.click("Queues");
        browser.click("New queue");
        browser.type("group", "orders");
        browser.type("name", "dead");
        browser.type("partitions", "4");
        browser.click("Create queue");
        browser.sees("4 partitions");

        shop.createQueue(
                "orders/created",
                "{\"partitions\":3,\"orderByKey\":true,\"maxMessages\":120,"
                        + "\"overflow\":\"dead-letter\",\"deadLetterQueue\":\"dead\"}");
        var publisher = shop.connect().publisher("orders~2");
        IntStream.range(0, 120)
                .mapToObj(i -> publisher.publish("created", Message.of("order " + i)))
                .toList()
                .forEach(CompletableFuture::join);
        publisher.publish("created", Message.of("one too many")).join();
        browser.open(cluster.node(0).http() + "/console/");
        browser.click("Queues");
        browser.sees("2 is hot");
        browser.fitsAPhone("partitioned-queues");
        browser.click("orders/created");
        browser.sees("Partition 2 has 100 %");
        browser.click("Partition 1");
        browser.sees("There is no message here");
        browser.fitsAPhone("partitions");
        assertThat(browser.barriers()).isEmpty();

        browser.click("Settings");
        browser.type("partitions", "4");
        browser.click("Save settings");
        browser.sees("their order breaks once");
        browser.press("orders/created");
        browser.agree();
        browser.sees("Partition 3");

        browser.go("tenant/" + shop.name() + "/queues/orders/dead");
        browser.click("Discard");
        browser.agree();
        browser.sees("There is no message here");
    }
}
