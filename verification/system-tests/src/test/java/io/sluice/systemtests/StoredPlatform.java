package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.Answers.sluice;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/**
 * What a cluster keeps beside its tenants since format 3: operators, trusted origins, a dedicated shard, a deleted and
 * a purged tenant, and usage records. Format 6 adds a revoked certificate. Its name and key are those of the deleted
 * tenant.
 */
record StoredPlatform(JsonObject notes) implements Stored {
    /** For the operator and the deleted tenant. Usage records last longer. */
    private static final Duration KEPT = Duration.ofDays(365);

    static StoredPlatform write(LocalNode node, int format) throws Exception {
        JsonObject notes =
                JsonObject.of("kind", "platform", "name", "deleted", "writtenMs", System.currentTimeMillis());
        notes.put("day", LocalDate.now(ZoneOffset.UTC).toString());
        notes.put("key", TestNode.onboard(node, "deleted", new JsonObject(), "g/q"));
        StoredPlatform platform = new StoredPlatform(notes);
        try (SluiceClient client = platform.connect(node, "key")) {
            StoredTenant.publish(client.publisher("g"), "q", Message.of("billed"), Message.of("kept"));
            StoredTenant.take(client.receiver("g/q"), "billed");
        }
        sluice(node, "tenant delete deleted --yes --keep 365d");
        sluice(node, "tenant put purged --queue g/q");
        sluice(node, "tenant delete purged --yes --purge");
        sluice(node, "tenant put placed --queue g/q");
        sluice(node, "tenant place placed dedicated");
        node.admin("PUT", "/v1/identity", "{\"origins\": [\"https://id.invalid\"]}");
        notes.put(
                "token",
                new JsonObject(sluice(node, "operator create ann --role viewer --valid 365d --json"))
                        .getString("token"));
        for (String path : List.of("/v1/identity", "/v1/purge-receipts", "/v1/operators")) {
            notes.put(path, get(node, path));
        }
        if (format >= 6) {
            notes.put("revoked", "ab".repeat(32));
            sluice(node, "node revoke-certificate " + notes.getString("revoked"));
        }
        notes.put("shard", get(node, "/v1/tenants/placed/groups/g").getInteger("shard"));
        platform.checkWithoutTaking(node);
        return platform;
    }

    @Override
    public boolean isExported() {
        return false;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        checkAnswer(node, "/v1/identity");
        assertThat(get(node, "/v1/tenants/placed/placement").getString("role")).isEqualTo("dedicated");
        assertThat(get(node, "/v1/tenants/placed/groups/g").getInteger("shard")).isEqualTo(notes.getInteger("shard"));
        if (notes.containsKey("revoked")) {
            assertThat(get(node, "/v1/cluster").getJsonArray("revokedCertificates"))
                    .containsExactly(notes.getString("revoked"));
        }
        if (!isWithin(KEPT)) {
            assertThat(get(node, "/v1/purge-receipts").encode()).contains("\"purged\"");
            return;
        }
        checkAnswer(node, "/v1/purge-receipts");
        checkAnswer(node, "/v1/operators");
        URLConnection session = URI.create(node.http() + "/v1/session").toURL().openConnection();
        session.setRequestProperty("Authorization", "Bearer " + notes.getString("token"));
        assertThat(session.getInputStream()).asString(StandardCharsets.UTF_8).contains("ann", "viewer");
        assertThat(get(node, "/v1/usage-records?from=" + notes.getString("day")).getJsonArray("records"))
                .map(JsonObject.class::cast)
                .filteredOn(usage -> usage.getString("tenant").equals(name()))
                .map(usage -> List.of(usage.getInteger("published"), usage.getInteger("acked")))
                .containsExactly(List.of(2, 1));
    }

    private void checkAnswer(LocalNode node, String path) {
        Answers.assertHolds(path, get(node, path), notes.getValue(path));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        if (isWithin(KEPT)) {
            sluice(node, "tenant undelete " + name());
            try (SluiceClient client = connect(node, "key")) {
                StoredTenant.takeAll(client.receiver("g/q"), "kept");
            }
        }
    }
}
