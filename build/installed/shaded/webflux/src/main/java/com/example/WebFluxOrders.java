package com.example;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.spring.SluiceListener;
import io.sluice.spring.SluiceTemplate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Publishes each order that is posted, and prints it when it is delivered. Its JSON has names in snake case. */
@SpringBootApplication
@RestController
public class WebFluxOrders {
    private final SluiceTemplate template;

    record Order(int orderId) {}

    /** Only Jackson 2 knows this annotation. */
    @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
    record Bill(int billId) {}

    WebFluxOrders(SluiceTemplate template, SluiceClient client) {
        this.template = template;
        byte[] bill = new SluiceTemplate(client, Duration.ofSeconds(1)).convert(new Bill(1)).body();
        System.out.println("own template writes " + new String(bill, StandardCharsets.UTF_8));
    }

    public static void main(String[] args) {
        SpringApplication.run(WebFluxOrders.class, args);
    }

    @PostMapping("/orders")
    Mono<String> post(@RequestBody Order order) {
        return Mono.fromFuture(() -> template.sendAsync("orders/webflux", template.convert(order)))
                .subscribeOn(Schedulers.boundedElastic())
                .thenReturn("stored");
    }

    @SluiceListener("orders/webflux")
    void handle(Order order, Delivery delivery) {
        System.out.println("handling " + new String(delivery.body(), StandardCharsets.UTF_8) + " as " + order);
    }
}
