package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A tenant goes to another cluster. Both encrypt, with different secrets. */
@Timeout(400)
class TenantExportIT {
    private static final String QUEUE = "orders/created";

    /** They make 12 MB, which is more than the buffers of a socket and the cache of the log together. */
    private static final int COUNT = 120;

    @TempDir
    Path dir;

    @Test
    void anExportOutlivesItsMessagesAndAnImportItsNode() throws Exception {
        Path file = dir.resolve("acme.sluice");
        try (TestNode source = start("source");
                TestNode target = start("target")) {
            String key = source.onboard("acme", new JsonObject(), QUEUE);
            SigningKey signing = SigningKey.create(source.local(), "acme");
            exportWhileSegmentsAreReused(source, key, file);
            killDuringImport(target, Files.readAllBytes(file));
            // The target takes some seconds to notice the abandoned import.
            copyWithin(source, signing);
            source.local().kill();
            awaitAudit(target, "cancel import");
            assertThat(target.local().admin("GET", "/v1/tenants", "")).doesNotContain("acme");
            assertThat(run(target, "import --file '" + file + "'"))
                    .contains("imported acme", "messages " + COUNT, "rotate it");
            String rotated = new JsonObject(target.local().admin("POST", "/v1/tenants/acme/keys/sdk/rotate", ""))
                    .getString("key");
            assertSigns(target, new SigningKey(signing.account(), signing.id(), rotated));
            try (SluiceClient client = target.connect("acme", key)) {
                BlockingQueue<byte[]> bodies = new LinkedBlockingQueue<>();
                client.consumer(QUEUE, ConsumerOptions.DEFAULT.withAutoAck(true), each -> bodies.add(each.body()));
                for (int i = 0; i < COUNT; i++) {
                    assertThat(Arrays.mismatch(bodies.take(), body(i)))
                            .as("message %d", i)
                            .isNegative();
                }
            }
        }
    }

    private TestNode start(String name) throws IOException {
        TestNode node = TestNode.start(
                dir.resolve(name), TestNode.smallLog("--log-tail-cache-bytes", "2MB", "--cluster-name", name));
        node.local()
                .admin("PUT", "/v1/encryption", JsonObject.of("enabled", true).encode());
        return node;
    }

    private static byte[] body(int number) {
        return "%10d".formatted(number).repeat(10_000).getBytes(StandardCharsets.US_ASCII);
    }

    private static void fill(SluiceClient client) {
        try (Publisher publisher = client.publisher("orders")) {
            IntStream.range(0, COUNT)
                    .forEach(i ->
                            publisher.publish("created", Message.of(body(i))).join());
        }
    }

    /** The archive is larger than the buffers of its socket, so most of it is read after the purge. */
    private static void exportWhileSegmentsAreReused(TestNode node, String key, Path file) throws IOException {
        try (SluiceClient client = node.connect("acme", key)) {
            fill(client);
            URLConnection export = URI.create(node.local().http() + "/v1/tenants/acme/archive")
                    .toURL()
                    .openConnection();
            export.setRequestProperty("Authorization", "Bearer " + node.local().adminToken());
            try (InputStream archive = export.getInputStream()) {
                node.local().admin("POST", TestNode.path("acme", QUEUE) + "/purge", "");
                fill(client);
                Files.copy(archive, file);
            }
        }
    }

    private void copyWithin(TestNode node, SigningKey signing) throws Exception {
        String file = " --file '" + dir.resolve("again.sluice") + "'";
        assertThat(run(node, "export acme" + file)).contains("exported acme");
        assertThat(run(node, "import --as twin" + file)).contains("new access key id");
        JsonObject twin = new JsonObject(node.local().admin("GET", "/v1/tenants/twin", ""));
        String id = twin.getJsonArray("keys")
                .getJsonObject(1)
                .getJsonObject("signing")
                .getString("accessKeyId");
        assertSigns(node, new SigningKey(twin.getString("account"), id, signing.secret()));
        assertSigns(node, signing);
    }

    private static void assertSigns(TestNode node, SigningKey key) throws Exception {
        assertThat(key.call(node.local(), "ListQueues", new JsonObject()).body())
                .contains(key.account() + "/created");
    }

    private static void killDuringImport(TestNode node, byte[] archive) throws IOException {
        try (Socket socket =
                new Socket("127.0.0.1", URI.create(node.local().http()).getPort())) {
            String head = "POST /v1/imports HTTP/1.1\r\nHost: sluice\r\nAuthorization: Bearer "
                    + node.local().adminToken() + "\r\nContent-Length: " + archive.length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(archive, 0, archive.length / 2);
            awaitAudit(node, "begin import");
            node.killAndRestart();
        }
    }

    private static void awaitAudit(TestNode node, String action) {
        Eventually.holds(() -> node.local().admin("GET", "/v1/audit", "").contains(action), () -> "no " + action);
    }

    private String run(TestNode node, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "acme", "").call("tenant " + words);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.err();
    }
}
