import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;

/** A program for the Java client of format 4. Its arguments: TCP address, HTTP address, tenant, key. */
public class Format4Program {
    public static void main(String[] args) throws InterruptedException {
        try (SluiceClient client = SluiceClient.connect("sluice://" + args[2] + ":" + args[3] + "@" + args[0])) {
            List<String> keys = List.of("a", "b", "c", "d");
            Publisher parts = client.publisher("parts");
            for (String round : List.of("1", "2")) {
                keys.forEach(key ->
                        parts.publish("orders", Message.of(round).withKey(key)).join());
            }

            Map<String, String> seen = new ConcurrentSkipListMap<>();
            CountDownLatch left = new CountDownLatch(2 * keys.size());
            client.listConsumer("parts/orders", ConsumerOptions.DEFAULT, 10, deliveries -> {
                for (Delivery one : deliveries) {
                    seen.merge(one.key() + " in " + one.partition() + ":", new String(one.body()), String::concat);
                    client.transaction()
                            .ack(one)
                            .publish("bills/open", Message.of(one.body()))
                            .commit()
                            .join();
                    left.countDown();
                }
            });
            left.await();
            seen.forEach((place, rounds) -> System.out.println(place + " " + rounds));
        }
    }
}
