package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** A tenant with the soft deletions of format 5: an API key, and subscriptions of a topic and a stream. */
record StoredDeletedAccess(JsonObject notes) implements Stored {
    private static final List<String> FORMS = List.of("topic", "stream");

    static StoredDeletedAccess write(LocalNode node, String name) throws Exception {
        String key = TestNode.onboard(node, name, new JsonObject(), "g/q");
        StoredDeletedAccess stored = new StoredDeletedAccess(JsonObject.of(
                "kind", "deleted-access", "name", name, "key", key, "writtenMs", System.currentTimeMillis()));
        for (String form : FORMS) {
            stored.writeSubscription(node, form);
        }
        String keys = "/v1/tenants/" + name + "/keys";
        String worker = "{\"name\": \"worker\", \"permissions\": [\"consume:g/*\"]}";
        stored.notes.put(
                "deletedKey", TestNode.admin(node, "POST", keys, worker).getString("key"));
        TestNode.admin(node, "DELETE", keys + "/worker?keepMs=" + StoredDeletions.KEPT.toMillis(), "");
        JsonObject deleted = get(node, "/v1/tenants/" + name + "/deleted");
        assertThat(deleted.getJsonArray("deleted"))
                .map(item -> ((JsonObject) item).getString("kind"))
                .containsExactlyInAnyOrder("subscription", "subscription", "key");
        stored.notes.put("deleted", deleted);
        return stored;
    }

    /** The queue is named after its form. */
    private void writeSubscription(LocalNode node, String form) throws Exception {
        JsonObject options = JsonObject.of("form", form, "partitions", 2, "ttlMs", 0);
        putQueue(node, "g/" + form, options.put("subscriptions", JsonObject.of("billing", "#")));
        try (SluiceClient client = connect(node, "key")) {
            publish(client.publisher("g~0"), form, keyed("zero"));
            publish(client.publisher("g~1"), form, keyed("read"), keyed("one"));
            take(client.receiver("g~1/" + form).withSubscription("billing"), "read");
        }
        putQueue(node, "g/" + form, options.put("subscriptions", new JsonObject()));
        run(
                node,
                "queue delete",
                "g/" + form + " --subscription billing --yes --keep " + StoredDeletions.KEPT.toDays() + "d");
    }

    @Override
    public boolean isExported() {
        return false;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        new StoredDeletions(notes).checkWithoutTaking(node);
        assertThatThrownBy(() -> connect(node, "deletedKey").close()).hasMessageContaining("UNAUTHENTICATED");
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        if (!isWithin(StoredDeletions.KEPT)) {
            return;
        }
        run(node, "key undelete", "worker");
        for (String form : FORMS) {
            run(node, "queue undelete", "g/" + form + " --subscription billing");
            try (SluiceClient client = connect(node, "deletedKey")) {
                takeAll(client.receiver("g~0/" + form).withSubscription("billing"), "zero");
                takeAll(client.receiver("g~1/" + form).withSubscription("billing"), "one");
            }
        }
    }
}
