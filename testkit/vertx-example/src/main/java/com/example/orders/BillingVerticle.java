package com.example.orders;

import io.sluice.client.ClientOptions;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;

/** Makes an invoice for each order. An order is acked when its invoice is on disk. */
public final class BillingVerticle extends VerticleBase {
    private final ClientOptions options;

    public BillingVerticle(ClientOptions options) {
        this.options = options;
    }

    @Override
    public Future<?> start() {
        return VertxSluice.connectAsync(vertx, options)
                .compose(sluice -> sluice.<JsonObject>publisher("shop/invoices")
                        .compose(invoices -> sluice.consumer("shop/orders")
                                .onSuccess(orders -> orders.process(order -> bill(order, invoices)))));
    }

    private static Future<Void> bill(VertxDelivery message, VertxPublisher<JsonObject> invoices) {
        JsonObject order = message.bodyAsJsonObject();
        long cents = order.getLong("count") * order.getLong("priceCents");
        return invoices.write(JsonObject.of("order", order.getValue("id"), "totalCents", cents));
    }
}
