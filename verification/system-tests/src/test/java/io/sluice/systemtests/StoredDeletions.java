package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;

/**
 * A tenant with the deleted queues and groups that format 4 keeps: a queue whose name was taken again, a topic with
 * partitions, and a group. An operator's limit rule outlives one of them.
 */
record StoredDeletions(JsonObject notes) implements Stored {
    static final Duration KEPT = Duration.ofDays(365);

    static StoredDeletions write(LocalNode node, String name) throws Exception {
        String key = TestNode.onboard(node, name, new JsonObject(), "jobs/mail", "former/q");
        StoredDeletions stored = new StoredDeletions(
                JsonObject.of("kind", "deletions", "name", name, "key", key, "writtenMs", System.currentTimeMillis()));
        String news = "{\"form\": \"topic\", \"partitions\": 2, \"ttlMs\": 0, \"subscriptions\": {\"all\": \"#\"}}";
        TestNode.admin(node, "PUT", TestNode.path(name, "jobs/news"), news);
        stored.run(node, "limits set", "deliver.messagesPerSecond=777 --queue former/q");
        try (SluiceClient client = stored.connect(node, "key")) {
            publish(client.publisher("jobs"), "mail", Message.of("acked"), Message.of("old"));
            take(client.receiver("jobs/mail"), "acked");
            publish(client.publisher("jobs~0"), "news", keyed("zero"));
            publish(client.publisher("jobs~1"), "news", keyed("read"), keyed("one"));
            take(client.receiver("jobs~1/news").withSubscription("all"), "read");
            publish(client.publisher("former"), "q", Message.of("in the group"));
        }
        String keep = " --yes --keep " + KEPT.toDays() + "d";
        stored.run(node, "queue delete", "jobs/mail" + keep);
        stored.run(node, "queue delete", "jobs/news" + keep);
        stored.run(node, "group delete", "former" + keep);
        stored.run(node, "queue put", "jobs/mail");
        try (SluiceClient client = stored.connect(node, "key")) {
            publish(client.publisher("jobs"), "mail", Message.of("new"));
        }
        stored.notes.put("deleted", stored.deleted(node));
        assertThat(stored.deleted(node).getJsonArray("deleted"))
                .map(item -> ((JsonObject) item).getInteger("messages"))
                .containsExactlyInAnyOrder(1, 2, 1);
        return stored;
    }

    @Override
    public boolean isExported() {
        return false;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        if (!isWithin(KEPT)) {
            return;
        }
        JsonArray today = deleted(node).getJsonArray("deleted");
        JsonArray before =
                notes.getJsonObject("deleted").getJsonArray("deleted").copy();
        assertThat(today).hasSameSizeAs(before);
        for (int i = 0; i < before.size(); i++) {
            // A restore that holds expiry prolongs the grace period.
            Instant keptUntil = Instant.parse((String) before.getJsonObject(i).remove("keptUntil"));
            assertThat(today.getJsonObject(i).getInstant("keptUntil")).isAfterOrEqualTo(keptUntil);
        }
        Answers.assertHolds(name(), today, before);
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        if (isWithin(KEPT)) {
            run(node, "queue undelete", "jobs/mail --as before");
            run(node, "queue undelete", "jobs/news");
            run(node, "group undelete", "former");
            assertThat(run(node, "limits rules", "--json")).contains("queue:former/q", "777");
        }
        try (SluiceClient client = connect(node, "key")) {
            takeAll(client.receiver("jobs/mail"), "new");
            if (isWithin(KEPT)) {
                takeAll(client.receiver("jobs/before"), "old");
                takeAll(client.receiver("jobs~0/news").withSubscription("all"), "zero");
                takeAll(client.receiver("jobs~1/news").withSubscription("all"), "one");
                takeAll(client.receiver("former/q"), "in the group");
            }
        }
    }

    private JsonObject deleted(LocalNode node) {
        return get(node, "/v1/tenants/" + name() + "/deleted");
    }
}
