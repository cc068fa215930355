package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;

/**
 * A tenant after the changes that format 5 allows: it has an owner, a merge that waits for room, a topic that got more
 * partitions, and a queue with partitions that has a policy and an ack timeout.
 */
record StoredChanges(JsonObject notes) implements Stored {
    static StoredChanges write(LocalNode node, String name) throws Exception {
        String key = TestNode.onboard(node, name, new JsonObject(), "g/mail");
        StoredChanges stored = new StoredChanges(JsonObject.of("kind", "changes", "name", name, "key", key));
        stored.run(node, "tenant put", "--owner Payments --contact on-call");
        stored.run(node, "limits set", "overRate=reject");
        stored.run(node, "limits set", "overRate=none");
        stored.writePartitions(node);
        stored.writeMerge(node);
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void writePartitions(LocalNode node) throws Exception {
        TestNode.admin(
                node,
                "POST",
                "/v1/tenants/" + name() + "/groups/g/policies",
                "{\"name\": \"two\", \"pattern\": \"^short$\", \"definition\": {\"max-length\": 2}}");
        putQueue(node, "g/short", JsonObject.of("partitions", 2, "ackTimeoutMs", 60_000, "poison", "dead-letter"));
        putQueue(
                node, "g/news", JsonObject.of("form", "topic", "ttlMs", 0, "subscriptions", JsonObject.of("all", "#")));
        try (SluiceClient client = connect(node, "key")) {
            publish(client.publisher("g~1"), "short", keyed("1"), keyed("2"));
            publish(client.publisher("g~0"), "news", keyed("before"));
            run(node, "queue put", "g/news --set partitions=2 --force");
            publish(client.publisher("g~1"), "news", keyed("after"));
        }
    }

    private void writeMerge(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key")) {
            publish(client.publisher("g"), "mail", keyed("merged"), keyed("second"), keyed("third"));
        }
        run(node, "queue delete", "g/mail --yes");
        putQueue(node, "g/mail", JsonObject.of("maxMessages", 1));
        TestNode.admin(node, "POST", TestNode.path(name(), "g/mail") + "/undelete?merge=true", "");
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        awaitFields(node, "/v1/tenants/" + name(), JsonObject.of("owner", "Payments", "contact", "on-call"));
        awaitFields(
                node,
                TestNode.path(name(), "g/short"),
                JsonObject.of("depth", 2, "ackTimeoutMs", 60_000, "poison", "dead-letter"));
        awaitFields(node, TestNode.path(name(), "g/mail"), JsonObject.of("depth", 1));
        awaitFields(node, TestNode.path(name(), "g/amq.merging.mail"), JsonObject.of("depth", 2));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key")) {
            publish(client.publisher("g~1"), "short", keyed("3"));
            takeAll(client.receiver("g~1/short"), "2", "3");
            takeAll(client.receiver("g~0/news").withSubscription("all"), "before");
            takeAll(client.receiver("g~1/news").withSubscription("all"), "after");
            takeAll(client.receiver("g/mail"), "merged", "second", "third");
        }
        run(node, "queue undelete", "g/mail --merge");
        assertThat(get(node, "/v1/tenants/" + name() + "/groups/g/queues").encode())
                .doesNotContain("amq.merging");
    }

    private static void awaitFields(LocalNode node, String path, JsonObject fields) {
        Eventually.succeeds(() -> assertThat(get(node, path).getMap()).as(path).containsAllEntriesOf(fields.getMap()));
    }
}
