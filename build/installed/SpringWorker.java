import io.sluice.spring.SluiceListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.messaging.handler.annotation.SendTo;

/** Answers each order with a bill. The starter has to bring Jackson and Spring's annotations for it. */
@EnableAutoConfiguration
public class SpringWorker {
    record Order(int id) {}

    record Bill(int order) {}

    public static void main(String[] args) {
        SpringApplication.run(SpringWorker.class, args);
    }

    @SluiceListener("orders/spring")
    @SendTo("orders/java")
    Bill bill(Order order) {
        return new Bill(order.id());
    }
}
