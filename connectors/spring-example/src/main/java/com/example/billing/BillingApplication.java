package com.example.billing;

import io.sluice.spring.SluiceListener;
import io.sluice.spring.SluiceTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Sends a bill for each order. It takes {@code sluice.url} from the variable {@code SLUICE_URL}. */
@SpringBootApplication
public class BillingApplication {
    private final SluiceTemplate sluice;

    BillingApplication(SluiceTemplate sluice) {
        this.sluice = sluice;
    }

    public static void main(String[] args) {
        SpringApplication.run(BillingApplication.class, args);
    }

    @SluiceListener(value = "${billing.orders:orders/created}", concurrency = 4)
    void bill(String order) {
        if (order.isBlank()) {
            throw new IllegalArgumentException("the order is empty");
        }
        sluice.send("orders/bills", "bill for " + order);
    }
}
