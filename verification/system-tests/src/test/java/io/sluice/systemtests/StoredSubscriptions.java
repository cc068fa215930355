package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A tenant with the subscriptions of format 6. One holds back the retention of a stream with {@code keepUnacked}.
 * Others have a mode from a consumer, a definition or an operator, or have a backlog from before their filter changed.
 * The tenant's API key has a supplied secret.
 */
record StoredSubscriptions(JsonObject notes) implements Stored {
    private static final ConsumerOptions AUDIT =
            ConsumerOptions.DEFAULT.withSubscription("audit").withDurable(true);

    static StoredSubscriptions write(LocalNode node, String name) throws Exception {
        TestNode.onboard(node, name, new JsonObject(), "g/other");
        JsonObject key = JsonObject.of(
                        "name", "supplied", "secret", UUID.randomUUID().toString())
                .put("permissions", JsonArray.of("publish:*/*", "consume:*/*"));
        TestNode.admin(node, "POST", "/v1/tenants/" + name + "/keys", key.encode());
        StoredSubscriptions stored = new StoredSubscriptions(
                JsonObject.of("kind", "subscriptions", "name", name, "key", key.getString("secret")));
        stored.putQueue(
                node,
                "g/held",
                JsonObject.of("form", "stream", "keepUnacked", true, "maxMessages", 2, "maxAgeMs", 1_000));
        stored.putQueue(node, "g/news", news("eu.*"));
        try (SluiceClient client = stored.connect(node, "key");
                Publisher publisher = client.publisher("g")) {
            Inbox.of(client, "g/held", AUDIT.withMode(SubscriptionMode.SINGLE)).close();
            publish(publisher, "held", keyed("acked"), keyed("a"), keyed("b"), keyed("c"));
            try (Inbox inbox = Inbox.of(client, "g/held", AUDIT)) {
                assertThat(inbox.take(1)).containsExactly("acked");
            }
            publish(publisher, "news", keyed("eu.acked"), keyed("eu.before"), keyed("us.before"));
            take(client.receiver("g/news").withSubscription("changed"), "eu.acked");
            TestNode.admin(
                    node,
                    "PUT",
                    TestNode.path(name, "g/news") + "?force=true",
                    news("us.*").encode());
            TestNode.awaitInForce(node, name);
            publish(publisher, "news", keyed("eu.after"), keyed("us.after"));
        }
        stored.run(node, "queue mode", "g/news --subscription set --to shared");
        stored.checkWithoutTaking(node);
        return stored;
    }

    private static JsonObject news(String changedFilter) {
        return JsonObject.of("form", "topic", "ttlMs", 0, "modes", JsonObject.of("declared", "keyed"))
                .put("subscriptions", JsonObject.of("changed", changedFilter, "declared", "eu.*", "set", "us.*"));
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        awaitModes(node, name(), "g/held", Map.of("audit", "single"));
        awaitModes(node, name(), "g/news", Map.of("changed", "default", "declared", "keyed", "set", "shared"));
        Eventually.succeeds(() -> assertThat(
                        get(node, TestNode.path(name(), "g/held")).getMap())
                .containsAllEntriesOf(Map.of("keepUnacked", true, "depth", 3, "heldBy", "audit")));
    }

    /** @param modes by the name of the subscription */
    static void awaitModes(LocalNode node, String tenant, String queue, Map<String, String> modes) {
        String path = TestNode.path(tenant, queue) + "/subscriptions";
        Eventually.succeeds(() -> assertThat(get(node, path).getJsonArray("subscriptions").stream()
                        .map(JsonObject.class::cast)
                        .collect(Collectors.toMap(each -> each.getString("name"), each -> each.getString("mode"))))
                .as(path)
                .containsAllEntriesOf(modes));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key");
                Publisher publisher = client.publisher("g")) {
            publish(publisher, "held", keyed("today"));
            publish(publisher, "news", keyed("eu.today"), keyed("us.today"));
            try (Inbox active = Inbox.of(client, "g/held", AUDIT);
                    Inbox standby = Inbox.of(client, "g/held", AUDIT)) {
                assertThat(active.take(4)).containsExactly("a", "b", "c", "today");
                assertThat(standby.waiting()).isZero();
            }
            takeAll(client.receiver("g/news").withSubscription("changed"), "eu.before", "us.after", "us.today");
            takeAll(client.receiver("g/news").withSubscription("set"), "us.before", "us.after", "us.today");
            try (Inbox keyed = Inbox.of(client, "g/news", AUDIT.withSubscription("declared"))) {
                assertThat(keyed.take(4)).hasSameElementsAs(List.of("eu.acked", "eu.before", "eu.after", "eu.today"));
            }
        }
    }
}
