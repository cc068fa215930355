package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.Answers.sluice;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.next;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * A tenant with the state that came with format 3: streams, state queues, selectors, outboxes, exchanges, presences and
 * logins.
 */
record StoredForms(JsonObject notes) implements Stored {
    private static final Path FILES = Path.of("src/test/resources/stored");
    private static final long YEAR_2100_S = 4_102_444_800L;

    static StoredForms write(LocalNode node, String name) throws Exception {
        StoredForms forms = new StoredForms(JsonObject.of("kind", "forms", "name", name));
        forms.define(node);
        StoredTenant.moveToOtherShard(node, name, "far");
        try (SluiceClient client = forms.connect(node, "key")) {
            writeMessages(client);
        }
        for (String form : List.of("stream", "state")) {
            sluice(node, "queue put " + name + " forms/to-" + form + " --force --set form=" + form);
        }
        forms.runProtocols(node, "write");
        forms.notes.put("definitions", forms.definitions(node));
        return forms;
    }

    private void define(LocalNode node) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair issuer = generator.generateKeyPair();
        String yaml = Files.readString(FILES.resolve("forms.yaml"))
                .replace("TENANT", name())
                .replace(
                        "MODULUS",
                        base64(((RSAPublicKey) issuer.getPublic()).getModulus().toByteArray()));
        Path file = Files.writeString(node.data().resolveSibling(name() + ".yaml"), yaml);
        sluice(node, "apply -f '" + file + "'");
        Files.delete(file);
        TestNode.awaitInForce(node, name());
        sluice(node, "logins revoke " + name() + " sub=shop-2");
        notes.put(
                        "key",
                        TestNode.admin(node, "POST", path("/keys/app/rotate"), "{\"oldValidMs\":0}")
                                .getString("key"))
                .put("jwt", jwt(issuer, "shop-1"))
                .put("revokedJwt", jwt(issuer, "shop-2"));
    }

    private static void writeMessages(SluiceClient client) throws Exception {
        try (Publisher forms = client.publisher("forms")) {
            publish(forms, "history", keyed("1"), keyed("2"), keyed("3"), keyed("4"));
            take(client.receiver("forms/history").withSubscription("audit"), "2");
            publish(forms, "prices", keyed("milk", "1.20"));
            take(client.receiver("forms/prices").withSubscription("copy"), "1.20");
            publish(forms, "prices", keyed("tea", "3.10"), keyed("tea", "3.40"), keyed("milk", ""));
            publish(forms, "news", total(5), total(500));
            publish(forms, "picked", total(5), total(500), total(6), total(600));
            take(client.receiver("forms/picked").withWhere("total > 100"), "500");
            for (String body : List.of("a1", "a2", "b1")) {
                publish(forms, "ordered", Message.of(body).withHeader("account", body.substring(0, 1)));
            }
            publish(
                    forms,
                    "ranked",
                    Message.of("low").withPriority(0),
                    Message.of("high").withPriority(9));
            for (String queue : List.of("to-stream", "to-state")) {
                publish(forms, queue, keyed("k", "old"), keyed("k", "new"));
            }
            // The queue is in another shard, and has room for one message.
            for (String body : List.of("forwarded", "in the outbox")) {
                forms.transaction()
                        .publish("far/full", Message.of(body))
                        .commit()
                        .join();
            }
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        Answers.assertHolds(name(), definitions(node), notes.getValue("definitions"));
        connect(node, "jwt").close();
        assertThatThrownBy(() -> connect(node, "revokedJwt")).hasMessageContaining("revoked");
    }

    @Override
    public void checkImported(LocalNode node) throws Exception {
        // An export leaves the protection out.
        sluice(node, "tenant protect " + name());
        checkWithoutTaking(node);
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key");
                Publisher forms = client.publisher("forms")) {
            Receiver history = client.receiver("forms/history");
            assertThat(take(history.withSubscription("replay").withFilter("#").withStart(StartPosition.EARLIEST), "2")
                            .offset())
                    .isEqualTo(2);
            takeAll(history.withSubscription("audit"), "3", "4");
            publish(forms, "history", keyed("today"));
            assertThat(take(history.withSubscription("audit"), "today").offset())
                    .isEqualTo(5);
            Receiver copy = client.receiver("forms/prices").withSubscription("copy");
            assertThat(List.of(next(copy), next(copy)))
                    .map(price -> price.key() + "=" + new String(price.body(), UTF_8))
                    .containsExactlyInAnyOrder("tea=3.40", "milk=");
            takeAll(client.receiver("forms/prices").withSubscription("new").withFilter("#"), "3.40");
            publish(forms, "news", total(7), total(700));
            takeAll(client.receiver("forms/news").withSubscription("large"), "500", "700");
            take(client.receiver("forms/picked").withWhere("total > 100"), "600");
            takeAll(client.receiver("forms/picked"), "5", "6");
            ReceivedMessage blocking = next(client.receiver("forms/ordered"));
            takeAll(client.receiver("forms/ordered"), "b1");
            assertThat(blocking.receipt().ack().join()).isTrue();
            takeAll(client.receiver("forms/ordered"), "a2");
            takeAll(client.receiver("forms/ranked"), "high", "low");
            takeAll(client.receiver("forms/to-stream"), "old", "new");
            takeAll(client.receiver("forms/to-state").withSubscription("new").withFilter("#"), "new");
            takeAll(client.receiver("far/full"), "forwarded", "in the outbox");
            Receiver live = client.receiver("live/ping").withSubscription("new").withFilter("#");
            takeAll(live);
            publish(client.publisher("live"), "ping", Message.of("today"));
            takeAll(live, "today");
        }
        String sessions = path("/groups/mqtt/presences");
        JsonObject meter = get(node, sessions + "?clientId=meter")
                .getJsonArray("presences")
                .getJsonObject(0);
        node.admin("DELETE", sessions + "/" + meter.getLong("id"), "");
        runProtocols(node, "check");
    }

    private void runProtocols(LocalNode node, String step) throws Exception {
        assumeTrue(
                Stream.of("pika", "paho", "proton")
                        .allMatch(module -> Files.exists(Path.of("/usr/lib/python3/dist-packages", module))),
                "needs Debian's packages python3-pika, python3-paho-mqtt and python3-qpid-proton");
        Cli.Ended ended = new Cli(node.data().getParent(), node, name(), notes.getString("key"))
                .run("/usr/bin/python3 -B %s %s %s %s"
                        .formatted(FILES.resolve("protocols.py"), step, port(node, "amqp"), port(node, "mqtt")));
        assertThat(ended.exitCode()).as(ended.err()).isZero();
    }

    private static String port(LocalNode node, String scheme) {
        return node.address(scheme).replaceFirst(".*:", "");
    }

    /** The export fails while a shard has no leader. */
    private Object definitions(LocalNode node) {
        return Json.decodeValue(Eventually.succeeds(() -> sluice(node, "export --definitions --json " + name())));
    }

    private String path(String below) {
        return "/v1/tenants/" + name() + below;
    }

    private static Message total(int total) {
        return Message.of("" + total).withHeader("total", "" + total);
    }

    private static String jwt(KeyPair issuer, String subject) throws GeneralSecurityException {
        JsonObject claims =
                JsonObject.of("iss", "https://id.invalid", "aud", "stored", "sub", subject, "exp", YEAR_2100_S);
        String signed = base64("{\"alg\":\"RS256\"}".getBytes(UTF_8)) + "."
                + base64(claims.toBuffer().getBytes());
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(issuer.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + base64(signature.sign());
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
