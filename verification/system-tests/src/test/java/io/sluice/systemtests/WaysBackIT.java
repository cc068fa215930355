package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupIds;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every way back says what has expired and can keep it, and a restored copy leaves the original's backups alone. */
@Timeout(300)
class WaysBackIT {
    private static final String HELD = "expiry is held in 1 queues, with 1 expired";

    @TempDir
    Path dir;

    private String run(TestNode node, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "acme", "").call(words.replace("DIR", "'" + dir + "'"));
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.out() + ended.err();
    }

    private String offline(String words) throws Exception {
        NodeProcess.Ended ended = NodeProcess.run(Stream.of(words.split(" "))
                .map(word -> word.replace("DIR", dir.toString()))
                .toArray(String[]::new));
        return ended.out() + ended.err();
    }

    /** With one message. */
    private TestNode start() throws IOException {
        TestNode node = TestNode.start(dir.resolve("old"));
        try (SluiceClient client = node.connect("acme", node.onboard("acme", new JsonObject(), "g/q"));
                Publisher publisher = client.publisher("g")) {
            publisher.publish("q", Message.of("order")).join();
        }
        return node;
    }

    @Test
    void aHeldMessageComesBackEachWayAndExpiresAtTheRelease() throws Exception {
        String deletions;
        try (TestNode node = start()) {
            node.define("acme", "g/q", JsonObject.of("ttlMs", 3_600_000));
            node.define("acme", "g/gone", new JsonObject());
            node.local().admin("DELETE", TestNode.path("acme", "g/gone"), "");
            deletions = run(node, "deleted list acme --json");
            run(node, "backup DIR/backups");
            run(node, "tenant export acme --file DIR/acme");
            run(node, "tenant import --file DIR/acme --as imported --hold-expiry");
            assertHeldUntilRelease(node, "imported");
            run(node, "tenant import --file DIR/acme --as deleted");
            run(node, "tenant delete deleted --yes");
            assertThat(run(node, "tenant undelete deleted --hold-expiry")).contains("expiry is held");
            assertHeldUntilRelease(node, "deleted");
            run(node, "tenant suspend acme");
            assertThat(run(node, "tenant resume acme --hold-expiry")).contains("expiry is held");
            assertHeldUntilRelease(node, "acme");
        }
        assertThat(offline("restore DIR/backups DIR/new --new-secret --hold-expiry"))
                .contains("Expiry is held in 1 queues");
        BackupFolder backups = new BackupFolder(dir.resolve("backups"));
        String original = backups.choose(null);
        try (TestNode copy = TestNode.start(dir.resolve("new"))) {
            assertThat(keptUntil(run(copy, "deleted list acme --json"))).isAfter(keptUntil(deletions));
            assertHeldUntilRelease(copy, "acme");
            run(copy, "backup DIR/backups --keep 1");
            run(copy, "backup DIR/backups --keep 1");
            assertThat(backups.ids()).hasSize(2).contains(original);
        }
        try (TestNode node = TestNode.start(dir.resolve("old"))) {
            run(node, "backup DIR/backups");
            run(node, "backup DIR/backups --prune --keep 1");
            assertThat(backups.ids()).hasSize(2).doesNotContain(original);
            assertThat(BackupIds.branch(backups.choose(null))).isEmpty();
        }
    }

    private static Instant keptUntil(String json) throws IOException {
        return Instant.parse(
                new ObjectMapper().readTree(json).findPath("keptUntil").asText());
    }

    private void assertHeldUntilRelease(TestNode node, String tenant) throws Exception {
        node.define(tenant, "g/q", JsonObject.of("ttlMs", 1));
        assertThat(run(node, "expiry list " + tenant)).containsPattern("g/q +1 +0 +(true|yes)");
        assertThat(run(node, "expiry release --all")).contains("with 1 expired");
        node.awaitEmpty(tenant, "g/q");
    }

    @Test
    void restoreRecoverAndImportNameWhatHasExpired() throws Exception {
        try (TestNode node = TestNode.start(dir.resolve("old"))) {
            String key = node.onboard("acme", new JsonObject(), "g/q");
            // A message does not expire while a consumer has it, however long the copies take.
            try (SluiceClient client = node.connect("acme", key);
                    Publisher publisher = client.publisher("g")) {
                CompletableFuture<Object> delivered = new CompletableFuture<>();
                client.consumer("g/q", ConsumerOptions.DEFAULT, delivered::complete);
                publisher.publish("q", Message.of("order")).join();
                delivered.get();
                node.define("acme", "g/q", JsonObject.of("ttlMs", 1));
                run(node, "backup DIR/backups");
                run(node, "tenant export acme --file DIR/acme");
            }
            assertThat(run(node, "tenant import --file DIR/acme --as b --dry-run"))
                    .contains("1 messages have expired", "g/q: 1");
            assertThat(run(node, "tenant import --file DIR/acme --as b --hold-expiry"))
                    .contains(HELD);
        }
        assertThat(offline("restore DIR/backups DIR/new --new-secret"))
                .contains("1 messages have expired", "acme/g/q: 1", "--hold-expiry");
        assertThat(offline("recover DIR/new DIR/newer")).contains("acme/g/q: 1", "--hold-expiry");
    }
}
