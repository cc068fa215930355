package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.sluice.client.ClientOptions;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith({SluiceExtension.class, VertxExtension.class})
class BillingVerticleIT {
    @Test
    @Timeout(120_000)
    void anOrderWaitsUntilBillingIsDeployed(Tenant shop, Vertx vertx, VertxTestContext test) throws IOException {
        shop.createQueue("shop/orders");
        shop.createQueue("shop/invoices");
        ClientOptions options = shop.options().build();
        vertx.eventBus()
                .<JsonObject>consumer(
                        "invoices",
                        invoice -> test.verify(() -> {
                            invoice.reply(null);
                            assertEquals(JsonObject.of("order", 4711, "totalCents", 750), invoice.body());
                            test.completeNow();
                        }));

        JsonObject order = JsonObject.of("id", 4711, "count", 3, "priceCents", 250);
        vertx.deployVerticle(new ShopVerticle(options))
                .compose(deployed -> vertx.eventBus().request("orders", order))
                .compose(onDisk -> vertx.deployVerticle(new BillingVerticle(options)))
                .onFailure(test::failNow);
    }
}
