package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every change of form on a real node while clients work, and the dry run and force that guard it. */
@Timeout(180)
class RedeployIT {

    private static final String QUEUE = "jobs/mail";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    private static JsonObject change(String tenant, String query, String options) throws IOException {
        return new JsonObject(
                node.local().admin("PATCH", TestNode.path(tenant, QUEUE) + query, options.replace('\'', '"')));
    }

    /** Each message has a key of its own, so that a state queue drops none. */
    private static void publish(Publisher publisher, AtomicInteger published, int count) {
        IntStream.range(0, count)
                .mapToObj(any -> "m" + published.getAndIncrement())
                .map(text -> publisher.publish("mail", Message.of(text).withKey(text)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @CsvSource({"in-place, topic stream work stream topic work", "through-state, state topic state stream state work"})
    void noChangeOfFormLosesAMessage(String name, String forms) throws Exception {
        String tenant = "redeploy-" + name;
        AtomicInteger published = new AtomicInteger();
        Map<String, Integer> received = new ConcurrentHashMap<>();
        AtomicBoolean running = new AtomicBoolean(true);
        try (SluiceClient client = node.connect(tenant, node.onboard(tenant, new JsonObject(), QUEUE));
                Publisher publisher = client.publisher("jobs")) {
            publish(publisher, published, 500);
            client.consumer(QUEUE, ConsumerOptions.DEFAULT, delivery -> {
                received.merge(Inbox.text(delivery), 1, Integer::sum);
                delivery.ack();
            });
            CompletableFuture<Void> producer = CompletableFuture.runAsync(
                    () -> {
                        while (running.get()) {
                            publish(publisher, published, 5);
                        }
                    },
                    task -> new Thread(task).start());
            try {
                for (String form : forms.split(" ")) {
                    assertThat(change(tenant, "?force=true", "{'form':'" + form + "'}")
                                    .getString("form"))
                            .isEqualTo(form);
                    String later = "m" + (published.get() + 20);
                    Eventually.holds(
                            () -> producer.isDone() || received.containsKey(later),
                            () -> "nothing arrives in form " + form);
                }
            } finally {
                running.set(false);
            }
            producer.join();
            Eventually.holds(() -> received.size() == published.get(), () -> received.size() + " of " + published);
            node.awaitEmpty(tenant, QUEUE);
        }
        if (!forms.contains("state")) {
            assertThat(received.values()).containsOnly(1);
        }
    }

    @Test
    void aDryRunSaysThatTheRemainingSubscriptionLosesItsFilter() throws Exception {
        node.onboard("widened", new JsonObject(), "jobs/other");
        node.define("widened", QUEUE, JsonObject.of("form", "topic", "subscriptions", JsonObject.of("eu", "eu.#")));
        assertThat(change("widened", "?dryRun=true", "{'form':'work','defaultSubscription':'eu'}")
                        .encode())
                .contains("'eu' loses its filter");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "1|{}|{'form':'state'}|messages without a message key",
                "2|{}|{'form':'stream','maxMessages':2}|3 is over maxMessages=2",
                "3|{'form':'topic','subscriptions':{'audit':'#'}}|{'form':'work'}|'audit' is deleted with 3 messages",
                "4|{'form':'stream'}|{'form':'topic'}|history of about 3 messages",
                "5|{'form':'state'}|{'form':'topic'}|no durable subscription matches"
            })
    void aChangeThatDropsMessagesNeedsForce(int number, String before, String after, String loss) throws Exception {
        String tenant = "force-" + number;
        String key = node.onboard(tenant, new JsonObject(), "jobs/other");
        JsonObject options = new JsonObject(before.replace('\'', '"'));
        node.local()
                .admin(
                        "PUT",
                        TestNode.path(tenant, QUEUE),
                        (options.containsKey("subscriptions") ? options.put("defaultSubscription", "main") : options)
                                .encode());
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("jobs")) {
            publish(publisher, new AtomicInteger(), 3);
        }
        String form = options.getString("form", "work");

        JsonObject preview = change(tenant, "?dryRun=true", after);
        assertThat(preview.getJsonArray("consequences").encode()).contains(loss);
        assertThat(preview.getBoolean("needsForce")).isTrue();
        assertThatThrownBy(() -> change(tenant, "", after)).hasMessageContainingAll(loss, "force=true");
        assertThat(node.queue(tenant, QUEUE).getString("form")).isEqualTo(form);
        assertThat(change(tenant, "?force=true", after).getString("form")).isNotEqualTo(form);
    }
}
