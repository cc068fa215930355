package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A reader and an owner with the offers and links of format 6. The stream {@code copied} has a link with a filter,
 * which a full target holds back in one of two partitions. {@code revoked} has a link whose offer has ended,
 * {@code offered} has only an offer, and {@code awaited} only a link.
 */
record StoredSharing(JsonObject notes) implements Stored {
    private static final List<String> STREAMS = List.of("copied", "revoked", "offered", "awaited");

    static StoredSharing write(LocalNode node, String name) throws Exception {
        String key = TestNode.onboard(node, name, new JsonObject(), "in/revoked", "in/offered", "in/awaited");
        StoredSharing reader = new StoredSharing(JsonObject.of("kind", "sharing", "name", name, "key", key));
        reader.notes.put("ownerKey", TestNode.onboard(node, name + "-owner", new JsonObject(), "g/other"));
        reader.putQueue(node, "in/copied", JsonObject.of("partitions", 2, "maxMessages", 1));
        Stored owner = reader.owner();
        for (String stream : STREAMS) {
            int count = stream.equals("copied") ? 2 : 1;
            owner.putQueue(node, "g/" + stream, JsonObject.of("form", "stream", "partitions", count));
        }
        try (SluiceClient client = owner.connect(node, "key")) {
            publish(client.publisher("g~0"), "copied", keyed("eu.acked"));
            publish(client.publisher("g~1"), "copied", keyed("eu.stored"), keyed("us.private"), keyed("eu.held"));
            publish(client.publisher("g~0"), "revoked", keyed("eu.acked"));
            publish(client.publisher("g~0"), "offered", keyed("us.private"), keyed("eu.history"));
        }
        reader.writeLinks(node);
        reader.checkWithoutTaking(node);
        return reader;
    }

    private void writeLinks(LocalNode node) {
        List.of("copied", "revoked", "offered").forEach(stream -> offer(node, stream));
        List.of("copied", "revoked", "awaited").forEach(stream -> accept(node, stream));
        try (SluiceClient client = connect(node, "key")) {
            take(client.receiver("in~0/copied"), "eu.acked");
            take(client.receiver("in/revoked"), "eu.acked");
        }
        TestNode.admin(node, "DELETE", offerPath("revoked"), "");
    }

    private Stored owner() {
        return new StoredSharing(JsonObject.of("name", name() + "-owner", "key", notes.getString("ownerKey")));
    }

    private String offerPath(String stream) {
        return "/v1/tenants/" + owner().name() + "/offers/g/" + stream + "/" + name();
    }

    private void offer(LocalNode node, String stream) {
        TestNode.admin(node, "PUT", offerPath(stream), "{\"filter\": \"eu.*\", \"history\": true}");
    }

    private void accept(LocalNode node, String stream) {
        String path = "/v1/tenants/" + name() + "/links/" + owner().name() + "/g/" + stream + "?wait=true";
        TestNode.admin(node, "PUT", path, JsonObject.of("into", "in/" + stream).encode());
    }

    @Override
    public boolean isExported() {
        return false;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        assertThat(get(node, "/v1/tenants/" + owner().name() + "/offers").getJsonArray("offers"))
                .map(JsonObject.class::cast)
                .map(offer ->
                        List.of(offer.getString("stream"), offer.getString("filter"), offer.getBoolean("history")))
                .containsExactlyInAnyOrder(List.of("g/copied", "eu.*", true), List.of("g/offered", "eu.*", true));
        Eventually.succeeds(
                () -> assertThat(get(node, "/v1/tenants/" + name() + "/links").getJsonArray("links"))
                        .map(JsonObject.class::cast)
                        .map(link -> link.getString("into") + " " + link.getString("state"))
                        .anyMatch(link -> link.matches("in/copied (starting|running|stalled)"))
                        .contains("in/revoked revoked", "in/awaited waiting"));
        Eventually.succeeds(() -> assertThat(
                        get(node, TestNode.path(name(), "in/copied")).getInteger("depth"))
                .isEqualTo(1));
    }

    /** A link that had lost its position would copy the acked messages again. */
    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = owner().connect(node, "key")) {
            for (String stream : STREAMS) {
                publish(client.publisher("g~0"), stream, keyed("eu.today"));
            }
        }
        offer(node, "revoked");
        offer(node, "awaited");
        accept(node, "offered");
        putQueue(node, "in/copied", JsonObject.of("partitions", 2, "maxMessages", 10));
        try (SluiceClient client = connect(node, "key")) {
            takeAll(client.receiver("in~0/copied"), "eu.today");
            takeAll(client.receiver("in~1/copied"), "eu.stored", "eu.held");
            takeAll(client.receiver("in/revoked"), "eu.today");
            takeAll(client.receiver("in/offered"), "eu.history", "eu.today");
            takeAll(client.receiver("in/awaited"), "eu.today");
        }
    }
}
