package io.sluice.systemtests;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A tenant whose workers turn orders into bills, with the two groups in shards of the test's choice. */
record Billing(String tenant, String key) {

    static final String ORDERS = "orders/created";
    static final String BILLS = "bills/open";

    /** With the orders in shard 0 and the bills in shard 1. */
    static Billing onboard(LocalNode node, String tenant) throws IOException {
        Billing billing = new Billing(tenant, TestNode.onboard(node, tenant, new JsonObject(), ORDERS, BILLS));
        billing.move(node, "orders", 0);
        billing.move(node, "bills", 1);
        return billing;
    }

    String path(String rest) {
        return "/v1/tenants/" + tenant + "/" + rest;
    }

    void move(LocalNode node, String group, int shard) {
        TestNode.move(node, tenant, group, shard);
    }

    static void order(SluiceClient client, int count) {
        try (Publisher orders = client.publisher("orders")) {
            IntStream.range(0, count)
                    .mapToObj(i -> orders.publish("created", Message.of("" + i)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    static Transaction bill(SluiceClient client, Delivery order) {
        return client.transaction()
                .ack(order)
                .publish(BILLS, Message.of("bill " + new String(order.body(), StandardCharsets.UTF_8)));
    }

    static List<String> expected(int count) {
        return IntStream.range(0, count).mapToObj(i -> "bill " + i).toList();
    }

    /** Takes all bills, up to a marker that follows them through the outbox. */
    static List<String> drain(SluiceClient client) {
        List<String> bills = Collections.synchronizedList(new ArrayList<>());
        try (Publisher orders = client.publisher("orders")) {
            orders.transaction().publish(BILLS, Message.of("end")).commit().join();
        }
        Consumer reader = client.consumer(
                BILLS,
                ConsumerOptions.DEFAULT.withAutoAck(true),
                bill -> bills.add(new String(bill.body(), StandardCharsets.UTF_8)));
        Eventually.holds(() -> bills.remove("end"), () -> "no marker after " + bills.size() + " bills");
        reader.close();
        return bills;
    }
}
