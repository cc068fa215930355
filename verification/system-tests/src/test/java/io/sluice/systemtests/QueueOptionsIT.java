package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a queue does only if it is told to, and the way back of dead letters, through restarts. */
@Timeout(180)
class QueueOptionsIT {
    private static final String QUEUE = "orders/created";
    private static final String DEAD = "orders/dead";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    private static void publish(SluiceClient client, Message... messages) throws Exception {
        try (Publisher publisher = client.publisher("orders")) {
            for (Message message : messages) {
                publisher.publish("created", message).get(60, TimeUnit.SECONDS);
            }
        }
    }

    private static JsonObject change(String tenant, String what, JsonObject body) throws IOException {
        String path = TestNode.path(tenant, DEAD) + "/" + what;
        return new JsonObject(node.local().admin("POST", path, body.encode()));
    }

    @Test
    void aMessageWithAKnownIdIsConfirmedAndNotStoredAgain() throws Exception {
        String key = node.onboard("repeats", new JsonObject(), QUEUE);
        node.define("repeats", QUEUE, new JsonObject().put("dedupeHeader", "order"));
        try (SluiceClient client = node.connect("repeats", key)) {
            publish(
                    client,
                    Message.of("a").withHeader("order", "1"),
                    Message.of("again").withHeader("order", "1"));
        }
        node.killAndRestart();
        try (SluiceClient client = node.connect("repeats", key);
                Inbox inbox = Inbox.of(client, QUEUE)) {
            publish(
                    client,
                    Message.of("later 1").withHeader("order", "1"),
                    Message.of("later 2").withHeader("order", "2"));
            assertThat(inbox.take(2)).containsExactly("a", "later 2");
            node.awaitEmpty("repeats", QUEUE);
        }
    }

    @Test
    void customersTakeTurns() throws Exception {
        String key = node.onboard("turns", new JsonObject(), QUEUE);
        node.define("turns", QUEUE, new JsonObject().put("fairBy", "header:customer"));
        try (SluiceClient client = node.connect("turns", key)) {
            for (String body : List.of("globex 1", "globex 2", "globex 3", "initech 1", "initech 2")) {
                publish(client, Message.of(body).withHeader("customer", body.substring(0, body.indexOf(' '))));
            }
        }
        node.killAndRestart();
        try (SluiceClient client = node.connect("turns", key);
                Inbox inbox = Inbox.of(client, QUEUE, 1, 0)) {
            assertThat(inbox.take(5)).containsExactly("globex 1", "initech 1", "globex 2", "initech 2", "globex 3");
        }
    }

    @Test
    void customersOfABacklogTakeTurns() throws Exception {
        String key = node.onboard("backlog", new JsonObject(), QUEUE);
        try (SluiceClient client = node.connect("backlog", key)) {
            for (String body : List.of("a1", "a2", "a3", "b1")) {
                publish(client, Message.of(body).withHeader("customer", body.substring(0, 1)));
            }
            node.define("backlog", QUEUE, JsonObject.of("fairBy", "header:customer"));
            Eventually.holds(() -> !node.queue("backlog", QUEUE).containsKey("unsorted"), () -> "it is not sorted");
            try (Inbox inbox = Inbox.of(client, QUEUE, 1, 0)) {
                assertThat(inbox.take(4)).containsExactly("a1", "b1", "a2", "a3");
            }
        }
    }

    @Test
    void messagesOfAHigherPriorityGoFirst() throws Exception {
        String key = node.onboard("priorities", new JsonObject(), QUEUE);
        node.define("priorities", QUEUE, new JsonObject().put("priority", true).put("priorityAgeMs", 600_000));
        try (SluiceClient client = node.connect("priorities", key)) {
            publish(
                    client,
                    Message.of("low").withPriority(0),
                    Message.of("none"),
                    Message.of("high").withPriority(9));
            try (Inbox inbox = Inbox.of(client, QUEUE, 1, 0)) {
                assertThat(inbox.take(3)).containsExactly("high", "none", "low");
            }
        }
    }

    @Test
    void deadLettersGoBackThroughARestartOrAreDropped() throws Exception {
        String key = node.onboard("redrive", new JsonObject(), QUEUE, DEAD);
        node.define("redrive", QUEUE, new JsonObject().put("deadLetterQueue", "dead"));
        try (SluiceClient client = node.connect("redrive", key);
                Inbox inbox = Inbox.of(client, QUEUE)) {
            publish(client, Message.of("a"), Message.of("b"), Message.of("c"));
            for (int i = 0; i < 3; i++) {
                inbox.next().nack(false, 0);
            }
            node.awaitHeld("redrive", DEAD, 3);
        }
        assertThat(change("redrive", "redrive", new JsonObject().put("messagesPerSecond", 1)))
                .isEqualTo(new JsonObject().put("queue", DEAD).putNull("to").put("messages", 3));
        node.killAndRestart();

        try (SluiceClient client = node.connect("redrive", key);
                Inbox inbox = Inbox.of(client, QUEUE)) {
            assertThat(inbox.take(2)).containsExactly("a", "b");
            inbox.next().nack(false, 0);
            try (Inbox dead = Inbox.of(client, DEAD)) {
                DeadLetter origin = dead.next().deadLetter();
                assertThat(origin.queue()).isEqualTo("created");
                assertThat(origin.reason()).isEqualTo(DeadLetterReason.DISCARDED);
            }
        }
        JsonObject redrive = node.queue("redrive", DEAD).getJsonObject("redrive");
        assertThat(redrive.getInteger("moved")).isEqualTo(3);
        assertThat(redrive.getBoolean("running")).isFalse();

        Eventually.holds(() -> !positions("redrive").isEmpty(), () -> "the dead letter does not come back");
        JsonObject discard = new JsonObject().put("positions", positions("redrive"));
        assertThat(change("redrive", "discard", discard).getInteger("discarded"))
                .isEqualTo(1);
        node.awaitEmpty("redrive", DEAD);
    }

    /** Of the dead letters that no consumer has. */
    private static JsonArray positions(String tenant) throws IOException {
        String page = node.local().admin("GET", TestNode.path(tenant, DEAD) + "/messages?state=ready", "");
        JsonArray positions = new JsonArray();
        for (Object message : new JsonObject(page).getJsonArray("messages")) {
            positions.add(((JsonObject) message).getLong("position"));
        }
        return positions;
    }

    @Test
    void aPublisherGoesOnWhenItsGroupIsMadeAgain() throws Exception {
        String key = node.onboard("again", new JsonObject(), "orders/created");
        String group = "/v1/tenants/again/groups/orders";
        try (SluiceClient client = node.connect("again", key);
                Publisher publisher = client.publisher("orders")) {
            Callable<Boolean> stores = () -> publisher
                    .publish("created", Message.of("m"))
                    .handle((confirmation, refusal) -> refusal == null)
                    .get();
            assertThat(stores.call()).isTrue();
            node.local().admin("DELETE", group, "");
            Eventually.holds(() -> !stores.call(), () -> "a deleted group takes messages");
            assertThat(stores.call()).isFalse();

            node.local().admin("PUT", group, "{}");
            node.define("again", "orders/created", new JsonObject());

            Eventually.holds(stores, () -> "the publisher has ended");
            node.awaitHeld("again", "orders/created", 1);
        }
    }
}
