package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.offline.RebuildOptions;
import io.sluice.app.offline.RestoreCommand;
import io.sluice.app.start.StartRefused;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupManifest;
import io.sluice.archive.BackupStore;
import io.sluice.cli.Main;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a real object store, behind a network that fails. */
@Timeout(300)
class S3BackupIT {
    private static final String URL = "s3://vault/site a/sluice";
    private static final int KEYS_A_PAGE = 1_000;

    @TempDir
    Path dir;

    private final Map<String, String> environment = new HashMap<>();

    private String backup(int exitCode, String... words) {
        StringWriter said = new StringWriter();
        String[] line = Stream.concat(Stream.of("backup"), Stream.of(words)).toArray(String[]::new);
        assertThat(Main.execute(environment, new PrintWriter(said), new PrintWriter(said), line))
                .as(said::toString)
                .isEqualTo(exitCode);
        return said.toString();
    }

    private void restore() throws StartRefused {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        new RestoreCommand(RebuildOptions.parse("restore", List.of(URL, dir + "/new", "--new-secret")), environment)
                .run(nowhere, nowhere);
    }

    @Test
    void backsUpAndRestoresThroughErrorsCutTransfersAndPagedListings() throws Exception {
        try (SeaweedServer s3 = new SeaweedServer(dir.resolve("s3"));
                FlakyRelay relay = new FlakyRelay(s3.port)) {
            environment.putAll(SeaweedServer.environment(relay.port()));
            try (TestNode node = TestNode.start(dir.resolve("old"));
                    BackupStore store = BackupStore.at(URL, environment)) {
                fill(node);
                s3.awaitBucket();
                namesWhatIsWrong();
                outlastsFaults(relay, store);
                replacesADamagedObject(s3, store);
                warnsOfVersionsAndLocks(s3);
                // These sort before the manifest, which so comes on the second page.
                for (int i = 0; i < KEYS_A_PAGE; i++) {
                    store.touch("." + i);
                }
            }
            relay.cuts.set(1);
            restore();
            assertThat(relay.cuts).hasValue(0);
        }
        try (TestNode restored = TestNode.start(dir.resolve("new"))) {
            restored.awaitHeld("acme", "g/q", 1);
        }
    }

    private void fill(TestNode node) throws IOException {
        environment.put("SLUICE_SERVER", node.local().http());
        environment.put("SLUICE_ADMIN_TOKEN", node.local().adminToken());
        environment.put("SLUICE_CONTEXTS", dir + "/contexts.json");
        try (SluiceClient client = node.connect("acme", node.onboard("acme", new JsonObject(), "g/q"));
                Publisher publisher = client.publisher("g")) {
            publisher
                    .publish("q", Message.of(FlakyRelay.CUT_HERE.repeat(20_000)))
                    .join();
        }
    }

    private void namesWhatIsWrong() {
        assertThat(backup(1, "s3://missing/x")).contains("s3://missing/x", "create the bucket");
        assertThat(backup(1, "s3://vault")).contains("other than backups");
        assertThat(backup(1, "s3://key:hush@vault/x"))
                .contains("s3://BUCKET/PREFIX")
                .doesNotContain("hush");
        String secret = environment.put("AWS_SECRET_ACCESS_KEY", "wrong");
        assertThat(backup(1, URL)).contains("HTTP 403", "check the credentials");
        environment.put("AWS_SECRET_ACCESS_KEY", secret);
    }

    private void outlastsFaults(FlakyRelay relay, BackupStore store) throws IOException {
        relay.cuts.set(Integer.MAX_VALUE);
        assertThat(backup(1, URL)).contains("cannot write " + URL + "/objects/");
        assertThat(backup(1, URL, "--list")).contains("no complete backup");
        relay.cuts.set(1);
        relay.refusals.set(2);
        backup(0, URL);
        assertThat(List.of(relay.cuts.get(), relay.refusals.get())).containsOnly(0);
        assertThat(store.list("locks/")).isEmpty();
    }

    private void warnsOfVersionsAndLocks(SeaweedServer s3) {
        s3.makeLockedBucket("locked");
        assertThat(backup(0, "s3://locked")).doesNotContain("warning");
        assertThat(backup(0, "s3://locked")).contains("object lock", "--full").doesNotContain("versions");
        assertThat(backup(0, "s3://locked", "--full", "--keep=1"))
                .contains("frees no space", "noncurrent")
                .doesNotContain("object lock");
        backup(0, "s3://locked", "--verify");
    }

    private void replacesADamagedObject(SeaweedServer s3, BackupStore store) throws IOException {
        BackupFolder folder = new BackupFolder(store);
        BackupManifest.Part largest = folder.manifest(folder.choose(null)).parts().stream()
                .max(Comparator.comparingLong(BackupManifest.Part::bytes))
                .orElseThrow();
        assertThat(folder.has(largest)).isTrue();
        s3.put("site a/sluice/objects/" + largest.sha256(), "x".repeat((int) largest.bytes()));
        assertThat(backup(1, URL, "--verify")).contains(largest.sha256(), "checksum");
        assertThatThrownBy(this::restore).hasMessageContaining(largest.sha256());
        assertThat(backup(0, URL, "--keep=1")).doesNotContain("warning");
        backup(0, URL, "--verify");
        assertThat(folder.ids()).hasSize(1);
        assertThat(store.list("objects/").keySet())
                .hasSameElementsAs(folder.manifest(folder.choose(null)).parts().stream()
                        .map(BackupManifest.Part::sha256)
                        .toList());
    }
}
