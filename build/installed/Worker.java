import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import java.nio.charset.StandardCharsets;

/** Prints the messages of a queue, with the Java client alone. */
public final class Worker {
    public static void main(String[] args) {
        try (SluiceClient client = SluiceClient.connect(System.getenv("SLUICE_URL"))) {
            client.consumer(
                            args[0],
                            ConsumerOptions.DEFAULT.withAutoAck(true),
                            order -> System.out.println("handling " + new String(order.body(), StandardCharsets.UTF_8)))
                    .ended()
                    .join();
        }
    }
}
