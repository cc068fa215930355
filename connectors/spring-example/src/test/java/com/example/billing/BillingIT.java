package com.example.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.spring.SluiceTemplate;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** The test kit starts a node. The context is closed with the class, while that node still runs. */
@ExtendWith(SluiceExtension.class)
@SpringBootTest
@DirtiesContext
@Timeout(120)
class BillingIT {
    private static Tenant shop;

    @Autowired
    private SluiceTemplate template;

    @Autowired
    private SluiceClient client;

    @Autowired
    private HealthIndicator sluiceHealthIndicator;

    @BeforeAll
    static void createQueues(Tenant tenant) throws IOException {
        shop = tenant;
        shop.createQueue("orders/bills");
        shop.createQueue("orders/dead");
        shop.createQueue("orders/created", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"dead\"}");
    }

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("sluice.url", () -> shop.url());
    }

    @Test
    void billsOrdersAndIsHealthyUntilItsQueueIsGone(LocalCluster nodes) throws Exception {
        template.send("orders/created", " ");
        template.send("orders/created", "order 4711");

        assertEquals("bill for order 4711", next("orders/bills"));
        assertEquals(" ", next("orders/dead"));
        assertEquals(Status.UP, sluiceHealthIndicator.health().getStatus());

        nodes.node(0).admin("DELETE", "/v1/tenants/" + shop.name() + "/groups/orders/queues/created", "");
        while (!Status.DOWN.equals(sluiceHealthIndicator.health().getStatus())) {
            Thread.sleep(20);
        }
    }

    private String next(String queue) {
        ReceivedMessage message = client.receiver(queue).receive(1, 60_000).get(0);
        return new String(message.body(), StandardCharsets.UTF_8);
    }
}
