package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.impl.launcher.commands.VersionCommand;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SluiceExtension.class)
class Vertx4Test {
    @Test
    void aCompressedOrderTravelsFromAddressToAddress(Tenant shop) throws Exception {
        shop.createQueue("orders/created", "{\"orderByKey\": true}");
        Vertx vertx = Vertx.vertx();
        assertTrue(VersionCommand.getVersion().startsWith("4."), VersionCommand.getVersion());
        Promise<String> received = Promise.promise();
        vertx.eventBus().<String>consumer("warehouse", order -> {
            received.tryComplete(order.body());
            order.reply(null);
        });
        String order = "order 4711 ".repeat(1_000);
        Future<String> done = vertx.executeBlocking(() -> connect(vertx, shop))
                .compose(client -> vertx.eventBus().request("orders", order))
                .compose(stored -> received.future());
        assertEquals(order, done.toCompletionStage().toCompletableFuture().get(120, TimeUnit.SECONDS));
        vertx.close();
    }

    private static SluiceClient connect(Vertx vertx, Tenant shop) {
        SluiceClient client = shop.connect();
        Publisher orders = client.publisher(
                "orders", PublisherOptions.DEFAULT.withBlockWhenFull(false).withCompressAboveBytes(100));
        vertx.eventBus().<String>consumer("orders", order -> Future.fromCompletionStage(
                        orders.publish("created", Message.of(order.body())), vertx.getOrCreateContext())
                .onSuccess(confirm -> order.reply(confirm.sequence()))
                .onFailure(failure -> order.fail(1, failure.getMessage())));
        client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> vertx.eventBus()
                .request("warehouse", new String(delivery.body(), StandardCharsets.UTF_8))
                .onSuccess(reply -> delivery.ack())
                .onFailure(failure -> delivery.nack()));
        return client;
    }
}
