package com.example;

import io.quarkus.runtime.Startup;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;

/** Publishes each order that is posted, and prints it when it is delivered. */
@Startup
@Path("/orders")
public class QuarkusOrders {
    private SluiceClient client;
    private Publisher orders;

    @PostConstruct
    void connect() {
        client = SluiceClient.connect(System.getenv("SLUICE_URL"));
        orders = client.publisher("orders", PublisherOptions.DEFAULT.withBlockWhenFull(false));
        client.consumer(
                "orders/quarkus",
                ConsumerOptions.DEFAULT.withAutoAck(true),
                order -> System.out.println("handling " + new String(order.body(), StandardCharsets.UTF_8)));
    }

    @POST
    @NonBlocking
    public CompletionStage<String> post(String order) {
        return orders.publish("quarkus", Message.of(order)).thenApply(confirm -> "stored");
    }

    @PreDestroy
    void close() {
        client.close();
    }
}
