import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.PreparedChecker.Verdict;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.protocol.SubscriptionMode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A program for the Java client of format 6. Its arguments: TCP address, HTTP address, tenant, key. */
public class Format6Program {
    public static void main(String[] args) throws Exception {
        try (SluiceClient client = SluiceClient.connect("sluice://" + args[2] + ":" + args[3] + "@" + args[0]);
                Publisher publisher = client.publisher("g")) {
            ConsumerOptions single = ConsumerOptions.DEFAULT
                    .withSubscription("billing")
                    .withDurable(true)
                    .withMode(SubscriptionMode.SINGLE);
            BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
            BlockingQueue<Boolean> activity = new LinkedBlockingQueue<>();
            Consumer first = client.consumer("g/log", single, Delivery::ack);
            client.consumer("g/log", single, deliveries::add).whenActiveChanges(activity::add);
            System.out.println("active " + activity.take());
            first.close();
            System.out.println("active " + activity.take());

            String id = publisher.schedule("log", Message.of("never"), Duration.ofHours(1)).get();
            System.out.println("scheduled " + client.listScheduled("g/log", "", 10).get().messages().size());
            System.out.println(client.cancel("g/log", id).get());
            publisher.schedule("log", Message.of("due"), Duration.ofMillis(1)).get();
            copy(deliveries.take(), publisher);

            id = publisher.prepare("log", Message.of("committed"), "shop").get();
            System.out.println(client.commit("g/log", id).get());
            copy(deliveries.take(), publisher);
            publisher.defer("log", Message.of("checked"), Deferral.prepared("left", "shop", 0)).get();
            client.checker("g", "shop", overdue -> Verdict.COMMIT);
            copy(deliveries.take(), publisher);
        }
    }

    private static void copy(Delivery delivery, Publisher publisher) throws Exception {
        publisher.publish("work", delivery.toMessage()).get();
        delivery.ack();
        System.out.println("copied " + new String(delivery.body(), StandardCharsets.UTF_8));
    }
}
