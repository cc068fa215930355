package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** State queues and the options of subscriptions, through the clients and the admin API. */
@Timeout(120)
class StateIT {
    private static final String PRICES = "shop/prices";
    private static final String NEWS = "shop/news";
    private static final ConsumerOptions DURABLE =
            ConsumerOptions.DEFAULT.withSubscription("a").withDurable(true);

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    private Tenant tenant;

    @BeforeEach
    void define(Tenant made) throws IOException {
        tenant = made;
        tenant.createQueue(PRICES, JsonObject.of("form", "state").encode());
        tenant.createQueue(NEWS, JsonObject.of("form", "topic").encode());
    }

    private static Message value(String key, String text) {
        return Message.of(text.getBytes(StandardCharsets.UTF_8)).withKey(key);
    }

    private int subscriptionCount() throws IOException {
        return new JsonObject(node.local().admin("GET", TestNode.path(tenant.name(), NEWS) + "/subscriptions", ""))
                .getJsonArray("subscriptions")
                .size();
    }

    @Test
    void aConsumerGetsCurrentValuesThenUpdatesAndDeletions() throws Exception {
        try (SluiceClient client = tenant.connect();
                Publisher publisher = client.publisher("shop", PublisherOptions.DEFAULT)) {
            publisher.publish("prices", value("tea", "1")).get();
            publisher.publish("prices", value("tea", "2")).get();
            try (Inbox inbox = Inbox.of(client, PRICES)) {
                Delivery current = inbox.next();
                publisher.publish("prices", value("tea", "3")).get();
                publisher.publish("prices", value("tea", "")).get();
                current.ack();
                assertThat(List.of(current, inbox.next()))
                        .extracting(Inbox::text)
                        .containsExactly("2", "");
            }
            assertThat(node.queue(tenant.name(), PRICES).getLong("outdated")).isEqualTo(1);
            assertThatThrownBy(() -> publisher.publish("prices", value("", "1")).get())
                    .hasMessageContaining("has no key");
        }
    }

    @Test
    void aReceiverMakesItsSubscriptionWhichExpires() throws Exception {
        try (SluiceClient client = tenant.connect()) {
            Receiver receiver = client.receiver(NEWS).withSubscription("a");
            assertThat(receiver.withExpireAfterMs(600_000).receive(1, 0)).isEmpty();
            assertThat(subscriptionCount()).isOne();
            assertThat(receiver.withExpireAfterMs(1).receive(1, 0)).isEmpty();
            Eventually.holds(() -> subscriptionCount() == 0, () -> "it did not expire");
        }
    }

    @Test
    void aMandatoryMessageHasNoRouteOnceItsExclusiveConsumerDeletedTheSubscription() throws Exception {
        try (SluiceClient client = tenant.connect();
                Publisher publisher = client.publisher("shop", PublisherOptions.DEFAULT.withMandatory(true))) {
            Consumer alone = client.consumer(NEWS, DURABLE.withExclusive(true), Delivery::ack);
            assertThatThrownBy(() -> client.consumer(NEWS, DURABLE, Delivery::ack))
                    .hasMessageContaining("exclusive");
            publisher.publish("news", value("k", "wanted")).get();
            alone.closeAndDelete();
            assertThatThrownBy(() ->
                            publisher.publish("news", value("k", "unwanted")).get())
                    .cause()
                    .hasFieldOrPropertyWithValue("code", ErrorCode.NO_ROUTE);
        }
    }

    @Test
    void aTransactionWithAValueWithoutAKeyAcksNothing() throws Exception {
        try (SluiceClient client = tenant.connect();
                Inbox inbox = Inbox.of(client, PRICES);
                Publisher publisher = client.publisher("shop")) {
            publisher.publish("prices", value("tea", "1")).get();
            var commit = publisher
                    .transaction()
                    .ack(inbox.next())
                    .publish("prices", value("", "2"))
                    .commit();
            assertThatThrownBy(commit::get)
                    .cause()
                    .hasFieldOrPropertyWithValue("code", ErrorCode.FORBIDDEN)
                    .hasMessageContaining("key");
            assertThat(node.queue(tenant.name(), PRICES).getLong("unacked")).isOne();
        }
    }

    @Test
    void aSubscriptionThatOthersUseIsNotDeleted() {
        try (SluiceClient client = tenant.connect();
                Consumer other = client.consumer(NEWS, DURABLE, Delivery::ack)) {
            assertThatThrownBy(client.consumer(NEWS, DURABLE, Delivery::ack)::closeAndDelete)
                    .hasMessageContaining("others use it");
            assertThat(other.ended()).isNotDone();
        }
    }

    @Test
    void optionsThatDoNotFitAreRefusedWithTheRemedy() throws IOException {
        refuses(PRICES, JsonObject.of("ttlMs", 5), "ttlMs cannot be '5'");
        refuses(NEWS, JsonObject.of("orderBy", "header:a"), "cannot change");
        refuses("shop/b", JsonObject.of("orderBy", "a"), "header:NAME");
        refuses("shop/b", JsonObject.of("orderBy", "header:a"), "needs orderByKey");
        tenant.createQueue("shop/dead");
        node.define(
                tenant.name(),
                "shop/b",
                JsonObject.of("orderBy", "header:a", "orderByKey", true, "deadLetterQueue", "dead"));
        refuses("shop/dead", JsonObject.of("orderByKey", true), "needs the same orderBy");
    }

    private void refuses(String queue, JsonObject options, String why) {
        assertThatThrownBy(() -> node.define(tenant.name(), queue, options)).hasMessageContaining(why);
    }

    @ParameterizedTest
    @EnumSource
    void otherLanguagesHaveTheSameOptions(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        var settings =
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", tenant.name(), "SLUICE_KEY", tenant.key());
        try (ClientScript script = new ClientScript(language, "state", settings)) {
            assertThat(script.awaitEnd()).endsWith("closed");
        }
        Eventually.holds(() -> subscriptionCount() == 0, () -> "it did not expire");
    }
}
