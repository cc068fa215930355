import io.sluice.client.SluiceException;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;

/** A program for the Java client of format 5. Its arguments: TCP address, HTTP address, tenant, key. */
public class Format5Program {
    public static void main(String[] args) {
        Vertx vertx = Vertx.vertx();
        try {
            VertxClient client = VertxSluice.connectAsync(vertx, "sluice://" + args[2] + ":" + args[3] + "@" + args[0])
                    .await();
            billAnOrder(vertx, client);
            client.consumer("parts/missing")
                    .map("subscribed")
                    .otherwise(failure -> "refused " + ((SluiceException) failure).code())
                    .andThen(outcome -> System.out.println(outcome.result()))
                    .await();
            client.close().await();
        } finally {
            vertx.close().await();
        }
    }

    /** The order goes from the event bus through a queue with partitions into another queue. */
    private static void billAnOrder(Vertx vertx, VertxClient client) {
        client.addressToQueue("orders", "parts/orders").await();
        vertx.eventBus().request("orders", JsonObject.of("id", 4711)).await();

        VertxPublisher<JsonObject> bills =
                client.<JsonObject>publisher("bills/open").await();
        VertxConsumer orders = client.consumer("parts/orders").await();
        Promise<String> billed = Promise.promise();
        orders.handler(order -> {
            if (order.deliveryCount() == 1) {
                order.nack(true, 0);
            } else {
                bills.write(order.bodyAsJsonObject())
                        .compose(confirmed -> order.ack())
                        .map("billed " + order.body() + " in delivery " + order.deliveryCount())
                        .onComplete(billed);
            }
        });
        System.out.println(billed.future().await());
    }
}
