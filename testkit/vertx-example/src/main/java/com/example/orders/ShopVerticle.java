package com.example.orders;

import io.sluice.client.ClientOptions;
import io.sluice.client.VertxSluice;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Stores the orders that are sent to the address {@code orders}, and passes their invoices to {@code invoices}. */
public final class ShopVerticle extends VerticleBase {
    private final ClientOptions options;

    public ShopVerticle(ClientOptions options) {
        this.options = options;
    }

    @Override
    public Future<?> start() {
        return VertxSluice.connectAsync(vertx, options)
                .compose(sluice -> Future.all(
                        sluice.addressToQueue("orders", "shop/orders"),
                        sluice.queueToAddress("shop/invoices", "invoices")));
    }
}
