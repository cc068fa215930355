package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A key gets another secret while clients use it. */
@Timeout(180)
class KeyRotationIT {
    private static final String QUEUE = "orders/created";

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private final TestNode node = new TestNode(sluice);

    private String rotate(String tenant, long oldValidMs) throws IOException {
        String body = new JsonObject().put("oldValidMs", oldValidMs).encode();
        return new JsonObject(node.local().admin("POST", "/v1/tenants/" + tenant + "/keys/app/rotate", body))
                .getString("key");
    }

    private boolean logsIn(String tenant, String secret) {
        try (SluiceClient client = node.connect(tenant, secret)) {
            return true;
        } catch (SluiceException e) {
            if (e.code() == ErrorCode.UNAUTHENTICATED) {
                return false;
            }
            throw e;
        }
    }

    private static Thread publishWhile(AtomicBoolean publishing, Publisher publisher, AtomicInteger published) {
        Thread load = new Thread(() -> {
            while (publishing.get()) {
                var unused = publisher.publish("created", Message.of("m" + published.incrementAndGet()));
                Sleep.ns(500_000, "the pace of the load");
            }
        });
        load.start();
        return load;
    }

    @Test
    void clientsMoveToTheNewSecretUnderLoadAndNothingIsLostOrDeliveredTwice() throws Exception {
        String first = node.onboard("acme", new JsonObject(), QUEUE);
        List<String> seen = new CopyOnWriteArrayList<>();
        AtomicInteger repeated = new AtomicInteger();
        Queue<Delivery> inHand = new ConcurrentLinkedQueue<>();
        AtomicBoolean holding = new AtomicBoolean(true);
        AtomicInteger published = new AtomicInteger();
        AtomicBoolean publishing = new AtomicBoolean(true);
        try (SluiceClient producing = node.connect("acme", first);
                SluiceClient consuming = node.connect("acme", first);
                Publisher publisher =
                        producing.publisher("orders", PublisherOptions.DEFAULT.withProducerName("orders-1"))) {
            consuming.consumer(QUEUE, ConsumerOptions.DEFAULT.withPrefetch(10_000, 0), delivery -> {
                seen.add(Inbox.text(delivery));
                repeated.addAndGet(delivery.deliveryCount() - 1);
                if (holding.get()) {
                    inHand.add(delivery);
                } else {
                    delivery.ack();
                }
            });
            Thread load = publishWhile(publishing, publisher, published);
            Eventually.holds(() -> inHand.size() >= 100, () -> "nothing is consumed");

            String second = rotate("acme", 3_600_000);
            producing.useKey(second);
            consuming.useKey(second);
            holding.set(false);
            node.local().admin("DELETE", "/v1/tenants/acme/keys/app/secrets/old", "");
            int moved = published.get();
            Eventually.holds(() -> seen.size() > moved + 100, () -> "the clients do not go on");
            inHand.forEach(Delivery::ack);

            publishing.set(false);
            load.join();
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
            node.awaitEmpty("acme", QUEUE);
        }
        assertThat(seen)
                .containsExactlyElementsOf(IntStream.rangeClosed(1, published.get())
                        .mapToObj(i -> "m" + i)
                        .toList());
        assertThat(repeated).hasValue(0);
        assertThat(logsIn("acme", first)).isFalse();
    }

    @Test
    void theEndOfTheOldSecretHoldsOverARestart() throws Exception {
        String first = node.onboard("acme", new JsonObject(), QUEUE);
        String second = rotate("acme", 3_600_000);
        // Its time comes while the node is down, or soon after.
        String brief = node.onboard("brief", new JsonObject(), QUEUE);
        String next = rotate("brief", 500);
        node.killAndRestart();
        assertThat(logsIn("acme", first)).isTrue();
        assertThat(logsIn("acme", second)).isTrue();
        assertThatThrownBy(() -> rotate("acme", 0)).hasMessageContaining("two valid secrets");
        Eventually.holds(() -> !logsIn("brief", brief), () -> "the old secret does not end");
        assertThat(logsIn("brief", next)).isTrue();
    }
}
